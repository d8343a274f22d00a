import { enclosingBlocks } from "./block.js";
import { LockLost, SynodError } from "./errors.js";

/** A granted lock or leadership. */
export class Hold {
  #claim;

  /**
   * Only the client creates holds.
   * @param {import("./claim.js").Claim} claim
   */
  constructor(claim) {
    this.#claim = claim;
    /** @readonly */
    this.name = claim.grant.lock || claim.name;
    /** @type {"lock" | "election"} */
    this.kind = claim.kind;
    /**
     * The fencing token. Send it with every write that the hold protects.
     * @readonly
     */
    this.token = claim.token;
    /**
     * Aborts with a LockLost when the hold is lost, its callback fails, or its candidate or client is closed. It does
     * not abort at a normal release.
     * @readonly
     * @type {AbortSignal}
     */
    this.signal = claim.lost.signal;
  }

  /** Whether nobody else can have it at this moment. Unlike the signal, this works while the event loop is blocked. */
  get held() {
    return this.#claim.leftMs() > 0;
  }

  /** For how many whole milliseconds nobody else can get it, even without a renewal; 0 if it is not held. */
  get guaranteedForMs() {
    return Math.floor(this.#claim.leftMs());
  }

  /** Throws a LockLost unless `held`. */
  ensureHeld() {
    if (this.held) return;
    throw this.#claim.error ?? new LockLost(`${this.#claim.title} was released. Acquire it again.`, "LOCK_NOT_HELD");
  }

  /** Resolves when the cluster has confirmed the release, or the guarantee ends. It never rejects. */
  release() {
    const claim = this.#claim;
    if (claim.kind === "election" && claim.blocks) {
      // The callbacks of a candidate share this hold, so the caller cannot speak for all of them.
      claim.end(new SynodError("It was released.", "LOCK_NOT_HELD"));
      claim.dropAfterBlocks();
      if (enclosingBlocks().some((block) => block.claim === claim)) return Promise.resolve();
    } else {
      claim.drop();
    }
    return claim.freed.fired;
  }

  /** Releases the hold at the end of `await using`, and throws a LockLost if it was lost before. */
  async [Symbol.asyncDispose]() {
    await this.release();
    this.signal.throwIfAborted();
  }
}
