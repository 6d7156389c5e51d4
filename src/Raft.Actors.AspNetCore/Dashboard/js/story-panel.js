// A headline with remarks, coloured by how things stand.
import { make, mark, refill, say } from "./dom.js";

/** Returns a story that starts with some warnings, and does not look well if there are any. */
export const withWarnings = (story, warnings) => (warnings.length === 0 ? story
  : { ...story, look: story.look === "well" ? "waiting" : story.look, remarks: [...warnings, ...story.remarks] });

export function showStory(panel, { look, headline, remarks }) {
  mark(panel, "data-look", look);
  say(panel.querySelector(".headline"), headline);
  refill(panel.querySelector(".remarks"), remarks.map(textContent => make("li", { textContent })));
}
