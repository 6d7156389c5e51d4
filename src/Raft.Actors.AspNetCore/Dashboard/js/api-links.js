// The links to the API at the end of the page. A link could not send the token, so the page reads and opens their answers.
import { prefix, send } from "./api.js";

let opened = "";

export function openApiLinksWithToken() {
  for (const link of document.querySelectorAll("footer a")) {
    const address = link.getAttribute("href");
    if (!address.startsWith(`${prefix}/`)) continue;
    link.onclick = async event => {
      event.preventDefault();
      const text = await send("GET", address.slice(prefix.length + 1)).then(answer => answer.text(), problem => problem.message);
      URL.revokeObjectURL(opened);
      opened = URL.createObjectURL(new Blob([text], { type: "text/plain; charset=utf-8" }));
      open(opened);
    };
  }
}
