import { setTimeout as sleep } from "node:timers/promises";
import { LockLost } from "./errors.js";

/** A granted lock or leadership. */
export class Hold {
  #session;
  #claim;

  /**
   * Only the client creates holds.
   * @param {import("./session.js").Session} session
   * @param {import("./session.js").Claim} claim
   */
  constructor(session, claim) {
    this.#session = session;
    this.#claim = claim;
    /** @readonly */
    this.name = claim.name;
    /** @type {"lock" | "election"} */
    this.kind = "lock" in claim.request ? "lock" : "election";
    /**
     * The fencing token. Send it with every write that the hold protects.
     * @readonly
     */
    this.token = claim.token;
    /**
     * Aborts with a LockLost when the hold is lost, and not when it is released.
     * @readonly
     * @type {AbortSignal}
     */
    this.signal = claim.lost.signal;
  }

  /** Whether nobody else can have it at this moment. Unlike the signal, this works while the event loop is blocked. */
  get held() {
    return this.#session.holds(this.#claim);
  }

  /** Throws a LockLost unless `held`. */
  ensureHeld() {
    if (this.held) return;
    throw this.#claim.error ?? new LockLost(`"${this.name}" was released. Acquire it again.`, "LOCK_NOT_HELD");
  }

  /** Resolves when the cluster has confirmed the release, or the guarantee ends. It never rejects. */
  release() {
    this.#session.drop(this.#claim);
    return this.#claim.freed.fired;
  }

  /** Releases the hold at the end of `await using`, and throws a LockLost if it was lost before. */
  async [Symbol.asyncDispose]() {
    await this.release();
    this.signal.throwIfAborted();
  }
}

/** Campaigns in the background until it is closed, and again after each loss or error. */
export class Candidate {
  #session;
  #claim;
  /** @type {Hold | undefined} */
  #hold;
  #closing = new AbortController();

  /**
   * Only the client creates candidates.
   * @param {import("./session.js").Session} session
   * @param {() => import("./session.js").Claim} newClaim
   * @param {(error: Error) => void} onError
   */
  constructor(session, newClaim, onError) {
    this.#session = session;
    this.#claim = newClaim();
    session.add(this.#claim);
    void this.#run(newClaim, onError);
  }

  /** The leadership with its token and signal, or undefined while this candidate does not lead. */
  get hold() {
    return this.#hold?.held ? this.#hold : undefined;
  }

  /** Whether this candidate leads at this moment. */
  get isLeader() {
    return this.hold !== undefined;
  }

  /** Gives up the leadership, or leaves the queue. */
  close() {
    this.#closing.abort();
    this.#session.drop(this.#claim);
    return this.#claim.freed.fired;
  }

  [Symbol.asyncDispose]() {
    return this.close();
  }

  /**
   * @param {() => import("./session.js").Claim} newClaim
   * @param {(error: Error) => void} onError
   */
  async #run(newClaim, onError) {
    const { signal } = this.#closing;
    let reported = "";
    for (;;) {
      await this.#claim.decided.fired;
      if (this.#claim.granted) this.#hold = new Hold(this.#session, this.#claim);
      await this.#claim.freed.fired;
      const { error, granted } = this.#claim;
      if (!error || this.#session.closed) return;
      if (granted || error.reason !== reported) onError(error);
      reported = error.reason;
      await sleep(granted ? 0 : 1000, undefined, { signal }).catch(() => {});
      if (signal.aborted || this.#session.closed) return;
      this.#claim = newClaim();
      this.#session.add(this.#claim);
    }
  }
}
