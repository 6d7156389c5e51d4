// One press is one action: a double click, or Enter held down, must not deposit twice.

/** The button whose press is being handled. Enter in a field clicks the button of its form. */
let pressed = null;

function ignore(event) {
  event.preventDefault();
  event.stopImmediatePropagation();
}

addEventListener('click', event => {
  const button = event.target.closest('button');
  if (button && (event.detail > 1 || button.ariaDisabled)) ignore(event);
  else pressed = button;
}, { capture: true });

addEventListener('keydown', event => event.repeat && event.key === 'Enter' && ignore(event), { capture: true });

/** Runs the request of a press, whose button takes no other one until the answer has come. */
export async function whileBusy(request) {
  const button = pressed;
  button.ariaDisabled = 'true';
  try {
    return await request();
  } finally {
    button.ariaDisabled = null;
  }
}
