// A headline with remarks, coloured by how things stand.
import { make, mark, refill, say } from "./dom.js";

export function showStory(panel, { look, headline, remarks }) {
  mark(panel, "data-look", look);
  say(panel.querySelector(".headline"), headline);
  refill(panel.querySelector(".remarks"), remarks.map(textContent => make("li", { textContent })));
}
