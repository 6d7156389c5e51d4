// The value in the editor: bytes, shown as text or as hexadecimal.
import { bytesOfHex, hexOf, sizeOf, textOf } from "./bytes.js";
import { beforeInsertion, byId, say } from "./dom.js";

const formats = () => [...document.querySelectorAll('input[name="format"]')];

export class ValueField {
  #field = byId("value");
  #format = "text";
  /** The bytes that the store has; null if they are unknown. */
  #saved = new Uint8Array();

  constructor() {
    formats().forEach(radio => radio.addEventListener("change", () => this.#switchTo(radio.value)));
    this.#field.addEventListener("input", () => this.#describe());
    beforeInsertion(this.#field, (text, event) => this.#keepCarriageReturns(text, event));
  }

  /** Returns the bytes. Throws an Error that says what is wrong with the digits or the text. */
  get bytes() {
    const { value } = this.#field;
    if (this.#format === "hex") return bytesOfHex(value);
    if (!value.isWellFormed()) throw new Error("The value contains half of a Unicode character. Type it again.");
    return new TextEncoder().encode(value);
  }

  set bytes(bytes) {
    const text = textOf(bytes);
    this.#show(text === null ? "hex" : "text", text ?? hexOf(bytes));
    this.#saved = bytes;
  }

  /** The format and the text as they are, valid or not. */
  get typed() {
    return [this.#format, this.#field.value];
  }

  set typed([format, value]) {
    this.#show(format, value);
    this.#saved = null;
  }

  get isChanged() {
    try {
      const { bytes } = this;
      return bytes.length !== this.#saved?.length || bytes.some((byte, i) => byte !== this.#saved[i]);
    } catch {
      return true;
    }
  }

  markSaved() {
    this.#saved = this.bytes;
  }

  #switchTo(format) {
    try {
      const { bytes } = this;
      const text = textOf(bytes);
      if (format === "hex") this.#show("hex", hexOf(bytes));
      else if (text !== null) this.#show("text", text);
      else this.#show("hex", this.#field.value, "This value is not text.");
    } catch (e) {
      this.#show(this.#format, this.#field.value, e.message);
    }
  }

  /** A text area turns CR and CRLF into LF. The position of a drop is unknown. */
  #keepCarriageReturns(text, event) {
    if (this.#field.readOnly || this.#format === "hex" || !text.includes("\r")) return;
    event.preventDefault();
    const { value, selectionStart, selectionEnd } = this.#field;
    const whole = value.slice(0, selectionStart) + text + value.slice(selectionEnd);
    if (event.type === "drop") return this.#describe("Nothing was inserted: the text has carriage returns. Paste it instead.");
    if (!whole.isWellFormed()) return this.#describe("Nothing was inserted: the text contains half of a Unicode character.");
    this.#show("hex", hexOf(new TextEncoder().encode(whole)), "The text has carriage returns, which only hexadecimal keeps.");
    this.#field.form.dispatchEvent(new Event("input"));
  }

  #show(format, value, problem) {
    this.#format = format;
    formats().forEach(radio => { radio.checked = radio.value === format; });
    this.#field.value = value;
    this.#describe(problem);
  }

  #describe(problem) {
    try {
      say(byId("value-about"), problem ?? sizeOf(this.bytes.length));
    } catch (e) {
      say(byId("value-about"), e.message);
    }
  }
}
