const UNANSWERED_MAX = 64;

/**
 * How long the holds of one connection are guaranteed (docs/use/guarantees.md). It counts on two clocks: the monotonic
 * one may stop while the machine sleeps, and the time of day may jump.
 */
export class Guarantee {
  #marginMs;
  #sequence = 0;
  /** @type {Map<number, { steady: number, wall: number }>} */
  #sent = new Map();
  #until = -Infinity;
  #untilWall = -Infinity;

  /** @param {number} ttlMs */
  constructor(ttlMs) {
    this.#marginMs = ttlMs / 20;
  }

  /** Returns the sequence number of a ping that is sent after this call. */
  ping() {
    this.#sent.set(++this.#sequence, { steady: performance.now(), wall: Date.now() });
    this.#sent.delete(this.#sequence - UNANSWERED_MAX);
    return this.#sequence;
  }

  /**
   * Counts from when the ping was sent, because the pong may have been delayed.
   * @param {number} sequence
   * @param {number} guaranteedMs
   */
  pong(sequence, guaranteedMs) {
    const sent = this.#sent.get(sequence);
    if (!sent) return;
    this.#sent.delete(sequence);
    const lastsMs = guaranteedMs - this.#marginMs;
    if (sent.steady + lastsMs < this.#until) return;
    // Both are replaced, because a deadline from before the clock was set back would hide a sleep.
    this.#until = sent.steady + lastsMs;
    this.#untilWall = sent.wall + lastsMs;
  }

  leftMs() {
    return Math.max(0, Math.min(this.#until - performance.now(), this.#untilWall - Date.now()));
  }
}
