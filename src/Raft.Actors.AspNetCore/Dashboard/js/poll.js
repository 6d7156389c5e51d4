// Repeats a request for as long as somebody can see its answer.
import { views } from "./views.js";

/** Calls `refresh` as soon as `isWanted()` holds, and again after each pause in milliseconds, unless it returns another one. */
export function poll(isWanted, refresh, pause) {
  let timer = 0;
  let isBusy = false;
  let wasWanted = false;

  async function run() {
    clearTimeout(timer);
    wasWanted = isWanted();
    if (isBusy || !wasWanted) return;
    isBusy = true;
    const wait = await refresh() ?? pause;
    isBusy = false;
    timer = setTimeout(run, wait);
  }

  views.addEventListener("change", () => isWanted() === wasWanted || run());
  run();
}
