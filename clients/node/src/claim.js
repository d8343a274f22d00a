import { LockLost, SynodError } from "./errors.js";
import { Alarm, event } from "./waiting.js";
import { Writes } from "./writes.js";

/**
 * One request for a lock, a leadership, a run, a place in a group or a shard. It waits, is granted, ends, is dropped,
 * and is freed, in this order. Between its end and its drop, the application may no longer rely on it, but it keeps
 * others out until the work has stopped, however long that takes.
 */
export class Claim {
  /**
   * The session in which the sidecar was asked for it.
   * @type {import("./session.js").Session | undefined}
   */
  session;
  id = 0;
  token = 0n;
  /** What the grant of a job, a shard or a set of locks says. */
  grant = { planned: "", attempt: 0, triggered: false, shard: 0, lock: "", fencingTokens: {} };
  /** That of its client; empty if the sidecar chooses it. */
  namespace = "";
  /** The error of the work of a job or a shard. */
  failure = "";
  /** How long the work of a job or a group may continue when its client is closed. */
  finishWithinMs = 0;
  /**
   * What the drop of a job or a shard says.
   * @type {"NOT_STARTED" | "LOST" | "SUCCEEDED" | "FAILED"}
   */
  outcome = "NOT_STARTED";
  /**
   * Of a shard: the claim with which its replica has joined the group.
   * @type {Claim | undefined}
   */
  place;
  /** Whether the work of a shard must end, although its hold stays valid. */
  moving = false;
  /** Whether the application got the token. */
  granted = false;
  ended = false;
  dropped = false;
  /** Whether the cluster has taken the grant away, so that the sidecar would not answer a drop. */
  revoked = false;
  /** The number of callbacks that run under it. */
  blocks = 0;
  /** Whether the program has asked for it without a callback. It then counts as work until it is released. */
  isPlain = false;
  /** Of a leadership: the program relied on it outside a callback when the client was closed, so it must release it. */
  isKept = false;
  /** When code outside its callbacks last learned that it was held. */
  checkedAt = -Infinity;
  /** Whether `waitUntilElected` has returned it. */
  isAwaited = false;
  /** When work that has had its signal is reported next. */
  stuckAt = Infinity;
  isStuck = false;
  /** Of a run: its work has said that it is complete. */
  finished = false;
  /** @type {SynodError | undefined} */
  error;
  /** @type {AbortController} */
  lost = new AbortController();
  /** The writes that it fences. */
  writes = new Writes();
  /** How often it was sent and not refused. For a key, each of these times may have stored the value. */
  asked = 0;
  /** The time limit of the current step. */
  alarm = new Alarm();
  /** It was granted or has ended. */
  decided = event();
  /** It has ended. */
  over = event();
  /** It was dropped or revoked, so it keeps nobody out any more. */
  gone = event();
  /** It was dropped. */
  left = event();
  /** It was dropped, or it is kept and its callbacks have ended. So the close of the client waits no longer. */
  settled = event();
  /** The sidecar confirmed the drop, or is not expected to. */
  freed = event();
  #dropsAfterBlocks = false;

  /**
   * @param {string} name
   * @param {object} request
   * @param {number} waitMs
   */
  constructor(name, request, waitMs) {
    this.name = name;
    /** @type {"lock" | "election"} */
    this.kind = "election" in request ? "election" : "lock";
    this.target = ["lock", "election", "job", "group", "shardOf", "locks", "key", "registration"].find((target) => target in request);
    this.isJob = this.target === "job";
    /** Whether the sidecar gives work to it, which a client that stops does not take. */
    this.isAssigned = this.isJob || this.target === "group" || this.target === "shardOf";
    /** Whether work runs under it. A key and a place in a group exclude nobody. */
    this.guardsWork = this.target !== "key" && this.target !== "registration" && this.target !== "group";
    this.request = request;
    this.waitMs = waitMs;
    this.waitsUntil = performance.now() + waitMs;
  }

  get title() {
    if (this.place) return `Shard ${this.grant.shard} of "${this.name}"`;
    return this.target === "group" ? `The place in the group "${this.name}"` : `"${this.name}"`;
  }

  /** Whether work is known to run under it. */
  get isWorking() {
    return this.granted && !this.dropped && (this.blocks > 0 || this.isPlain || this.isKept);
  }

  /** Its locks or its leadership, as the sidecar reads them. */
  get fences() {
    const tokens = this.target === "locks" ? this.grant.fencingTokens : { [this.grant.lock || this.name]: this.token };
    const kind = `CLAIM_KIND_${this.kind.toUpperCase()}`;
    return Object.entries(tokens).map(([name, token]) => ({ kind, name, fencingToken: `${token}` }));
  }

  /** Returns the remaining guarantee, and notices if it has ended. */
  leftMs() {
    const leftMs = this.session?.leftMs() ?? 0;
    // The listener of another hold may ask before the session has notified this one.
    if (this.granted && !leftMs) this.end(this.session?.loss);
    return this.granted && !this.ended ? leftMs : 0;
  }

  ensureHeld() {
    if (this.leftMs()) return;
    throw this.error ?? new LockLost(`${this.title} was released. Acquire it again.`, "LOCK_NOT_HELD");
  }

  /**
   * With an error, the work gets its signal. Listeners may call the client before this returns.
   * @param {SynodError} [error]
   */
  end(error) {
    if (this.ended) return;
    this.ended = true;
    this.error = error;
    this.decided.fire();
    this.over.fire();
    if (!error || !this.granted || !this.session) return;
    if (this.guardsWork) this.#expectEnd(0);
    else this.alarm.set(this.session.ttlMs, () => this.drop(), false);
    const message = `${this.title} was lost, so stop the work that depends on it. ${error.message}`;
    this.error = new LockLost(message, error.reason);
    this.lost.abort(this.error);
  }

  /** Signals the work of a shard, and gives it all the time that it needs. */
  move() {
    this.moving = true;
    this.#expectEnd(this.finishWithinMs);
    this.lost.abort(new SynodError(`${this.title} moves to another replica, so end its work.`, "MOVED"));
  }

  revoke() {
    this.revoked = true;
    this.gone.fire();
  }

  drop() {
    this.leftMs(); // a loss that nobody has noticed yet is still a loss
    if (this.dropped) return;
    this.dropped = true;
    this.gone.fire();
    this.left.fire();
    this.settled.fire();
    this.end();
    if (this.session) this.session.drop(this);
    else this.free();
  }

  dropAfterBlocks() {
    this.#dropsAfterBlocks = true;
    if (!this.blocks) this.drop();
  }

  leaveBlock() {
    if (--this.blocks) return;
    if (this.#dropsAfterBlocks) this.drop();
    else if (this.isKept) this.settled.fire();
  }

  keep() {
    this.isKept = true;
    if (!this.blocks) this.settled.fire();
  }

  free() {
    this.alarm.clear();
    this.freed.fire();
  }

  /** @param {number} ms the work gets this time, but at least one TTL, before it counts as stuck */
  #expectEnd(ms) {
    this.stuckAt = Math.min(this.stuckAt, performance.now() + Math.max(ms, this.session?.ttlMs ?? 0));
  }
}
