// When the key in the editor ends. A plain put would keep it for ever, so the field starts with what the key has.
import { byId, mark } from "./dom.js";

const parts = { never: null, ttl: ["Time to live", "60s"], lease: ["Id of the lease", ""] };

export class ExpiryField {
  #kind = byId("expiry");
  #field = byId("expiry-value");
  #lease = null;

  /** Calls `openLease` with the id of the key's lease. */
  constructor(openLease) {
    this.#kind.onchange = () => this.#showField();
    byId("show-lease").onclick = () => openLease(this.#lease);
  }

  /** Shows the time to live that the key has, or else its lease. */
  set end({ lease = null, ttlMs }) {
    this.#lease = ttlMs ? null : lease;
    this.#kind.value = ttlMs ? "ttl" : lease === null ? "never" : "lease";
    byId("show-lease").hidden = this.#lease === null;
    this.#showField();
    if (ttlMs) this.#field.value = ttlMs % 1000 === 0 ? `${ttlMs / 1000}s` : `${ttlMs}ms`;
  }

  /** Returns `ttl`, `lease` or neither, as they were typed. */
  get wanted() {
    return this.#kind.value === "never" ? {} : { [this.#kind.value]: this.#field.value.trim() };
  }

  #showField() {
    const [label, value] = parts[this.#kind.value] ?? [null, ""];
    this.#field.hidden = this.#field.disabled = label === null;
    this.#field.value = this.#kind.value === "lease" ? this.#lease ?? "" : value;
    mark(this.#field, "aria-label", label);
  }
}
