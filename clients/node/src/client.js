import { hostname } from "node:os";
import { checkWork, enclosingBlocks, runBlock } from "./block.js";
import { Candidate } from "./candidate.js";
import { Claim } from "./claim.js";
import { Claims } from "./claims.js";
import { CLAIM_BYTES_MAX, toBase64, toName } from "./data.js";
import { asMaybeApplied, check, checkType, closed, invalid, show } from "./errors.js";
import { Group, groupTime } from "./group.js";
import { BoundKey, Hold, LockSet } from "./hold.js";
import { defaultFinishMs, perform, runAll } from "./job.js";
import { readOptions } from "./options.js";
import { KeptKey, Registration } from "./registration.js";
import { duration } from "./session.js";
import { SharedWatches } from "./shared-watches.js";
import { Sidecar } from "./sidecar.js";
import { Values } from "./values.js";
import { checkWait } from "./waiting.js";
import { follow } from "./watch.js";
import { finishAtTermination } from "./work.js";

// The sidecar ends the whole stream after a line that it cannot read, so such requests must not be sent.
const NAME_BYTES_MAX = 256;
const REPLICA_BYTES_MAX = 512;
const LOCKS_MAX = 16;
const SCHEDULE_BYTES_MAX = 1024;
/** Covers a scheduler of the application whose clock is a little ahead of the sidecar's. */
const DUE_WAIT_MS = 2000;

/** @import { Run } from "./job.js" */

/**
 * @typedef {object} ClientOptions
 * @property {string} [endpoint] host:port of the HTTP port; default SYNOD_HTTP_ENDPOINT, else 127.0.0.1:7404
 * @property {string} [namespace] default SYNOD_NAMESPACE; neither may be empty
 * @property {string} [tokenFile] default SYNOD_TOKEN_FILE
 * @property {string} [identity] the name that others see; default POD_NAME, else the host name
 * @property {number} [ttlMs] a process that is paused or cut off loses its holds after this time; default 10,000
 * @property {number} [timeoutMs] the limit of each call that does not wait for a grant; default 30,000
 * @property {(message: string) => void} [log] gets losses and outages; by default they are warnings of the process
 */
/**
 * @typedef {object} WaitOptions
 * @property {number} [waitMs] 0 tries once; by default there is no limit
 * @property {AbortSignal} [signal] ends the wait; it has no effect after the grant
 */
/** @typedef {WaitOptions & { shared?: boolean, permits?: number }} LockOptions */
/**
 * @typedef {object} JobOptions
 * @property {string} [zone] the time zone of the schedule, such as Europe/Berlin; default UTC
 * @property {number} [catchUpMs] how late a run may start; default one hour, or the length of an interval
 * @property {number} [attempts] how often a planned time may start if its runs are lost; default 1
 * @property {number} [retries] how often a failed run is repeated, after growing delays; default 0
 * @property {number} [timeLimitMs] after this time, the signal of a run aborts, and the run has failed
 * @property {number} [finishWithinMs] how long a run may continue after `close()` or an unhandled SIGTERM, before
 *   its signal aborts; default SYNOD_FINISH_SECONDS, else 25 s
 * @property {AbortSignal} [signal] ends the wait for a run; a run that has started continues
 */
/**
 * @typedef {object} GroupOptions
 * @property {number} [shards] at most 1,024; default 0, for a group that only lists its replicas
 * @property {string | Uint8Array} [value] what others see in `replicas()`, such as an address
 * @property {number} [maxShards] the greatest number of shards that this replica holds; by default there is no limit
 * @property {number} [finishWithinMs] how long the callbacks may take to end when the replica leaves; default one TTL
 * @property {number} [settleAfterMs] how long the replica waits before it takes shards from others; default 10 s
 * @property {number} [returnWithinMs] how long its shards wait for the same identity when it has gone; default 0
 */
/**
 * @typedef {object} WatchOptions
 * @property {AbortSignal} [signal] ends the loop
 * @property {(current: boolean) => void} [onCurrent] gets true when the loop has handled a current state, and false
 *   when an outage begins or the loop ends
 */
/** @typedef {{ identity: string, value: Buffer, token: bigint }} Leader */

/** A client of one sidecar. It connects at its first use. */
export class Client extends Values {
  #sidecar;
  /** @type {SharedWatches | undefined} */
  #sharedWatches;
  #claims;
  #namespace;
  #log;
  /** @type {Set<AbortController>} */
  #watches = new Set();

  /** @param {ClientOptions} [options] */
  constructor(options) {
    const { ttlMs = 10_000, timeoutMs = 30_000, log = warn, ...given } = readOptions("new Client", options, arguments[1]);
    super({
      timeoutMs,
      log: (message) => this.#log(message),
      namespace: () => this.#namespace,
      isClosed: () => this.#claims.closed,
      started: () => this.#sidecar.startup.wait(),
      timedOut: () => this.#sidecar.failure("timed out"),
      beforeWrites: (begin) => this.#sidecar.beforeWrites(begin),
      call: (method, request, options) => this.#call(method, request, options),
      follow: (route, read, options, position) => this.#follow(route, read, options, position),
    });
    check(ttlMs >= 1000 && ttlMs <= 3_600_000, `ttlMs is ${ttlMs}; allowed: 1000 to 3600000`);
    check(timeoutMs >= 1 && timeoutMs <= 3_600_000, `timeoutMs is ${timeoutMs}; allowed: 1 to 3600000`);
    const { SYNOD_HTTP_ENDPOINT, SYNOD_NAMESPACE, SYNOD_TOKEN_FILE, POD_NAME } = process.env;
    const endpoint = given.endpoint || SYNOD_HTTP_ENDPOINT || "127.0.0.1:7404";
    const identity = given.identity || POD_NAME || hostname();
    const namespace = given.namespace ?? SYNOD_NAMESPACE;
    const source = given.namespace === undefined ? "SYNOD_NAMESPACE" : "namespace";
    check(namespace !== "", `${source} is empty. Name a namespace, or leave it out for "default".`);
    this.#namespace = namespace ?? "";
    // Later, so that a logger that throws cannot keep a signal from other holds.
    this.#log = (/** @type {string} */ message) => void Promise.resolve(message).then(log).catch(console.error);
    this.#sidecar = new Sidecar(endpoint, given.tokenFile || SYNOD_TOKEN_FILE, timeoutMs, this.#log);
    this.#claims = new Claims(this.#sidecar, { ttlMs, identity, namespace: this.#namespace, log: this.#log });
    this.#claims.onClose.add(() => this.#watches.forEach((watch) => watch.abort()));
  }

  /**
   * Acquires a lock, or rejects with a LockTimeout. Shared holds exclude only exclusive ones. With `permits`, the lock
   * is a semaphore for that many holders. Locks are not reentrant. Other clients wait until the hold is released, also
   * after its signal.
   * @param {string} name
   * @param {LockOptions} [options]
   */
  async lock(name, options) {
    options = readOptions("lock", options, arguments[2]);
    return this.#acquire(plain(newLock(name, options)), options.signal);
  }

  /**
   * Runs `work` under a lock, and then releases it. If the lock was lost meanwhile, this rejects with a LockLost,
   * unless `work` has an error of its own. If `work` fails, the signal of the hold aborts before the release.
   * @template T
   * @param {string} name
   * @param {LockOptions} options
   * @param {(hold: Hold) => T | Promise<T>} work
   * @returns {Promise<T>}
   */
  async withLock(name, options, work) {
    checkWork(work);
    options = readOptions("withLock", options, arguments[3]);
    const claim = newLock(name, options);
    const hold = await this.#acquire(claim, options.signal);
    try {
      return await runBlock(claim, hold, work);
    } finally {
      await hold.release();
    }
  }

  /**
   * Acquires 1 to 16 locks together, or rejects with a LockTimeout and holds none. Callers with overlapping sets never
   * deadlock, in whatever order they name them. A repeated name counts once.
   * @param {readonly string[] | ReadonlySet<string>} names
   * @param {WaitOptions & { shared?: boolean }} [options]
   */
  async lockAll(names, options) {
    options = readOptions("lockAll", options, arguments[2]);
    const claim = plain(newLockSet(names, options));
    await this.#acquire(claim, options.signal);
    return new LockSet(claim);
  }

  /**
   * Runs `work` under the locks of `lockAll`, as `withLock` does. The signal aborts if any of them is lost.
   * @template T
   * @param {readonly string[] | ReadonlySet<string>} names
   * @param {WaitOptions & { shared?: boolean }} options
   * @param {(locks: LockSet) => T | Promise<T>} work
   * @returns {Promise<T>}
   */
  async withLocks(names, options, work) {
    checkWork(work);
    options = readOptions("withLocks", options, arguments[3]);
    const claim = newLockSet(names, options);
    await this.#acquire(claim, options.signal);
    const locks = new LockSet(claim);
    try {
      return await runBlock(claim, locks, work);
    } finally {
      await locks.release();
    }
  }

  /**
   * Stores a value of at most 4 KiB, which is deleted at its release, and when the session of this client ends. It
   * replaces an existing value. The signal of the result aborts if the key may be gone, or another write changes it.
   * @param {string} key
   * @param {string | Uint8Array} value
   * @param {WaitOptions} [options] limit the wait for the cluster
   */
  async bind(key, value, options) {
    const { waitMs, signal } = readOptions("bind", options, arguments[3]);
    const claim = newClaim(key, { key, value: toBase64(value, CLAIM_BYTES_MAX) }, waitMs);
    await this.#acquire(claim, signal);
    return new BoundKey(claim);
  }

  /**
   * Stores a key that the sidecar keeps bound, through any loss or outage, until the registration or the client is
   * closed. If another process registers the same key, it stands by until that one has gone.
   * @param {string} key
   * @param {string | Uint8Array} value at most 4 KiB
   * @param {WaitOptions & { whileReady?: boolean }} [options] `waitMs` and `signal` limit only this call. With
   *   `whileReady`, the key exists only while the pod is ready, and SIGTERM closes the registration
   */
  async register(key, value, options) {
    const { waitMs = Infinity, signal, whileReady = false } = readOptions("register", options, arguments[3]);
    checkName(key);
    checkWait(waitMs);
    const claim = new KeptKey(key, toBase64(value, CLAIM_BYTES_MAX), waitMs, whileReady);
    await this.#decide(claim, signal);
    if (whileReady) finishAtTermination(this.#claims);
    return new Registration(this.#claims, this.#sidecar, claim);
  }

  /**
   * Waits for the leadership in an election. Others see `value`, such as an address, in `leader()`.
   * @param {string} name
   * @param {WaitOptions & { value?: string | Uint8Array }} [options]
   */
  async lead(name, options) {
    const { value = "", waitMs, signal } = readOptions("lead", options, arguments[2]);
    return this.#acquire(plain(newClaim(name, toCampaign(name, value), waitMs)), signal);
  }

  /**
   * Starts to campaign in the background. `onError` gets losses and errors, which are also logged.
   * @param {string} name
   * @param {{ value?: string | Uint8Array, onError?: (error: Error) => void }} [options]
   */
  candidate(name, options) {
    const { value = "", onError } = readOptions("candidate", options, arguments[2]);
    const campaign = toCampaign(name, value);
    return new Candidate(this.#claims, () => newClaim(name, campaign), onError);
  }

  /**
   * Calls `work` for each run that this client gets, as `withLock` does, until the client is closed or the signal
   * aborts. Call it in every replica: each planned time starts at most once. A run has succeeded if `work` resolves, and
   * failed if it rejects, which is logged. If it ends after `run.signal` has aborted, the run is lost, unless it has
   * called `run.markFinished()` and resolves.
   *
   * This rejects if the job is invalid or not allowed.
   * @param {string} name
   * @param {string} schedule the five fields of a CronJob, or a word such as "@daily" or "@every 5m"
   * @param {JobOptions} options
   * @param {(run: Run) => unknown} work
   */
  async runJob(name, schedule, options, work) {
    checkWork(work);
    options = readOptions("runJob", options, arguments[4]);
    if (newRun(name, schedule, options).finishWithinMs) finishAtTermination(this.#claims);
    const runOnce = (/** @type {Claim} */ claim) => this.#acquire(claim, options.signal).then(() => perform(this.#claims, claim, work));
    await runAll(this.#claims, () => newRun(name, schedule, options), runOnce, options.signal);
  }

  /**
   * For applications that have their own scheduler: calls `work` if this client gets a run within 2 s, and resolves to
   * whether it did. It rejects as `withLock` does.
   * @param {string} name
   * @param {string} schedule
   * @param {JobOptions} options
   * @param {(run: Run) => unknown} work
   */
  async runDue(name, schedule, options, work) {
    checkWork(work);
    options = readOptions("runDue", options, arguments[4]);
    const claim = newRun(name, schedule, options, DUE_WAIT_MS);
    if (claim.finishWithinMs) finishAtTermination(this.#claims);
    try {
      await this.#acquire(claim, options.signal);
    } catch (error) {
      if (claim.error?.reason === "JOB_NOT_DUE") return false;
      throw error;
    }
    return perform(this.#claims, claim, work);
  }

  /**
   * Returns a group, whose shards are spread evenly over all replicas that join it. This call does not join.
   * @param {string} name
   * @param {GroupOptions} [options]
   */
  group(name, options) {
    options = readOptions("group", options, arguments[2]);
    const { shards = 0, value = "", maxShards, finishWithinMs, settleAfterMs, returnWithinMs } = options;
    checkName(name);
    const times = {
      finishWithin: groupTime("finishWithinMs", finishWithinMs, 86_400_000),
      settleAfter: groupTime("settleAfterMs", settleAfterMs, 3_600_000),
      returnWithin: groupTime("returnWithinMs", returnWithinMs, 3_600_000),
    };
    return new Group({ name, shards, maxShards, ...times }, toBase64(value, REPLICA_BYTES_MAX), {
      claims: this.#claims,
      timeoutMs: this.#sidecar.timeoutMs,
      get: () => this.#call("GroupService/GetGroup", { name }),
      follow: (read, options) => this.#follow(`observe-group/${encodeURIComponent(name)}`, read, options),
    });
  }

  /**
   * Returns the leader of an election, or undefined if it has no candidate.
   * @param {string} name
   * @returns {Promise<Leader | undefined>}
   */
  async leader(name) {
    readOptions("leader", arguments[1], arguments[2]);
    name = toName("name", name);
    return toLeader((await this.#call("ElectionService/GetLeader", { name })).leader);
  }

  /**
   * Yields the leader of an election, or undefined if there is none: at once, and after each change. It ends and
   * continues like `watch`.
   * @param {string} name
   * @param {WatchOptions} [options]
   * @returns {AsyncGenerator<Leader | undefined, void>}
   */
  async *observe(name, options) {
    options = readOptions("observe", options, arguments[2]);
    checkName(name);
    yield* this.#follow(`observe/${encodeURIComponent(name)}`, leaders, options);
  }

  /**
   * Aborts the signals of all holds, ends waits, candidates, registrations, caches and watches, and waits at most one TTL
   * until all callbacks have ended and all holds are released. Inside a callback, it does not wait. Work that takes
   * longer keeps its hold until it ends, or the process does. Before all that, runs and shards get their
   * `finishWithinMs`, during which the client still works.
   * @param {{ force?: boolean }} [options] `force` frees all holds at once, so their work may overlap with the next holder's
   */
  async close(options) {
    const { force } = readOptions("close", options, arguments[1]);
    await (force ? this.#claims.forceClose() : this.#claims.close());
  }

  [Symbol.asyncDispose]() {
    return this.close();
  }

  /**
   * Follows a stream until the signal aborts or the client is closed.
   * @template T
   * @param {string} route
   * @param {(messages: AsyncIterable<any>) => AsyncIterable<T>} read
   * @param {import("./values.js").FollowOptions} options
   * @param {() => bigint} [position]
   * @returns {AsyncGenerator<T, void>}
   */
  async *#follow(route, read, { signal, onCurrent = () => {}, onRetry, isShared }, position) {
    if (signal?.aborted || this.#claims.closed) return;
    const path = `/v1/${route}?namespace=${encodeURIComponent(this.#namespace)}`;
    const ending = new AbortController();
    const end = () => ending.abort();
    signal?.addEventListener("abort", end);
    this.#watches.add(ending);
    try {
      const source = isShared ? (this.#sharedWatches ??= new SharedWatches(this.#sidecar)) : this.#sidecar;
      yield* follow(this.#sidecar, path, read, { signal: ending.signal, onCurrent, onRetry, log: this.#log, position, source });
    } finally {
      signal?.removeEventListener("abort", end);
      this.#watches.delete(ending);
    }
  }

  /**
   * @param {Claim} claim
   * @param {AbortSignal} [signal]
   */
  async #acquire(claim, signal) {
    await this.#decide(claim, signal);
    return new Hold(claim);
  }

  /**
   * @param {Claim} claim
   * @param {AbortSignal} [signal]
   */
  async #decide(claim, signal) {
    signal?.throwIfAborted();
    this.#claims.add(claim);
    const isWrite = claim.target === "key" || claim instanceof KeptKey;
    if (isWrite) for (const { writes } of enclosingBlocks()) writes.addKey(claim);
    const cancel = () => this.#claims.cancel(claim);
    signal?.addEventListener("abort", cancel);
    await claim.decided.fired;
    signal?.removeEventListener("abort", cancel);
    const mayHaveWritten = isWrite && claim.asked > 0;
    // Programs compare the error with the reason of their signal, so it cannot be a copy.
    if (signal?.aborted && mayHaveWritten) Reflect.set(Object(signal.reason), "maybeApplied", true);
    signal?.throwIfAborted();
    if (claim instanceof KeptKey ? claim.isConfirmed : claim.granted) return;
    throw mayHaveWritten && claim.error ? asMaybeApplied(claim.error) : claim.error;
  }

  /**
   * @param {string} method
   * @param {object} request
   * @param {{ writes?: boolean, deadline?: number }} [options]
   */
  #call(method, request, options) {
    // Work may save its progress until it has ended.
    if (this.#claims.closed && !this.#claims.working) throw closed();
    return this.#sidecar.call(method, { namespace: this.#namespace, ...request }, options);
  }
}

/** @param {string} message */
function warn(message) {
  process.emitWarning(message, "SynodWarning");
}

/** @param {Claim} claim one without a callback */
function plain(claim) {
  return Object.assign(claim, { isPlain: true });
}

/** @param {string} name */
function checkName(name) {
  const short = toName("name", name) !== "" && Buffer.byteLength(name) <= NAME_BYTES_MAX;
  check(short, `the name is "${name.slice(0, 80)}"; use a string of 1 to 256 characters`, "NAME_INVALID");
}

/**
 * @param {string} name
 * @param {object} request
 */
function newClaim(name, request, waitMs = Infinity) {
  checkName(name);
  checkWait(waitMs);
  return new Claim(name, request, waitMs);
}

/**
 * @param {string} name
 * @param {LockOptions} options
 */
function newLock(name, { waitMs, shared = false, permits }) {
  const allowed = permits === undefined || (Number.isInteger(permits) && permits >= 1 && permits <= 65536);
  check(allowed, `permits is ${permits}; allowed: 1 to 65536`);
  return newClaim(name, { lock: name, shared, permits }, waitMs);
}

/**
 * The sidecar decides the order. The names are sorted only to find the queue of the set in the client.
 * @param {readonly string[] | ReadonlySet<string>} names
 * @param {WaitOptions & { shared?: boolean }} options
 */
function newLockSet(names, { waitMs = Infinity, shared = false }) {
  const isList = Symbol.iterator in Object(names) && typeof names !== "string";
  if (!isList) throw invalid(`the names are ${show(names)}; use an array of names`);
  const unique = [...new Set(names)];
  unique.forEach(checkName);
  unique.sort();
  check(unique.length >= 1 && unique.length <= LOCKS_MAX, `the set of locks has ${unique.length} names; allowed: 1 to 16`);
  checkWait(waitMs);
  return new Claim(unique.join(), { locks: { names: unique }, shared }, waitMs);
}

/**
 * @param {string} name
 * @param {string | Uint8Array} value
 */
function toCampaign(name, value) {
  return { election: name, value: toBase64(value, CLAIM_BYTES_MAX) };
}

/**
 * @param {string} name
 * @param {string} schedule
 * @param {JobOptions} options
 * @param {number} [waitMs]
 */
function newRun(name, schedule, options, waitMs) {
  const { zone = "", catchUpMs, attempts = 1, timeLimitMs, retries = 0, finishWithinMs } = options;
  for (const [field, text] of Object.entries({ schedule, zone })) {
    checkType(field, text, "string");
    const short = Buffer.byteLength(text) <= SCHEDULE_BYTES_MAX;
    check(short, `${field} is "${text.slice(0, 80)}"; use a string of at most 1024 characters`);
  }
  check(Number.isInteger(attempts) && attempts >= 1 && attempts <= 100, `attempts is ${attempts}; allowed: 1 to 100`);
  check(Number.isInteger(retries) && retries >= 0 && retries <= 20, `retries is ${retries}; allowed: 0 to 20`);
  const canFinish = finishWithinMs === undefined || (finishWithinMs >= 0 && finishWithinMs <= 86_400_000);
  check(canFinish, `finishWithinMs is ${finishWithinMs}; allowed: 0 to 86400000`);
  const [catchUp, timeLimit] = Object.entries({ catchUpMs, timeLimitMs }).map(([field, ms]) => {
    const allowed = ms === undefined || (ms >= 0 && ms <= 1e12);
    check(allowed, `${field} is ${ms}; use a number of milliseconds, or leave it out for the default`);
    return ms === undefined ? undefined : duration(ms);
  });
  const job = { name, schedule, zone, catchUp, attempts, timeLimit, retries: retries || undefined };
  return Object.assign(newClaim(name, { job }, waitMs), { finishWithinMs: finishWithinMs ?? defaultFinishMs() });
}

/**
 * @param {{ claimant: { identity: string }, value: string, fencingToken: string }} [leader]
 * @returns {Leader | undefined}
 */
function toLeader(leader) {
  if (!leader) return undefined;
  const value = Buffer.from(leader.value, "base64");
  return { identity: leader.claimant.identity, value, token: BigInt(leader.fencingToken) };
}

/** @param {AsyncIterable<any>} messages */
async function* leaders(messages) {
  /** @type {any} */
  let leader;
  for await (const { state, events = [] } of messages) {
    const previous = leader;
    if (state) leader = state.leader;
    for (const { elected, proclaimed, left } of events) {
      leader = left && left.fencingToken === leader?.fencingToken ? undefined : (elected ?? proclaimed ?? leader);
    }
    if (state || leader !== previous) yield toLeader(leader);
  }
}
