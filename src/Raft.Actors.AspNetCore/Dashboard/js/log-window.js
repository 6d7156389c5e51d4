// The visible part of the log.

/** A window over the indexes 1 to last. It follows the end unless it was moved back. */
export class LogWindow {
  count = 1;
  last = 0;
  isFollowing = true;
  #end = 0;
  #moves = true;

  get from() {
    return Math.max(1, this.#end - this.count + 1);
  }

  get to() {
    return this.from + this.count - 1;
  }

  /** The first and the last index to load: those that the window shows, or is about to. */
  get wanted() {
    return this.#moves ? [Math.max(1, this.last - this.count + 1), this.last] : [this.from, Math.min(this.to, this.last)];
  }

  /**
   * Sets the new end of the log. A window that was moved back stays where it is. One that follows goes only as far as the entries
   * are loaded: in a busy log, the newest never are.
   */
  grow(last, loaded, isHeld) {
    this.last = last;
    this.#moves = this.isFollowing && !isHeld;
    if (this.#moves) this.#end = this.#end === 0 ? last : Math.max(this.#end, loaded);
    this.#end = Math.min(Math.max(this.#end, Math.min(this.count, last)), last);
  }

  moveBy(entries) {
    this.showEnd(this.#end + entries);
  }

  /** Moves the end of the window to an index. At the end of the log it follows again. */
  showEnd(index) {
    this.#end = Math.min(Math.max(index, Math.min(this.count, this.last)), this.last);
    this.isFollowing = this.#end === this.last;
  }

  /** Moves just far enough to show an index. */
  show(index) {
    if (index < this.from) this.showEnd(index + this.count - 1);
    else if (index > this.to) this.showEnd(index);
  }
}
