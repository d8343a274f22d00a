import { setTimeout as sleep } from "node:timers/promises";
import { checkHeld, checkWork, runBlock } from "./block.js";
import { closed, notGranted, SynodError } from "./errors.js";
import { claimOf, Hold } from "./hold.js";
import { readOptions } from "./options.js";
import { atMost, checkWait, event } from "./waiting.js";

/** @import { Claim } from "./claim.js" */
/** @import { WaitOptions } from "./client.js" */

const PAUSE_MS = 1000;

/**
 * The latest leadership of each candidate, which may have ended.
 * @type {WeakMap<Candidate, Hold>}
 */
const terms = new WeakMap();

/**
 * Returns the leadership for a use whose end the client knows, so that it does not count as a check.
 * @param {Candidate} candidate
 */
export function leadershipOf(candidate) {
  const hold = terms.get(candidate);
  return hold && claimOf(hold).leftMs() ? hold : undefined;
}

/**
 * Campaigns in the background until it is closed, and again after each loss or error. The client cannot know when work
 * outside a callback ends. So close the candidate, or release its hold, when that work has ended. Until then, a
 * leadership that such code has checked within the last TTL outlasts the close of the client. After a loss or a stop,
 * it stays for one TTL after the last check.
 */
export class Candidate {
  #claims;
  #claim;
  #closing = new AbortController();
  /** @type {Promise<void> | undefined} */
  #firstOutcome;
  /** @type {Set<(refusal?: SynodError) => void>} */
  #waiters = new Set();

  /**
   * Only the client creates candidates.
   * @param {import("./claims.js").Claims} claims
   * @param {() => Claim} newClaim
   * @param {(error: Error) => void} [onError]
   */
  constructor(claims, newClaim, onError) {
    this.#claims = claims;
    this.#claim = newClaim();
    claims.add(this.#claim);
    claims.onClose.add(this.#stop);
    void this.#run(newClaim, onError).finally(this.#stop);
  }

  /**
   * The leadership with its token and signal, or undefined while this candidate does not lead. As `whileHeld`, pass the
   * candidate itself.
   */
  get hold() {
    return checkHeld(this.#claim) ? terms.get(this) : undefined;
  }

  /** Whether this candidate leads at this moment. It is false until the first campaign has an answer. */
  get isLeader() {
    return this.hold !== undefined;
  }

  /**
   * Resolves to the leadership. It rejects with a LockTimeout, or if the campaign is refused or the candidate is
   * closed. The end of this wait does not end the campaign.
   * @param {WaitOptions} [options]
   * @returns {Promise<Hold>}
   */
  async waitUntilElected(options) {
    const hold = await this.#awaitLeadership(readOptions("waitUntilElected", options, arguments[1]));
    const claim = claimOf(hold);
    checkHeld(claim);
    // The program may rely on this hold until its signal, without any further check.
    if (!claim.isAwaited) hold.signal.addEventListener("abort", () => (claim.checkedAt = performance.now()));
    claim.isAwaited = true;
    return hold;
  }

  /** @param {WaitOptions} options */
  async #awaitLeadership({ waitMs = Infinity, signal }) {
    checkWait(waitMs);
    if (!waitMs && !signal?.aborted) await this.#awaitFirstOutcome();
    const deadline = performance.now() + waitMs;
    /** @type {SynodError | undefined} */
    let refusal;
    for (;;) {
      signal?.throwIfAborted();
      this.#closing.signal.throwIfAborted();
      const hold = leadershipOf(this);
      if (hold) return hold;
      if (refusal) throw refusal;
      const leftMs = deadline - performance.now();
      if (leftMs <= 0) throw notGranted(this.#claim.name, waitMs, (terms.has(this) ? undefined : this.#claim.error) ?? this.#claims.obstacle);
      const change = event();
      const waiter = (/** @type {SynodError | undefined} */ error) => {
        refusal = error;
        change.fire();
      };
      this.#waiters.add(waiter);
      signal?.addEventListener("abort", change.fire);
      await atMost(leftMs, change.fired);
      signal?.removeEventListener("abort", change.fire);
      this.#waiters.delete(waiter);
    }
  }

  /**
   * Waits until this candidate leads, and runs `work` once, as `withLock` does. The candidate still leads afterwards.
   * But if `work` fails, it resigns, and campaigns again later.
   * @template T
   * @param {WaitOptions} options
   * @param {(hold: Hold) => T | Promise<T>} work
   * @returns {Promise<T>}
   */
  async whileLeading(options, work) {
    checkWork(work);
    const hold = await this.#awaitLeadership(readOptions("whileLeading", options, arguments[2]));
    return runBlock(this.#claim, hold, work);
  }

  /**
   * Runs a scheduled job if this candidate leads, and otherwise resolves to undefined. At the start, it waits for the
   * outcome of the first campaign. An error of the job does not end the leadership, which other jobs may be using.
   * @template T
   * @param {(hold: Hold) => T | Promise<T>} work
   * @returns {Promise<T | undefined>}
   */
  async ifLeader(work) {
    checkWork(work);
    readOptions("ifLeader", arguments[1]);
    await this.#awaitFirstOutcome();
    const hold = leadershipOf(this);
    return hold && runBlock(this.#claim, hold, work, { failureEndsHold: false });
  }

  /**
   * Leaves the queue, or aborts the signal and resigns when running callbacks have ended. It waits at most one TTL for
   * that, and inside such a callback not at all. Call it only when work outside of callbacks has ended.
   */
  async close() {
    readOptions("candidate.close", arguments[0]);
    this.#stop();
    const { reason } = this.#closing.signal;
    const hold = terms.get(this);
    if (!hold) return this.#claims.cancel(this.#claim, reason);
    this.#claim.end(reason);
    await atMost(this.#claims.settings.ttlMs, hold.release());
  }

  [Symbol.asyncDispose]() {
    return this.close();
  }

  #awaitFirstOutcome() {
    return (this.#firstOutcome ??= this.#claims.outcome(this.#claim));
  }

  #stop = () => {
    this.#claims.onClose.delete(this.#stop);
    this.#closing.abort(this.#claims.closed ? closed() : new SynodError("The candidate is closed.", "CANDIDATE_CLOSED"));
    for (const waiter of this.#waiters) waiter();
  };

  /**
   * @param {() => Claim} newClaim
   * @param {(error: Error) => void} [onError]
   */
  async #run(newClaim, onError) {
    const { signal } = this.#closing;
    const { ttlMs, log } = this.#claims.settings;
    const pause = (/** @type {number} */ ms) => sleep(ms, undefined, { signal }).catch(() => {});
    let reported = "";
    for (;;) {
      const claim = this.#claim;
      await claim.decided.fired;
      if (claim.granted) terms.set(this, new Hold(claim));
      for (const waiter of this.#waiters) waiter(claim.granted ? undefined : claim.error);
      await claim.over.fired;
      const { error, granted } = claim;
      if (signal.aborted) return resign(claim, ttlMs);
      if (!error || error.reason === "LOCK_NOT_HELD") {
        return log(`The candidate for "${claim.name}" has ended, because its hold was released. Its jobs no longer run.`);
      }
      if (granted || error.reason !== reported) {
        if (!granted) log(`The candidate for "${claim.name}" does not lead, and keeps trying. ${error.message}`);
        void Promise.resolve(error).then(onError).catch(console.error); // its failure must not end the campaign
      }
      reported = error.reason;
      if (granted) await pause(Math.min(ttlMs / 10, PAUSE_MS)); // for work outside of callbacks
      await resign(claim, ttlMs);
      if (!granted || error.reason === "WORK_FAILED") await pause(PAUSE_MS);
      if (signal.aborted) return;
      terms.delete(this);
      this.#claim = newClaim();
      this.#claims.add(this.#claim);
    }
  }
}

/**
 * Releases a leadership that has ended, as soon as no work can rely on it. After the close of the client, only the
 * program can know that.
 * @param {Claim} claim
 * @param {number} ttlMs
 */
async function resign(claim, ttlMs) {
  const leftMs = claim.checkedAt + ttlMs - performance.now();
  if (leftMs > 0 && claim.error?.reason === "CLIENT_CLOSED") return claim.keep();
  if (leftMs > 0) await atMost(leftMs, claim.gone.fired);
  claim.dropAfterBlocks();
  await claim.freed.fired;
}
