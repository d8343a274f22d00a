import { enclosingBlocks } from "./block.js";
import { closed, isTemporary, keepsTrying, notGranted } from "./errors.js";
import { KeptKey, registrationClosed } from "./registration.js";
import { Session } from "./session.js";
import { RETRY_MS } from "./sidecar.js";
import { Alarm, atMost, CALLS_MAX, tooManyCalls, Turns } from "./waiting.js";

/** @import { Claim } from "./claim.js" */
/** @import { SynodError } from "./errors.js" */

/** Further waits for a name stay in the client. Grants do not count, so readers and semaphores are not limited. */
const WAITS_PER_NAME = 8;
/** How long the answer of the sidecar may take after the limit of a wait. */
const ANSWER_MS = 1800;
/** The pause after a session was refused, while registrations still need one. */
const REFUSED_MS = 1000;
/** The reasons with which a wait ends together with its session. */
const SESSION_ENDED = ["SESSION_EXPIRED", "SESSION_CLOSED", "SESSION_NOT_FOUND", "CLAIM_LOST"];

/** All claims of a client. It queues the waits, enforces their limits, and moves them from one session to the next. */
export class Claims {
  #sidecar;
  /** @type {Session | undefined} */
  #session;
  /**
   * Includes those that were given up and are not closed yet.
   * @type {Set<Session>}
   */
  #sessions = new Set();
  /** @type {Alarm | undefined} */
  #reconnection;
  /**
   * Each claim that waits, with the latest reason for which the sidecar refused it.
   * @type {Map<Claim, SynodError | undefined>}
   */
  #waits = new Map();
  /**
   * The number of waits of each kind. A crowd at a lock must leave room for a leadership or a shard.
   * @type {Map<string | undefined, number>}
   */
  #counts = new Map();
  /** @type {Map<string, Turns<Claim>>} */
  #queues = new Map();
  /**
   * Waits that have their turn, and are sent as soon as a session accepts them.
   * @type {Set<Claim>}
   */
  #unsent = new Set();
  /**
   * Waits that have their turn, and are sent again when the sidecar may have space.
   * @type {Set<Claim>}
   */
  #postponed = new Set();
  /**
   * Why the latest session failed, until another one is open.
   * @type {SynodError | undefined}
   */
  #outage;
  #outageLogged = false;
  /** @type {Promise<void> | undefined} */
  #closing;
  /**
   * Resolves when the last work has ended, and all sessions are closed.
   * @type {Promise<unknown> | undefined}
   */
  #retired;
  /** Whether the process ends after the close. */
  #isExiting = false;
  closed = false;
  /** It takes no further run of a job, and leaves its groups. */
  stopping = false;
  /**
   * The groups in which the client has its one replica.
   * @type {Map<string, import("./membership.js").Membership>}
   */
  groups = new Map();
  /**
   * The number of the session and the value of its latest replicas, with a space between.
   * @type {Set<string>}
   */
  joins = new Set();
  /**
   * The groups in which it has located a key.
   * @type {Map<string, import("./locator.js").Locator>}
   */
  locators = new Map();
  /**
   * The jobs whose work runs.
   * @type {Set<string>}
   */
  runningJobs = new Set();
  /** @type {Set<() => void>} */
  onClose = new Set();

  /**
   * @param {import("./sidecar.js").Sidecar} sidecar
   * @param {import("./session.js").Settings} settings
   */
  constructor(sidecar, settings) {
    this.#sidecar = sidecar;
    this.settings = settings;
  }

  /** Whether work may still run under a claim. */
  get working() {
    return this.#granted().some((claim) => !claim.dropped);
  }

  /** The session that gets new claims. */
  get session() {
    return this.#session;
  }

  /** Why nothing can be granted at this moment, if that is known. */
  get obstacle() {
    return this.#outage ?? (this.#session?.leftMs() ? undefined : this.#session?.delay());
  }

  /** @param {Claim} claim */
  add(claim) {
    if (this.closed || (this.stopping && claim.isAssigned)) throw closed();
    claim.namespace = this.settings.namespace;
    const count = this.#counts.get(claim.target) ?? 0;
    if (count >= CALLS_MAX) return this.#end(claim, tooManyCalls());
    this.#counts.set(claim.target, count + 1);
    this.#waits.set(claim, undefined);
    const queue = this.#queues.get(queueOf(claim)) ?? new Turns(WAITS_PER_NAME, (next) => this.#unsent.add(next));
    this.#queues.set(queueOf(claim), queue);
    queue.enter(claim);
    if (this.#sidecar.startup.lasts) return void this.#awaitAgent(claim, queue);
    this.#limit(claim, queue);
    this.#proceed();
  }

  /**
   * The wait of a claim begins to count when the agent has connected.
   * @param {Claim} claim
   * @param {Turns<Claim>} queue
   */
  async #awaitAgent(claim, queue) {
    const decided = new AbortController();
    void claim.decided.fired.then(() => decided.abort());
    try {
      await this.#sidecar.startup.wait(decided.signal);
    } catch (cause) {
      if (this.#waits.has(claim)) this.#end(claim, this.#sidecar.failure(cause));
    }
    if (!this.#waits.has(claim)) return;
    claim.waitsUntil = performance.now() + claim.waitMs;
    this.#limit(claim, queue);
    this.#proceed();
  }

  /**
   * Ends a wait, or a grant whose work is not waited for.
   * @param {Claim} claim
   * @param {SynodError} [error]
   */
  cancel(claim, error) {
    this.#end(claim, error);
    this.#proceed();
  }

  /** Closes the registrations that follow the life of the pod. */
  endServing() {
    for (const claim of [...this.#waits.keys()]) {
      if (claim instanceof KeptKey && claim.whileReady) this.#end(claim, registrationClosed());
    }
  }

  /**
   * Waits until a campaign is decided or another candidate leads. The stream does not report a place in the queue, so
   * this asks for the leader.
   * @param {Claim} claim
   */
  async outcome(claim) {
    const { namespace, log } = this.settings;
    const beganMs = performance.now();
    while (this.#waits.has(claim)) {
      const leftMs = this.#sidecar.startup.since(beganMs) + this.#sidecar.timeoutMs - performance.now();
      if (leftMs <= 0) return log(`The campaign for "${claim.name}" has no answer yet, so its jobs are skipped.`);
      if (claim.session) {
        const call = this.#sidecar.callOnce("ElectionService/GetLeader", { namespace, name: claim.name }, leftMs);
        const answer = call.catch((error) => ({ error })); // the campaign itself reports refusals and outages
        const { leader, error } = (await Promise.race([answer, claim.decided.fired])) ?? {};
        // Without the right to read, a candidate that is not elected soon counts as a standby.
        if (error?.reason === "PERMISSION_DENIED") return void (await atMost(ANSWER_MS, claim.decided.fired));
        const own = [...this.#sessions].some(({ number }) => number === leader?.claimant.sessionId);
        if (leader && (!own || this.#granted().some(({ token }) => `${token}` === leader.fencingToken))) return;
      }
      await atMost(RETRY_MS, claim.decided.fired);
    }
  }

  /** @param {{ exiting?: boolean }} [options] a process that exits does not wait for holds without a callback */
  async close({ exiting = false } = {}) {
    this.#isExiting ||= exiting;
    const inside = enclosingBlocks().some(({ claim }) => claim.session && this.#sessions.has(claim.session));
    if (!this.stopping) {
      this.stopping = true;
      this.endServing();
      const mayFinish = this.#granted().some((claim) => claim.finishWithinMs);
      this.#closing = mayFinish ? this.#finishWork().then(() => this.#close()) : this.#close();
    }
    await undefined; // a listener of a signal may call this before #closing is set
    if (!inside) await this.#closing;
  }

  /** Frees everything, although its work may still run. */
  async forceClose() {
    this.stopping = true;
    this.#stop();
    for (const claim of this.#granted()) this.#end(claim, closed());
    await undefined; // a listener of a signal may call this before #retired is set
    await this.#retired;
  }

  /** Takes no further run or shard, and ends each current one when its time to finish has passed. */
  async #finishWork() {
    for (const claim of [...this.#waits.keys()]) if (claim.isAssigned) this.#end(claim, closed());
    const assigned = this.#granted().filter((claim) => claim.isAssigned && !claim.ended);
    for (const claim of assigned) if (claim.target === "group") claim.drop(); // the sidecar now moves the shards
    const finish = (/** @type {Claim} */ claim) =>
      atMost(claim.finishWithinMs, claim.freed.fired).then(() => claim.end(closed()));
    await Promise.all(assigned.map(finish));
  }

  async #close() {
    this.#stop();
    const sent = this.#sent();
    const awaited = sent.filter((claim) => !this.#isExiting || claim.blocks);
    const ended = Promise.all(awaited.map((claim) => claim.settled.fired));
    if (awaited.some((claim) => !claim.dropped)) await atMost(this.settings.ttlMs, ended);
    // Work that remains keeps its session, which is closed in the background.
    if (sent.every((claim) => claim.dropped)) await this.#retired;
    else await Promise.all(sent.filter((claim) => claim.isJob && claim.dropped).map((claim) => claim.freed.fired));
  }

  /** Ends all waits, and signals all work. The owner of each claim drops it when its work has ended. */
  #stop() {
    if (this.closed) return;
    this.closed = true;
    this.#reconnection?.clear();
    for (const claim of [...this.#waits.keys()]) this.#end(claim, closed());
    const granted = this.#granted();
    for (const claim of granted) claim.end(closed());
    for (const listener of this.onClose) listener();
    this.#sidecar.startup.end(closed());
    for (const claim of granted) if (!claim.guardsWork) claim.drop();
    this.#session?.adjustRef();
    this.#retired = Promise.all([...this.#sessions].map((session) => session.close()));
  }

  #sent() {
    return [...this.#sessions].flatMap((session) => [...session.claims.values()]);
  }

  #granted() {
    return this.#sent().filter((claim) => claim.granted);
  }

  /**
   * @param {Claim} claim
   * @param {Turns<Claim>} queue
   */
  #limit(claim, queue) {
    const fail = () => {
      const obstacle = this.obstacle ?? this.#waits.get(claim) ?? claim.session?.delay();
      this.cancel(claim, notGranted(claim.name, claim.waitMs, obstacle));
    };
    const atLimit = () => {
      if (queue.queued.has(claim) && !this.obstacle) fail();
      // A run that is given up just after its grant may find no other replica.
      else claim.alarm.set(claim.isJob ? this.#sidecar.timeoutMs : ANSWER_MS, fail);
    };
    const wait = () => claim.alarm.set(claim.waitsUntil - performance.now(), atLimit);
    const { timeoutMs, reached } = this.#sidecar;
    if (!claim.waitMs) claim.alarm.set(timeoutMs, fail);
    else if (reached || claim.waitMs < timeoutMs) wait();
    else claim.alarm.set(timeoutMs, () => (this.#sidecar.reached ? wait() : fail()));
  }

  /**
   * @param {Claim} claim
   * @param {SynodError} [error]
   */
  #end(claim, error) {
    this.#dequeue(claim);
    claim.end(error);
    claim.drop();
  }

  /** @param {Claim} claim */
  #dequeue(claim) {
    if (!this.#waits.delete(claim)) return;
    this.#counts.set(claim.target, (this.#counts.get(claim.target) ?? 1) - 1);
    this.#unsent.delete(claim);
    this.#postponed.delete(claim);
    this.#leaveQueue(claim);
  }

  /** @param {Claim} claim */
  #leaveQueue(claim) {
    const queue = this.#queues.get(queueOf(claim));
    queue?.leave(claim);
    if (queue?.idle) this.#queues.delete(queueOf(claim));
  }

  /** Connects if necessary, and sends the waits that have their turn. */
  #proceed() {
    if (this.#sidecar.startup.lasts) return;
    if (this.#waits.size && !this.#reconnection) this.#session ??= this.#connect();
    for (const claim of this.#unsent) {
      if (!this.#session?.acceptsClaims) break;
      this.#unsent.delete(claim);
      try {
        this.#session.ask(claim);
      } catch (cause) {
        if (isLasting(claim)) this.#postpone(claim, this.#sidecar.failure(cause));
        else this.#end(claim, this.#sidecar.failure(cause));
      }
    }
    this.#session?.adjustRef();
  }

  #connect() {
    /** @type {Session} */
    const session = new Session(this.#sidecar, this.settings, {
      hasWaits: () => this.#waits.size > 0,
      ready: () => {
        if (this.#outageLogged) this.settings.log("The client is connected to its sidecar again.");
        this.#outageLogged = false;
        this.#outage = undefined;
        this.#proceed();
      },
      space: (count) => this.#resume(count),
      granted: (claim) => {
        if (isLasting(claim)) this.#leaveQueue(claim);
        else this.#dequeue(claim);
        this.#proceed();
      },
      refused: (claim, error) => this.#refused(claim, error),
      givenUp: (error, waits) => this.#givenUp(session, error, waits),
    });
    this.#sessions.add(session);
    void session.retired.then(() => this.#sessions.delete(session));
    return session;
  }

  /**
   * @param {Claim} claim
   * @param {SynodError} error
   */
  #refused(claim, error) {
    if (error.reason === "LOCK_WAIT_TIMEOUT") return this.cancel(claim, notGranted(claim.name, claim.waitMs));
    const late = error.unavailable && performance.now() >= claim.waitsUntil;
    if ((late || !isPassing(error)) && !isLasting(claim)) return this.cancel(claim, error);
    this.#postpone(claim, error);
  }

  /**
   * @param {Claim} claim
   * @param {SynodError} error
   */
  #postpone(claim, error) {
    const isInBackground = claim.isAssigned ? isTemporary(error) : claim instanceof KeptKey;
    if (isInBackground && !error.unavailable && this.#waits.get(claim)?.reason !== error.reason) {
      this.settings.log(keepsTrying(claim, error));
    }
    if (claim instanceof KeptKey) claim.obstacle = error;
    this.#waits.set(claim, error);
    this.#postponed.add(claim);
  }

  /** @param {number} count */
  #resume(count) {
    for (const claim of this.#postponed) {
      if (!count--) break;
      this.#postponed.delete(claim);
      this.#unsent.add(claim);
    }
    this.#proceed();
  }

  /**
   * @param {Session} session
   * @param {SynodError} error
   * @param {Claim[]} waits
   */
  #givenUp(session, error, waits) {
    this.#session = undefined;
    if (this.closed) return;
    // The error of an open stream may concern a single claim. If it concerns all, the next session fails to open.
    const isRefused = session.opened ? error.reason === "MALFORMED" : !isPassing(error);
    if (isRefused) {
      for (const claim of [...this.#waits.keys()]) if (!isLasting(claim)) this.#end(claim, error);
      if (!this.#waits.size) return;
    }
    this.#outage = error;
    if (!this.#outageLogged && this.#sidecar.reached && (this.#waits.size || session.claims.size)) {
      this.#outageLogged = true;
      this.settings.log(`The client has no session. Calls that wait continue in the next one. ${error.message}`);
    }
    this.#unsent = new Set([...waits, ...this.#postponed, ...this.#unsent].filter((claim) => !claim.ended));
    this.#postponed.clear();
    this.#reconnection = new Alarm().set(isRefused ? REFUSED_MS : RETRY_MS, () => {
      this.#reconnection = undefined;
      this.#proceed();
    });
  }
}

/**
 * Whether it is a registration that stays among the waits until it is closed.
 * @param {Claim} claim
 */
function isLasting(claim) {
  return claim instanceof KeptKey && claim.isConfirmed;
}

/** @param {SynodError} error */
function isPassing(error) {
  return isTemporary(error) || SESSION_ENDED.includes(error.reason);
}

/**
 * A claim that tries once must not queue behind those that wait. A set first waits for its first lock, so all
 * exclusive sets with that lock share a queue. Otherwise they could use up the places of the connection. Shared sets
 * can have their first lock together, so each has its own queue.
 * @param {Claim} claim
 */
function queueOf({ target, name, waitMs, request }) {
  const { locks, shared } = /** @type {{ locks?: { names: string[] }, shared?: boolean }} */ (request);
  return `${waitMs ? "wait" : "try"} ${target} ${locks && !shared ? locks.names[0] : name}`;
}
