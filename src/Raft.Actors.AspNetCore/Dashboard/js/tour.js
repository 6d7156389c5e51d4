// Shows the manual's tour of Raft. It knows only the Markdown of that page, and leaves out pictures and links to other pages.
import { byId, make } from "./dom.js";

const marks = /(\*\*[^*]+\*\*|\*[^*]+\*|`[^`]+`|\[[^\]]+\]\([^)]+\)|<http[^>]+>)/;

function inline(text) {
  return text.split(marks).map((part, i) => {
    if (i % 2 === 0) return part;
    if (part.startsWith("**")) return make("b", {}, part.slice(2, -2));
    if (part.startsWith("*")) return make("i", {}, part.slice(1, -1));
    if (!part.startsWith("[")) return make("code", {}, part.slice(1, -1));
    const [label, href] = part.slice(1, -1).split("](");
    return href.startsWith("https://") ? make("a", { href }, label) : label;
  });
}

const row = (tag, line) => make("tr", {}, ...line.split("|").slice(1, -1).map(cell => make(tag, {}, ...inline(cell.trim()))));

function block(text) {
  const lines = text.split("\n");
  const heading = text.match(/^(#+) (.*)/);
  if (heading) return make(`h${heading[1].length}`, {}, ...inline(heading[2]));
  if (text.startsWith("```")) return make("pre", {}, lines.slice(1, -1).join("\n"));
  if (text.startsWith("|")) return make("table", {}, row("th", lines[0]), ...lines.slice(2).map(line => row("td", line)));
  if (text.startsWith("- ")) return make("ul", {}, ...text.slice(2).split("\n- ").map(item => make("li", {}, ...inline(item))));
  return make("p", {}, ...inline(text));
}

const blocks = (await (await fetch("tour.md")).text()).replaceAll("\r", "").trim().split("\n\n");
byId("tour").replaceChildren(...blocks.filter(text => !text.startsWith("![")).map(block));
