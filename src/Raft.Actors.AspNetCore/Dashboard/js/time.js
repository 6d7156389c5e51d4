// The time of the nodes, which `raft dev` can slow down and stop, and the time of day.

/** Milliseconds that pass as fast as the nodes' timers run. */
class NodeClock {
  slowdown = 1;
  #stopsAt = Infinity;
  #shown = 0;
  #shownAt = 0;

  get now() {
    return Math.min(this.#shown + (performance.now() - this.#shownAt) / this.slowdown, this.#stopsAt);
  }

  get isSlow() {
    return this.slowdown > 1;
  }

  get isStopped() {
    return this.now === this.#stopsAt;
  }

  set(now, slowdown, stopsAt) {
    this.#shown = now;
    this.#shownAt = performance.now();
    this.slowdown = slowdown;
    this.#stopsAt = stopsAt;
  }
}

export const nodeClock = new NodeClock();

/** Formats a time as 14:03:09, in the browser's time zone. */
export const timeOfDay = time => new Date(time).toTimeString().slice(0, 8);

const digits = (number, count = 2) => String(number).padStart(count, "0");

/** Names the browser's time zone on a date: UTC, UTC-8 or UTC+5:30. */
function zoneOf(date) {
  const ahead = -date.getTimezoneOffset();
  const [hours, minutes] = [Math.floor(Math.abs(ahead) / 60), Math.abs(ahead) % 60];
  return ahead === 0 ? "UTC" : `UTC${ahead > 0 ? "+" : "-"}${hours}${minutes ? `:${digits(minutes)}` : ""}`;
}

/** Formats every date of the page: 2026-01-31 14:03:09 UTC+1, in the browser's time zone. If it `isExact`, with milliseconds. */
export function dateAndTime(time, { isExact = false } = {}) {
  const date = new Date(time);
  const day = `${date.getFullYear()}-${digits(date.getMonth() + 1)}-${digits(date.getDate())}`;
  return `${day} ${timeOfDay(date)}${isExact ? `.${digits(date.getMilliseconds(), 3)}` : ""} ${zoneOf(date)}`;
}

const units = [
  ["d", 86_400_000, /^d(ays?)?$/], ["h", 3_600_000, /^h(rs?|ours?)?$/], ["min", 60_000, /^m(in(ute)?s?)?$/],
  ["s", 1000, /^s(ec(ond)?s?)?$/], ["ms", 1, /^(ms|millis(econds?)?)$/],
];

/** Reads a duration such as "90s", "5 min" or "1h30m"; NaN if it is none. A bare number could mean any unit. */
export function millisecondsOf(text) {
  const part = /(\d+(?:\.\d+)?)\s*([a-z]+)\s*/gy;
  const typed = text.trim().toLowerCase();
  if (typed === "" || typed.replace(part, "") !== "") return NaN;
  const sizeOf = unit => units.find(([, , spellings]) => spellings.test(unit))?.[1] ?? NaN;
  return Math.round([...typed.matchAll(part)].reduce((sum, [, number, unit]) => sum + number * sizeOf(unit), 0));
}

/** Formats a duration with its two largest units, as "1 min 30 s". It has milliseconds only below a second. */
export function durationOf(milliseconds) {
  if (milliseconds < 1000) return `${milliseconds} ms`;
  const first = units.findIndex(([, size]) => size <= milliseconds);
  const [[name, size], [nextName, nextSize]] = units.slice(first);
  const rest = name === "s" ? 0 : Math.floor(milliseconds % size / nextSize);
  return `${Math.floor(milliseconds / size)} ${name}${rest ? ` ${rest} ${nextName}` : ""}`;
}

/** Formats the duration of a call with two significant digits, as "0.25 ms" or "1.3 s". */
export function latencyOf(milliseconds) {
  const rounded = number => number.toLocaleString("en", { maximumSignificantDigits: 2 });
  return milliseconds < 1000 ? `${rounded(milliseconds)} ms` : `${rounded(milliseconds / 1000)} s`;
}
