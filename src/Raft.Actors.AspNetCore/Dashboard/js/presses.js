// One press is one action. This holds for every button of the page, unless it is within [data-repeats].

/** The button whose press is being handled; null between presses. */
let pressed = null;

const mayRepeat = element => element.closest("[data-repeats]") !== null;

function ignore(event) {
  event.preventDefault();
  event.stopImmediatePropagation();
}

// The browser counts the clicks at one place, also if another button has moved there. Enter in a field clicks its form's button.
addEventListener("click", event => {
  const button = event.target.closest("button");
  if (!button) return;
  if (button.hasAttribute("aria-disabled") || (event.detail > 1 && !mayRepeat(button))) return ignore(event);
  pressed = button;
  setTimeout(() => { pressed = null; });
}, { capture: true });

addEventListener("keydown", event => {
  if (event.repeat && event.key === "Enter" && !event.target.matches("textarea") && !mayRepeat(event.target)) ignore(event);
}, { capture: true });

/** Runs the action of a press, whose button takes no other one until it ends. A disabled button would lose the focus. */
export async function whileBusy(action) {
  const button = pressed;
  const show = isBusy => { if (button) button.ariaDisabled = button.ariaBusy = isBusy ? "true" : null; };
  pressed = null;
  show(true);
  try {
    return await action();
  } finally {
    show(false);
  }
}
