// Helpers that create and change elements.

export const byId = id => document.getElementById(id);

/** Creates an element. Properties that start with "aria-", "data-" and "role" become attributes. */
export function make(tag, properties = {}, ...children) {
  return fill(document.createElement(tag), properties, children);
}

/** Creates an SVG element. All properties become attributes. */
export function makeSvg(tag, attributes = {}, ...children) {
  const made = document.createElementNS("http://www.w3.org/2000/svg", tag);
  for (const [name, value] of Object.entries(attributes)) made.setAttribute(name, value);
  made.append(...children);
  return made;
}

/** Returns a table that scrolls, and its body. A heading that starts with # is that of numbers. */
export function tableOf(id, label, headings) {
  const rows = make("tbody", { id });
  const head = make("tr", {}, ...headings.map(heading =>
    make("th", { scope: "col", className: heading.startsWith("#") ? "number" : "", textContent: heading.replace("#", "") })));
  const element = make("div", { className: "scroll", role: "region", "aria-label": label, tabIndex: 0 },
    make("table", {}, make("thead", {}, head), rows));
  return { element, rows };
}

/** Creates a field for one line of text that the browser leaves as it is typed. */
export const textField = properties =>
  make("input", { autocomplete: "off", autocapitalize: "off", spellcheck: false, ...properties });

/** Creates a button that submits no form. */
export const button = (textContent, onclick, properties = {}) =>
  make("button", { type: "button", textContent, onclick, ...properties });

/** Returns the label of a field, and the field. */
export const labelled = (textContent, field) => [make("label", { htmlFor: field.id, textContent }), field];

/** Escapes the characters that make a name look like another one by reversing it. */
const inOrder = text => typeof text === "string"
  ? text.replace(/[\u202a-\u202e\u2066-\u2069]/g, mark => `\\u${mark.charCodeAt(0).toString(16)}`)
  : text;

function fill(element, properties, children) {
  for (const [name, value] of Object.entries(properties)) {
    if (/^(aria-|data-|role$)/.test(name)) element.setAttribute(name, value);
    else element[name] = name === "textContent" ? inOrder(value) : value;
  }
  element.append(...children.filter(child => child !== null && child !== undefined).map(inOrder));
  return element;
}

/** Sets the text only if it differs, to keep selections and to make screen readers announce only changes. */
export function say(element, text) {
  if (element.textContent !== inOrder(text)) element.textContent = inOrder(text);
}

/** Sets an attribute only if it differs; null removes it. */
export function mark(element, name, value) {
  if (value === null) element.removeAttribute(name);
  else if (element.getAttribute(name) !== String(value)) element.setAttribute(name, value);
}

/** Replaces the children only if they differ. */
export function refill(parent, children) {
  const old = [...parent.children];
  if (old.length === children.length && old.every((child, i) => child.isEqualNode(children[i]))) return;
  parent.replaceChildren(...children);
}

/** Replaces only the elements that differ, to keep the focus and the scroll positions of the others. A busy button stays. */
export function renew(parent, children) {
  while (parent.children.length > children.length) parent.lastElementChild.remove();
  children.forEach((child, i) => {
    const old = parent.children[i];
    if (!old) parent.append(child);
    else if (old.isEqualNode(child) || old.matches("button[aria-busy]")) return;
    else if (old.children.length > 0 && old.cloneNode().isEqualNode(child.cloneNode())) renew(old, [...child.children]);
    else old.replaceWith(child);
  });
}

/** Returns a function that runs once in the next frame, however often it is called. */
export function onNextFrame(draw) {
  let isAsked = false;
  return () => {
    if (isAsked) return;
    isAsked = true;
    requestAnimationFrame(() => {
      isAsked = false;
      draw();
    });
  };
}

/** Calls `take` with the text that is about to be pasted or dropped into a field, which changes line breaks, and the event. */
export function beforeInsertion(field, take) {
  field.addEventListener("paste", event => take(event.clipboardData.getData("text/plain"), event));
  field.addEventListener("drop", event => take(event.dataTransfer.getData("text/plain"), event));
}

/** A field of one line would drop the line breaks of pasted text. Calls `onRefusal` with a sentence instead. */
export function refuseLineBreaks(field, onRefusal) {
  beforeInsertion(field, (text, event) => {
    if (!/[\r\n]/.test(text)) return;
    event.preventDefault();
    onRefusal("Nothing was inserted: the text has a line break, which this field can't hold. Copy the text without it.");
  });
}
