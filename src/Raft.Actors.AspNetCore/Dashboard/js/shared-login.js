// The login that all tabs of the page share. It is no cookie, which would also go to every other port of the host.
//
// localStorage says which login is current. It has the secret only for the session of a login link, which expires. A token may
// never expire, so it stays in the sessionStorage of the open tabs, which hand it to a new one.
const key = `raft-login ${location.pathname}`;
const read = storage => JSON.parse(storage.getItem(key));

/** Dispatches "change" when another tab has logged in or out, or has handed over its token. */
export class SharedLogin extends EventTarget {
  #tabs = new BroadcastChannel(key);

  constructor() {
    super();
    this.#tabs.onmessage = ({ data }) => (data.token ? this.#take(data) : this.#give(data.id));
    addEventListener("storage", event => {
      if (event.key !== key && event.key !== null) return;
      this.#catchUp();
      this.dispatchEvent(new Event("change"));
    });
    this.#catchUp();
  }

  /** The id, the secret, and whether that is a session; null if this tab has no secret of the current login. */
  get current() {
    const { id, session } = read(localStorage) ?? {};
    if (session) return { id, secret: session, isSession: true };
    const own = read(sessionStorage);
    return own && own.id === id ? { id, secret: own.token, isSession: false } : null;
  }

  keep(secret, isSession) {
    const id = crypto.getRandomValues(new Uint32Array(2)).join("-");
    if (isSession) sessionStorage.removeItem(key);
    else sessionStorage.setItem(key, JSON.stringify({ id, token: secret }));
    localStorage.setItem(key, JSON.stringify(isSession ? { id, session: secret } : { id }));
  }

  /** Ends a login in all tabs, unless another one has replaced it. */
  forget(id) {
    if (read(localStorage)?.id === id) localStorage.removeItem(key);
    this.#catchUp();
  }

  /** Drops the token of a login that has ended, and asks for that of the current one. */
  #catchUp() {
    const id = read(localStorage)?.id;
    if (read(sessionStorage)?.id !== id) sessionStorage.removeItem(key);
    if (id && !this.current) this.#tabs.postMessage({ id });
  }

  #give(id) {
    const own = read(sessionStorage);
    if (own?.id === id) this.#tabs.postMessage(own);
  }

  #take(offer) {
    if (this.current || offer.id !== read(localStorage)?.id) return;
    sessionStorage.setItem(key, JSON.stringify(offer));
    this.dispatchEvent(new Event("change"));
  }
}
