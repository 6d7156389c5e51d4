// Asks for a token before the page shows anything, if the server requires one.
import { forgetToken, get, keepToken, token } from "./api.js";
import { byId, say } from "./dom.js";

/** Returns the name and the role of the token, as soon as the server has accepted one. */
export async function logIn() {
  byId("controls").hidden = byId("connection").hidden = true;
  let caller = token() && await check();
  while (!caller) {
    const secret = await typed();
    if (/^[!-~]+$/.test(secret)) {
      keepToken(secret);
      caller = await check();
    } else {
      say(byId("login-answer"), "This is not a token. A token begins with raft_ and has no spaces.");
    }
  }

  byId("controls").hidden = byId("connection").hidden = byId("log-out").hidden = false;
  say(byId("log-out"), `Log out ${caller.name} (${caller.role})`);
  byId("log-out").onclick = logOut;
  addEventListener("unauthorized", logOut);
  return caller;
}

function typed() {
  byId("login").hidden = false;
  byId("token").select();
  return new Promise(resolve => {
    byId("login").onsubmit = event => {
      event.preventDefault();
      resolve(byId("token").value.trim());
    };
  });
}

async function check() {
  try {
    return await get("whoami");
  } catch (problem) {
    if (problem.status === 401) forgetToken();
    say(byId("login-answer"), problem.message);
    return null;
  }
}

/** A new page has none of the data that this one showed. */
function logOut() {
  forgetToken();
  location.reload();
}
