// The address of a view, such as #/actors/Account/ann. It is a fragment, so the server needs no route for it.

/** Returns the address of a view, or of a thing in it. Slashes in the last part stay readable, because keys are full of them. */
export function addressOf(view, ...parts) {
  const encoded = parts.map(part => encodeURIComponent(part.toWellFormed()));
  return ["#", view, ...encoded.slice(0, -1), ...encoded.slice(-1).map(last => last.replaceAll("%2F", "/"))].join("/");
}

/** Returns the view that a fragment names, and the parts after it; the view is null if the fragment is no address. */
export function placeOf(fragment) {
  const [start, view = null, ...parts] = fragment.split("/");
  return start === "#" ? { view, parts: parts.map(decoded) } : { view: null, parts: [] };
}

/** Somebody who types an address doesn't escape a percent sign. */
function decoded(part) {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}
