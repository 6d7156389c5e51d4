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

/** Formats a time as 14:03:09.250. */
export const exactTimeOfDay = time => `${timeOfDay(time)}.${String(new Date(time).getMilliseconds()).padStart(3, "0")}`;

/** Formats a time as 2026-01-31 14:03:09.250, because a list may stay open for days. */
export function exactDateAndTime(time) {
  const date = new Date(time);
  const twoDigits = number => String(number).padStart(2, "0");
  return `${date.getFullYear()}-${twoDigits(date.getMonth() + 1)}-${twoDigits(date.getDate())} ${exactTimeOfDay(time)}`;
}
