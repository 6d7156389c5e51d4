// When the key in the editor ends. A plain put would keep it for ever, so the field starts with what the key has.
import { byId, mark } from "./dom.js";

const parts = { never: null, ttl: ["Time to live", "60s"], lease: ["Id of the lease", ""] };

/** Returns the time to live that a key has, or else its lease, as they would be typed. */
export function expiryOf({ lease, ttlMs }) {
  if (ttlMs) return { ttl: ttlMs % 1000 === 0 ? `${ttlMs / 1000}s` : `${ttlMs}ms` };
  return lease ? { lease: `${lease}` } : {};
}

export const describeExpiry = ({ ttl, lease }) =>
  (ttl !== undefined ? `Expires after ${ttl}` : lease !== undefined ? `Expires with lease ${lease}` : "Never expires");

export class ExpiryField {
  #kind = byId("expiry");
  #field = byId("expiry-value");
  #lease = null;
  #saved = {};

  /** Calls `openLease` with the id of the key's lease. */
  constructor(openLease) {
    this.#kind.onchange = () => this.#showField();
    byId("show-lease").onclick = () => openLease(this.#lease);
  }

  /** Shows how the key in the store ends. */
  set end(end) {
    this.#saved = expiryOf(end);
    this.#lease = this.#saved.lease ? end.lease : null;
    byId("show-lease").hidden = this.#lease === null;
    this.typed = Object.entries(this.#saved)[0] ?? ["never", ""];
  }

  /** The kind of expiry, and the text beside it. */
  get typed() {
    return [this.#kind.value, this.#field.value];
  }

  set typed([kind, value]) {
    this.#kind.value = kind;
    this.#showField();
    this.#field.value = value;
  }

  get isChanged() {
    return describeExpiry(this.wanted) !== describeExpiry(this.#saved);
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
