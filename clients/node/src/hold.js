import { checkHeld, enclosingBlocks } from "./block.js";
import { SynodError } from "./errors.js";

/** @import { Claim } from "./claim.js" */

/**
 * A fence whose token is a string, so that it survives JSON.
 * @typedef {{ name: string, token: string, kind: "lock" | "election" }} PortableFence
 */

/** @type {WeakMap<Grant, Claim>} */
const claims = new WeakMap();

/** @param {Grant} grant */
export function claimOf(grant) {
  return /** @type {Claim} */ (claims.get(grant));
}

/** What all holds share: a lock, a leadership, a set of locks and a bound key. */
export class Grant {
  #claim;

  /**
   * Only the client creates holds.
   * @param {Claim} claim
   */
  constructor(claim) {
    this.#claim = claim;
    claims.set(this, claim);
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
    return checkHeld(this.#claim) > 0;
  }

  /** For how many whole milliseconds nobody else can get it, even without a renewal; 0 if it is not held. */
  get guaranteedForMs() {
    return Math.floor(checkHeld(this.#claim));
  }

  /** Throws a LockLost unless `held`. */
  ensureHeld() {
    if (!this.held) this.#claim.ensureHeld();
  }

  /**
   * Resolves when the cluster has confirmed the release, or the guarantee ends. It never rejects. Call it also after a
   * loss, and after the client was closed, because other clients wait for it.
   */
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
    if (this.signal.aborted) throw this.#claim.writes.report(this.signal.reason);
  }
}

/** A granted lock or leadership. */
export class Hold extends Grant {
  /**
   * Only the client creates holds.
   * @param {Claim} claim
   */
  constructor(claim) {
    super(claim);
    /** @readonly */
    this.name = claim.grant.lock || claim.name;
    /** @type {"lock" | "election"} */
    this.kind = claim.kind;
    /**
     * The fencing token. Send it with every write that the hold protects.
     * @readonly
     */
    this.token = claim.token;
  }

  /**
   * What another process passes as `whileHeld`. It can be sent as JSON.
   * @returns {PortableFence}
   */
  get fence() {
    return { name: this.name, token: `${this.token}`, kind: this.kind };
  }
}

/** The hold of several locks. It is lost as soon as one of them is; the others stay taken until it is released. */
export class LockSet extends Grant {
  /**
   * Only the client creates sets.
   * @param {Claim} claim
   */
  constructor(claim) {
    super(claim);
    /**
     * The fencing token of each lock, by its name.
     * @readonly
     * @type {ReadonlyMap<string, bigint>}
     */
    this.tokens = new Map(Object.entries(claim.grant.fencingTokens).map(([name, token]) => [name, BigInt(token)]));
  }

  /**
   * What another process passes as `whileHeld`. It can be sent as JSON.
   * @returns {PortableFence[]}
   */
  get fence() {
    return [...this.tokens].map(([name, token]) => ({ name, token: `${token}`, kind: "lock" }));
  }
}

/** A key that exists until it is released or its session ends. Its signal also aborts if another write changes it. */
export class BoundKey extends Grant {
  /**
   * Only the client creates bound keys.
   * @param {Claim} claim
   */
  constructor(claim) {
    super(claim);
    /** @readonly */
    this.key = claim.name;
    /**
     * The revision at which the key was stored.
     * @readonly
     */
    this.revision = claim.token;
  }
}
