import { clearImmediate, setImmediate } from "node:timers";
import { setTimeout as sleep } from "node:timers/promises";
import { enclosingBlocks } from "./block.js";
import { Claim } from "./claim.js";
import { check, closed, keepsTrying, LockLost, SynodError } from "./errors.js";
import { Hold } from "./hold.js";
import { RETRY_MS } from "./sidecar.js";
import { atMost, event } from "./waiting.js";
import { finishAtTermination, isFinal, runRecorded, textOf } from "./work.js";

/** @typedef {{ name: string, shards: number, maxShards?: number, finishWithin?: string }} Spec */
/** @typedef {(shard: Shard) => unknown} Work */

const PAUSE_MS = 1000;
const JOINS_MAX = 256;

/**
 * One shard of a group. Its signal also aborts when it must move, but then it stays held until the callback ends. Once
 * `locate` has returned the shard, the end of the callback aborts the signal too.
 */
export class Shard extends Hold {
  #claim;

  /**
   * Only the client creates shards.
   * @param {Claim} claim
   */
  constructor(claim) {
    super(claim);
    this.#claim = claim;
    /**
     * Its number, from 0.
     * @readonly
     */
    this.number = claim.grant.shard;
  }

  /** Whether the work must end although the shard is still held, so that it can store its position. */
  get moving() {
    return this.#claim.moving && this.held;
  }

  /**
   * Does nothing. A shard is released when its callback ends, because the sidecar needs the outcome.
   * @override
   */
  release() {
    return Promise.resolve();
  }
}

/**
 * Keeps a place in a group, and joins again after each loss, until it leaves. The sidecar decides on the shards; this
 * only starts their blocks.
 */
export class Membership {
  #claims;
  #spec;
  #work;
  /** @type {Claim | undefined} */
  #place;
  /** @type {Set<Claim>} */
  #blocks = new Set();
  /**
   * The shards that it holds or has lost.
   * @type {Map<number, Claim>}
   */
  #previous = new Map();
  /**
   * The shards whose work has been called, and has not ended.
   * @type {Map<number, Shard>}
   */
  #running = new Map();
  #hasJoined = false;
  #leaving = false;
  #logged = "";
  joined = event();

  /**
   * @param {import("./claims.js").Claims} claims
   * @param {Spec} spec
   * @param {string} value
   * @param {Work} [work]
   */
  constructor(claims, spec, value, work) {
    if (claims.stopping) throw closed();
    const advice = "Leave first, or use another Client.";
    check(!claims.groups.has(spec.name), `This client is already in the group "${spec.name}". ${advice}`);
    claims.groups.set(spec.name, this);
    finishAtTermination(claims);
    this.#claims = claims;
    this.#spec = spec;
    this.value = value;
    this.#work = work;
    /** Resolves when the replica has left, and rejects if its first join is refused. */
    this.left = this.#run().finally(() => claims.groups.delete(spec.name));
  }

  async leave() {
    this.#leaving = true;
    if (this.#place) this.#claims.cancel(this.#place);
    const inside = enclosingBlocks().some(({ claim }) => this.#blocks.has(claim));
    if (!inside) await this.left.catch(() => {}); // the call that joined gets the error
  }

  /**
   * Returns the shard of a key if its work runs here, and has no signal.
   * @param {number} checksum
   */
  serving(checksum) {
    const shard = this.#running.get(checksum % this.#spec.shards);
    return shard?.held && !shard.signal.aborted ? shard : undefined;
  }

  get #isOver() {
    return this.#leaving || this.#claims.stopping;
  }

  get #finishWithinMs() {
    return 1000 * parseFloat(this.#spec.finishWithin ?? "0") || this.#claims.settings.ttlMs;
  }

  async #run() {
    while (!this.#isOver) await this.#serve();
    // Work that has not ended in the handover is treated like any block of a closed client: it keeps its shard.
    const error = this.#claims.stopping ? closed() : new SynodError("Its replica has left the group.", "GROUP_LEFT");
    const claims = [...this.#blocks];
    for (const claim of claims) claim.end(error);
    await atMost(this.#claims.settings.ttlMs, Promise.all(claims.map((claim) => claim.left.fired)));
  }

  /** Joins once, and returns when the sidecar no longer counts this replica, or its time to finish is over. */
  async #serve() {
    const group = { ...this.#spec, previousShards: [...this.#previous.keys()].sort((a, b) => a - b) };
    const place = (this.#place = this.#ask({ group, value: this.value }));
    await place.decided.fired;
    if (place.granted) {
      const { joins } = this.#claims;
      if (joins.add(`${place.session?.number} ${this.value}`).size > JOINS_MAX) joins.delete([...joins][0]);
      this.#hasJoined = true;
      this.#logged = "";
      this.joined.fire();
      if (this.#work) await this.#takeShards(place, this.#work);
      await place.over.fired;
    }
    place.drop();
    await atMost(this.#isOver ? this.#finishWithinMs : this.#claims.settings.ttlMs, place.freed.fired);
    if (this.#isOver) return;
    if (!place.granted) this.#report(place);
    await sleep(place.granted ? RETRY_MS : PAUSE_MS);
  }

  /**
   * @param {Claim} place
   * @param {Work} work
   */
  async #takeShards(place, work) {
    /** @type {Claim | undefined} */
    let next;
    let isFirst = true;
    void place.over.fired.then(() => next && !next.granted && this.#claims.cancel(next));
    while (!place.ended && !this.#isOver) {
      next = this.#ask({ shardOf: this.#spec.name }, place);
      await next.decided.fired;
      if (next.granted) {
        if (isFirst) this.#previous.clear();
        isFirst = false;
        this.#logged = "";
        void this.#perform(next, work);
      } else if (!place.ended && !this.#isOver) {
        this.#report(next);
        await sleep(PAUSE_MS);
      }
    }
  }

  /**
   * @param {object} request
   * @param {Claim} [place]
   */
  #ask(request, place) {
    const claim = new Claim(this.#spec.name, request, Infinity);
    claim.place = place;
    claim.finishWithinMs = this.#finishWithinMs;
    this.#claims.add(claim);
    return claim;
  }

  /**
   * Logs a refusal, or throws it if the replica can never join.
   * @param {Claim} claim
   */
  #report(claim) {
    const error = /** @type {SynodError} */ (claim.error);
    if (!this.#hasJoined && isFinal(error)) throw error;
    if (error.reason !== this.#logged) this.#claims.settings.log(keepsTrying(claim, error));
    this.#logged = error.reason;
  }

  /**
   * @param {Claim} claim
   * @param {Work} work
   */
  async #perform(claim, work) {
    const shard = new Shard(claim);
    this.#previous.set(shard.number, claim);
    this.#blocks.add(claim);
    try {
      // Work that starts after its signal would wait for the event "abort" forever.
      if (!claim.moving) await runRecorded(claim, shard, () => this.#offer(shard, work));
    } catch (error) {
      const wasStopped = claim.outcome !== "FAILED" && (error === claim.error || error === shard.signal.reason);
      const text = `The work of shard ${shard.number} of "${claim.name}" has failed. ${textOf(error, "stack")}`;
      if (!wasStopped && claim.outcome !== "NOT_STARTED") this.#claims.settings.log(text);
    }
    claim.drop();
    // A request, or a promise that nobody awaits, may outlast the work.
    claim.lost.abort(new LockLost(`${claim.title} was released, because its work has ended.`, "LOCK_NOT_HELD"));
    const wasLost = claim.error && claim.error.reason !== "WORK_FAILED";
    if (!wasLost && this.#previous.get(shard.number) === claim) this.#previous.delete(shard.number);
    this.#blocks.delete(claim);
  }

  /**
   * Calls the work, and lets `locate` find the shard from its first `await` to its end.
   * @param {Shard} shard
   * @param {Work} work
   */
  async #offer(shard, work) {
    // Not at once, because the promise of work that has failed in its set-up does not show that yet.
    const offer = setImmediate(() => {
      this.#running.set(shard.number, shard);
      this.#claims.locators.get(this.#spec.name)?.wake();
    });
    try {
      await untilMoved(shard, work);
    } finally {
      clearImmediate(offer);
      if (this.#running.get(shard.number) === shard) this.#running.delete(shard.number);
    }
  }
}

/**
 * Work that only passes the signal of a move on has ended as it was asked to.
 * @param {Shard} shard
 * @param {Work} work
 */
async function untilMoved(shard, work) {
  try {
    return await work(shard);
  } catch (error) {
    const isSignal = error === shard.signal.reason || /** @type {Error} */ (error)?.name === "AbortError";
    if (!(shard.moving && isSignal)) throw error;
  }
}
