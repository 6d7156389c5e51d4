// When the key in the editor ends. A put without its lease would detach a key, so the field starts with that lease.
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

  /** Shows the lease that the key has; null for none. */
  set lease(id) {
    this.#lease = id;
    this.#kind.value = id === null ? "never" : "lease";
    byId("show-lease").hidden = id === null;
    this.#showField();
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
