import { SynodError } from "./errors.js";
import { Alarm, CALLS_MAX, event, tooManyCalls } from "./waiting.js";

/**
 * Turns only save work, so a hanging or nested function must not hold the others up for longer. Each turn that ends for this
 * reason doubles the time for its queues, so that slow functions stop undoing each other. The time of a call to the cluster
 * does not count, because further attempts would only slow it down more.
 */
const TURN_MS = 1000;
const TURN_MS_MAX = 16_000;

/**
 * The turns for one key in the order of their arrival, and their time without a call.
 * @typedef {{ turns: Set<Turn>, turnMs: number }} Queue
 */
/**
 * All queues of a client. `progressMs` is when the cluster has last served an update to its end.
 * @typedef {{ queues: Map<string, Queue>, waiting: number, timeoutMs: number, progressMs: number }} Line
 */

/**
 * The place of one update among those of its client. It has its turn when it is the first in the queues of all its keys.
 * It joins all of them in one step, so all queues have the same order, and nothing can deadlock.
 */
export class Turn {
  #line;
  /** @type {Set<string>} */
  #keys = new Set();
  /**
   * Empty while it neither waits nor has its turn.
   * @type {Map<string, Queue>}
   */
  #queues = new Map();
  /** The number of queues in which it is not the first. */
  #behind = 0;
  /** When it joined the queues, or an update last ended. */
  #countedMs = 0;
  /** The number of its calls that are under way. */
  #calls = 0;
  #begunMs = 0;
  #alarm = new Alarm();
  #decided = event();
  /** The end of the timeout, without the time in which this update waited for others that succeeded. */
  deadline;

  /** @param {Line} line */
  constructor(line) {
    this.#line = line;
    this.deadline = performance.now() + line.timeoutMs;
  }

  /** Whether it has asked for a turn, even if that has ended since. */
  get hasAsked() {
    return this.#keys.size > 0;
  }

  /**
   * Waits for its turn at these keys and at all previous ones. If it had to wait, it resolves to the deadline for the next
   * request, so that the wait and the request together stay within the timeout.
   * @param {string[]} keys
   */
  async take(keys) {
    if (keys.every((key) => this.#keys.has(key)) && this.#queues.size === this.#keys.size) return undefined;
    this.#leave();
    if (this.#line.waiting >= CALLS_MAX) throw tooManyCalls();
    for (const key of keys) this.#keys.add(key);
    this.#join();
    if (!this.#behind) return void this.#begin();
    this.#line.waiting++;
    this.#awaitProgress();
    await this.#decided.fired;
    this.#line.waiting--;
    if (!this.#behind) return this.#waitsUntil;
    const message = `No update of this client has succeeded within ${this.#line.timeoutMs} ms, so this one has stored nothing. Try again later.`;
    throw new SynodError(message, "UNAVAILABLE", { unavailable: true });
  }

  /**
   * Awaits a call to the cluster, during which the turn does not end.
   * @template T
   * @param {Promise<T>} call
   */
  async during(call) {
    this.#calls++;
    try {
      return await call;
    } finally {
      this.#calls--;
      if (this.#queues.size && !this.#behind) this.#limit();
    }
  }

  /** Call this between two attempts. An update that always loses to other clients must not keep its turn. */
  leaveIfOld() {
    if (performance.now() - this.#begunMs >= TURN_MS) this.#leave();
  }

  /** @param {boolean} isProgress whether the cluster has served this update */
  end(isProgress) {
    if (isProgress) this.#line.progressMs = performance.now();
    this.#leave();
  }

  get #waitsUntil() {
    return this.#countedMs + this.#line.timeoutMs;
  }

  #join() {
    this.#behind = 0;
    this.#decided = event();
    this.#countedMs = performance.now();
    for (const key of this.#keys) {
      const queue = this.#line.queues.get(key) ?? { turns: new Set(), turnMs: TURN_MS };
      if (queue.turns.add(this).size > 1) this.#behind++;
      this.#line.queues.set(key, queue);
      this.#queues.set(key, queue);
    }
  }

  #awaitProgress() {
    this.#extendDeadline();
    const leftMs = this.#waitsUntil - performance.now();
    if (leftMs > 0) return void this.#alarm.set(leftMs, () => this.#awaitProgress());
    this.#leave();
    this.#decided.fire();
  }

  #extendDeadline() {
    const excusedMs = Math.max(0, this.#line.progressMs - this.#countedMs);
    this.deadline += excusedMs;
    this.#countedMs += excusedMs;
  }

  #begin() {
    this.#begunMs = performance.now();
    this.#extendDeadline();
    this.#limit();
    this.#decided.fire();
  }

  #limit() {
    const turnMs = Math.max(...this.#queues.values().map((queue) => queue.turnMs));
    this.#alarm.set(turnMs, () => {
      if (this.#calls) return;
      for (const queue of this.#queues.values()) queue.turnMs = Math.min(2 * turnMs, TURN_MS_MAX);
      this.#leave();
    });
  }

  #leave() {
    this.#alarm.clear();
    for (const [key, { turns }] of this.#queues) {
      const [first, next] = turns;
      turns.delete(this);
      if (!turns.size) this.#line.queues.delete(key);
      else if (first === this && !--next.#behind) next.#begin();
    }
    this.#queues.clear();
  }
}
