/** A longer step between two bookmarks is the change to another clock. */
const STEP_MS_MAX = 60_000;

/** How far a cache is behind the cluster. docs/internals/clients.md explains the rules. */
export class Lag {
  /** The cache has all changes up to this time. */
  #completeMs = -Infinity;
  #last = { clockMs: 0, arrivedMs: 0 };
  #isAligned = false;

  get ms() {
    return performance.now() - this.#completeMs;
  }

  /** @param {number} askedMs */
  listed(askedMs) {
    this.#completeMs = askedMs;
    this.#last.clockMs = 0;
  }

  /**
   * A bookmark may have waited in a buffer, so only the time that has passed at the member counts.
   * @param {number} clockMs
   */
  mark(clockMs) {
    const now = performance.now();
    const [passedMs, waitedMs] = [clockMs - this.#last.clockMs, now - this.#last.arrivedMs];
    this.#last = { clockMs, arrivedMs: now };
    if (!clockMs) {
      this.#completeMs = now; // the previous release, to which a cluster can return
    } else if (!(passedMs > 0 && passedMs < STEP_MS_MAX)) {
      this.#isAligned = false;
    } else if (!this.#isAligned && Math.abs(waitedMs - passedMs) < passedMs / 5) {
      this.#isAligned = true;
      this.#completeMs = now;
    } else {
      this.#completeMs = Math.min(now, this.#completeMs + passedMs);
    }
  }
}
