// Logs in before the page shows anything, if the server requires tokens: by a login link, as another tab did, or by a token.
import { get, operations, post, send, useSecret } from "./api.js";
import { openApiLinksWithToken } from "./api-links.js";
import { byId, say } from "./dom.js";
import { SharedLogin } from "./shared-login.js";
import { dateAndTime } from "./time.js";
import { unsaved } from "./unsaved.js";

const linkPrefix = "#login=";
const tokenPrefix = "#token=";

/** Only a server with RAFT_INSECURE shows a warning. */
const trustsNetwork = document.querySelector(".server-warning") !== null;

/** The status view takes no token. It points to the page that does, on the same port. */
export function offerSecurePage() {
  document.body.classList.add("is-status-view");
  byId("secure-page").href = `https://${location.host}${location.pathname}`;
  byId("status-view").hidden = false;
}

/** Returns the name and the role of the token, as soon as the server has accepted one. */
export async function logIn() {
  byId("controls").hidden = byId("connection").hidden = true;
  if (!isSecureContext && !trustsNetwork) await refuse();
  const shared = new SharedLogin();
  if (!operations.has("GET tokens")) {
    say(byId("token-help"), "The token of the operators is in the service's configuration, or in operator/token in its data.");
    say(byId("link-help"), "Or open a login link: the service prints one in Development, and so does raft token link.");
  }
  takeToken(shared);
  if (operations.has("POST session")) await followLink(shared);
  const { login, caller } = await accepted(shared);

  byId("controls").hidden = byId("connection").hidden = byId("log-out").hidden = false;
  say(byId("log-out"), `Log out ${caller.name} (${caller.role})`);
  if (caller.expiresAt) byId("log-out").title = `The token expires on ${dateAndTime(caller.expiresAt)}.`;
  byId("log-out").onclick = () => logOut(shared, login);
  openApiLinksWithToken();
  addEventListener("unauthorized", () => leave(shared, login));
  shared.addEventListener("change", () => shared.current?.id === login.id || reload());
  return caller;
}

/** Never returns. Only the browser can tell a network from a forwarded port, or from a proxy that ends TLS. */
function refuse() {
  history.replaceState(null, "", location.pathname);
  byId("no-login").hidden = false;
  return new Promise(() => {});
}

/** The links on Aspire's dashboard have the token itself, because they must work more than once. */
function takeToken(shared) {
  if (!location.hash.startsWith(tokenPrefix)) return;
  shared.keep(location.hash.slice(tokenPrefix.length), false);
  history.replaceState(null, "", location.pathname);
}

/** The code is in the fragment, which a browser sends neither in a request nor as a referrer. */
async function followLink(shared) {
  byId("link-help").hidden = false;
  addEventListener("hashchange", () => location.hash.startsWith(linkPrefix) && reload());
  if (!location.hash.startsWith(linkPrefix)) return;
  const code = location.hash.slice(linkPrefix.length);
  history.replaceState(null, "", location.pathname);
  try {
    shared.keep((await (await post("session", { code })).json()).token, true);
  } catch (problem) {
    say(byId("login-answer"), problem.message);
  }
}

async function accepted(shared) {
  for (let token = null; ;) {
    const next = nextAttempt(shared);
    const login = token ? { secret: token } : shared.current;
    const caller = login && await check(shared, login);
    if (caller && token) shared.keep(token, false);
    if (caller) return { login: token ? shared.current : login, caller };
    byId("login").hidden = false;
    byId("token").select();
    token = await next;
  }
}

/** Returns the next token that is typed, or null as soon as another tab has changed the login. */
function nextAttempt(shared) {
  return new Promise(resolve => {
    shared.addEventListener("change", () => resolve(null), { once: true });
    byId("login").onsubmit = event => {
      event.preventDefault();
      const token = byId("token").value.trim();
      if (/^[!-~]+$/.test(token)) resolve(token);
      else say(byId("login-answer"), "This is not a token. A token has no spaces and only ASCII characters.");
    };
  });
}

async function check(shared, login) {
  useSecret(login.secret);
  try {
    return await get("whoami");
  } catch (problem) {
    const hasEnded = problem.status === 401 && login.id !== undefined;
    if (hasEnded) shared.forget(login.id);
    if (!hasEnded || !byId("login-answer").textContent)
      say(byId("login-answer"), hasEnded && login.isSession ? "The login has ended." : problem.message);
    return null;
  }
}

/** The server ends a session, so that a copy of it is useless. The browser forgets it even if the server is gone. */
async function logOut(shared, login) {
  if (!await unsaved.mayDrop()) return;
  unsaved.letGo();
  shared.forget(login.id);
  if (login.isSession) await send("DELETE", "session", { signal: AbortSignal.timeout(2000) }).catch(() => null);
  location.reload();
}

function leave(shared, login) {
  shared.forget(login.id);
  reload();
}

/** A new page has none of the data that this one showed, except what is unfinished. */
function reload() {
  unsaved.keep();
  location.reload();
}
