// Asks for confirmation.
import { byId } from "./dom.js";

/** Returns the option that the user chose and confirmed, or null. */
export async function chosen(title, text, yes, label, options) {
  byId("confirm-label").textContent = label;
  byId("confirm-options").replaceChildren(...options.map(option => new Option(option)));
  byId("confirm-choice").hidden = false;
  const isSure = await confirmed(title, text, yes);
  byId("confirm-choice").hidden = true;
  return isSure ? byId("confirm-options").value : null;
}

/** Returns whether the user confirmed. The button of an action that destroys something has the colour of danger. */
export function confirmed(title, text, yes, { destroys = false } = {}) {
  const dialog = byId("confirm");

  // One answer must not count for two questions.
  if (dialog.open) return Promise.resolve(false);
  byId("confirm-title").textContent = title;
  byId("confirm-text").textContent = text;
  byId("confirm-yes").textContent = yes;
  byId("confirm-yes").classList.toggle("danger", destroys);
  dialog.returnValue = "no";
  dialog.showModal();
  return new Promise(resolve =>
    dialog.addEventListener("close", () => resolve(dialog.returnValue === "yes"), { once: true }));
}
