// Updates by a function: the loop that `update` and `transact` share, and what the function of `transact` gets.
import { setTimeout as sleep } from "node:timers/promises";
import { isUnder, toData, toName } from "./data.js";
import { check, invalid, isTemporary, RevisionCompacted, SynodError } from "./errors.js";
import { readOptions } from "./options.js";
import { toValue } from "./transaction.js";
import { Turn } from "./turns.js";

/** @import { Connection, Operation, Value } from "./values.js" */

/** The range of the longest pause between two attempts. */
const PAUSE_MS_MIN = 10;
const PAUSE_MS_MAX = 250;
/** How often the writes of one attempt are sent, if compaction keeps overtaking them. */
const COMMITS_MAX = 8;

/** The certain reason for which an attempt has stored nothing. Only this starts the next one, and no error of the program. */
export class Conflict {
  /** @param {SynodError} error */
  constructor(error) {
    this.error = error;
  }
}

/** Ends an attempt whose reads may be too old. The next one begins at once. A call has at most two of these. */
export const OUTDATED = new Conflict(new SynodError("The reads of the attempt are outdated.", "REVISION_MISMATCH"));

/**
 * The attempts of one call of `update` or `transact`. The first one reads without a quorum, because its write checks the reads
 * anyway. If it writes nothing, a linearizable check takes the place of the write. After a conflict or a failed check, the
 * reads are linearizable.
 */
export class Attempts {
  #client;
  /**
   * Those for the turn of the next attempt.
   * @type {string[]}
   */
  #keys = [];
  #asksQuorum = false;
  /**
   * For the request after a wait.
   * @type {number | undefined}
   */
  #deadline;
  turn;

  /**
   * @param {Connection} client
   * @param {import("./turns.js").Line} line
   */
  constructor(client, line) {
    this.#client = client;
    this.turn = new Turn(line);
  }

  /**
   * Repeats an attempt until it has no conflict, or the timeout has passed.
   * @template T
   * @param {string[]} keys those that are known at the start
   * @param {() => Promise<T | Conflict>} attempt
   * @returns {Promise<T>}
   */
  async repeat(keys, attempt) {
    this.#keys = keys;
    let isProgress = true;
    try {
      for (let pauseMs = PAUSE_MS_MIN; ; ) {
        this.#deadline = (await this.turn.take(this.#keys)) ?? this.#deadline;
        const result = await attempt();
        if (!(result instanceof Conflict)) return result;
        if (result === OUTDATED) continue;
        if (performance.now() >= this.turn.deadline) throw result.error;
        this.#asksQuorum = true;
        this.turn.leaveIfOld();
        await sleep(Math.random() * pauseMs);
        pauseMs = Math.min(2 * pauseMs, PAUSE_MS_MAX);
      }
    } catch (error) {
      isProgress = !(error instanceof SynodError); // a function that refuses its update is no outage
      throw error;
    } finally {
      this.turn.end(isProgress);
    }
  }

  /**
   * Call this before a write, with what the attempt has read. It resolves to false if the attempt had to wait for its turn,
   * because the updates ahead have probably changed that.
   * @param {string[]} keys
   */
  async claim(keys) {
    this.#keys = keys;
    if (this.turn.hasAsked) return true;
    this.#deadline = await this.turn.take(keys);
    return this.#deadline === undefined;
  }

  /**
   * @param {string} method
   * @param {object} request
   * @param {string} [revision] that of the first read of the attempt, unless this is that read
   */
  read(method, request, revision) {
    return this.#call(method, { ...request, read: this.#asksQuorum && !revision ? {} : { atLeastRevision: revision ?? "0" } });
  }

  /**
   * Resolves to whether the reads were linearizable. If the sidecar refuses the check, the next attempt needs none.
   * @param {object[]} compares
   * @returns {Promise<boolean>}
   */
  async confirm(compares) {
    if (this.#asksQuorum || !compares.length) return true;
    this.#asksQuorum = true;
    try {
      return (await this.#call("CheckValues", { compares })).succeeded;
    } catch (error) {
      if (isOutage(error)) throw error;
      return false;
    }
  }

  /**
   * Resolves to whether the writes were stored. A commit cannot compare a prefix with a compacted revision, but a check
   * can.
   * @param {object[]} compares
   * @param {(compares: object[]) => Promise<{ succeeded: boolean }>} send
   */
  async commit(compares, send) {
    for (let commits = 1; !(await this.turn.during(send(compares))).succeeded; commits++) {
      if (commits === COMMITS_MAX || !compares.some((each) => "prefixUnchangedSince" in each)) return false;
      const { succeeded, revision } = await this.#call("CheckValues", { compares });
      if (!succeeded) return false;
      const since = { prefixUnchangedSince: revision };
      compares = compares.map((each) => ("prefixUnchangedSince" in each ? { ...each, ...since } : each));
    }
    return true;
  }

  /**
   * @param {string} method
   * @param {object} request
   */
  #call(method, request) {
    const deadline = this.#deadline;
    this.#deadline = undefined;
    return this.turn.during(this.#client.call(`ValueService/${method}`, request, { deadline }));
  }
}

/** @param {unknown} error */
function isOutage(error) {
  return error instanceof SynodError && isTemporary(error);
}

/**
 * What the function of `transact` gets. All its reads have one revision, and its writes are stored when it has ended.
 * @typedef {object} Tx
 * @property {(key: string) => Promise<Buffer | undefined>} get resolves to the bytes of a key, or to undefined if it does
 *   not exist. It sees the earlier writes of the function
 * @property {(prefix: string) => Promise<Map<string, Buffer>>} list resolves to the bytes of all keys with a prefix, as
 *   `get` would. A key that appears there is a conflict too
 * @property {(key: string, value: string | Uint8Array) => void} put
 * @property {(key: string) => void} delete
 */

/** One call of the function of `transact`, with its reads and writes. */
export class Attempt {
  #attempts;
  /**
   * The revision of the first read.
   * @type {Promise<string> | undefined}
   */
  #revision;
  /** @type {Map<string, Promise<Value | undefined>>} */
  #reads = new Map();
  /** @type {Map<string, Buffer | undefined>} */
  #writes = new Map();
  #unfinished = 0;
  /** @type {Set<Promise<unknown>>} */
  #unawaited = new Set();
  #hasEnded = false;
  /**
   * The first error of a call, which counts even if the function ignores it.
   * @type {unknown}
   */
  #failure;
  /**
   * That nothing has changed since it was read.
   * @type {({ key: string, modRevision: string } | { key: string, prefixUnchangedSince: string })[]}
   */
  compares = [];

  /** @param {Attempts} attempts */
  constructor(attempts) {
    this.#attempts = attempts;
  }

  /** The keys for its turn. */
  get keys() {
    return this.compares.map((compare) => ("modRevision" in compare ? compare.key : `${compare.key}*`));
  }

  /** @returns {Operation[]} */
  get operations() {
    return [...this.#writes].map(([key, value]) => (value ? { put: key, value } : { delete: key }));
  }

  /**
   * @template T
   * @param {import("./scope.js").Scope} scope
   * @param {(tx: Tx) => T | Promise<T>} work
   * @returns {Promise<T | Conflict>}
   */
  async run(scope, work) {
    try {
      const result = await scope.run(() => work(this.#newTx()));
      this.checkCalls();
      check(!this.#unfinished, "The function of transact has ended before one of its reads. Await each tx.get.");
      check(!this.#unawaited.size, "The function of transact has never awaited one of its reads. Await each tx.get.");
      const task = scope.unfinishedTask();
      check(!task, `The function of transact has ended while one of its tasks still waits ${task}. Await all its work.`);
      this.#hasEnded = true;
      return result;
    } catch (error) {
      this.#hasEnded = true;
      if (this.#failure instanceof RevisionCompacted) return new Conflict(this.#failure);
      if (isOutage(this.#failure) || (await this.#attempts.confirm(this.compares))) throw error;
      return OUTDATED;
    }
  }

  /** Throws the first error of a call of `tx`. A call that came too late counts until the writes are sent. */
  checkCalls() {
    if (this.#failure) throw this.#failure;
  }

  /** @returns {Tx} */
  #newTx() {
    return {
      get: (key, surplus = undefined) => this.#watched(this.#get(key, surplus)),
      list: (prefix, surplus = undefined) => this.#watched(this.#list(prefix, surplus)),
      put: (key, value, surplus = undefined) => this.#call("tx.put", key, surplus, () => this.#writes.set(key, toData(value))),
      delete: (key, surplus = undefined) => this.#call("tx.delete", key, surplus, () => this.#writes.set(key, undefined)),
    };
  }

  /**
   * Records whether the function asks for the result of a read.
   * @template T
   * @param {Promise<T>} read
   * @returns {Promise<T>}
   */
  #watched(read) {
    read.catch(() => {}); // `run` reports the error, so a forgotten await must not end the process
    this.#unawaited.add(read);
    return Object.assign(read, {
      constructor: undefined, // with the constructor Promise, `await` would not call `then`
      then: (/** @type {any[]} */ ...handlers) => {
        this.#unawaited.delete(read);
        return Promise.prototype.then.call(read, ...handlers);
      },
      [Symbol.toPrimitive]: () => this.#refuseUnawaited(),
    });
  }

  /** As a number or a string, the promise of a read would be stored as "NaN" or "[object Promise]". */
  #refuseUnawaited() {
    const error = invalid("The result of tx.get was used as a value, but it is a promise. Await each tx.get.");
    this.#failure ??= error;
    throw error;
  }

  /**
   * @param {string} name
   * @param {string} key
   * @param {unknown} surplus
   * @param {() => void} [action]
   */
  #call(name, key, surplus, action) {
    try {
      check(!this.#hasEnded, `${name} was called after the function of transact had ended. Await all its work.`);
      readOptions(name, undefined, surplus);
      toName("key", key);
      action?.();
    } catch (error) {
      this.#failure ??= error;
      throw error;
    }
  }

  /**
   * @param {string} key
   * @param {unknown} surplus
   */
  async #get(key, surplus) {
    this.#call("tx.get", key, surplus);
    if (!this.#writes.has(key) && !this.#reads.has(key)) this.#reads.set(key, this.#fetch(key));
    const data = this.#writes.has(key) ? this.#writes.get(key) : (await this.#finish(this.#reads.get(key)))?.data;
    return data && Buffer.from(data);
  }

  /**
   * @param {string} prefix
   * @param {unknown} surplus
   */
  async #list(prefix, surplus) {
    this.#call("tx.list", prefix, surplus);
    const written = [...this.#writes].filter(([key]) => isUnder(prefix, key));
    const { values, revision } = await this.#finish(this.#inOrder((atRevision) => this.#fetchAll(prefix, atRevision)));
    this.compares.push({ key: prefix, prefixUnchangedSince: revision });
    for (const [key, data] of written) {
      if (data) values.set(key, Buffer.from(data));
      else values.delete(key);
    }
    return written.length ? new Map([...values].sort(([a], [b]) => (a < b ? -1 : 1))) : values;
  }

  /**
   * @template T
   * @param {T} read
   */
  async #finish(read) {
    this.#unfinished++;
    try {
      return await read;
    } catch (error) {
      this.#failure ??= error;
      throw error;
    } finally {
      this.#unfinished--;
    }
  }

  /**
   * All later reads wait for the first one, and get its revision.
   * @template {{ revision: string }} T
   * @param {(atRevision?: string) => Promise<T>} read
   */
  #inOrder(read) {
    const response = this.#revision?.then(read) ?? read();
    if (!this.#revision) (this.#revision = response.then(({ revision }) => revision)).catch(() => {}); // each read reports it
    return response;
  }

  /** @param {string} key */
  async #fetch(key) {
    const { found, value } = await this.#inOrder((atRevision) => this.#attempts.read("GetValue", { key, atRevision }, atRevision));
    this.compares.push({ key, modRevision: found ? value.modRevision : "0" });
    return found ? toValue(value) : undefined;
  }

  /**
   * @param {string} prefix
   * @param {string} [atRevision]
   */
  async #fetchAll(prefix, atRevision) {
    /** @type {Map<string, Buffer>} */
    const values = new Map();
    for (let pageToken = "", revision = atRevision; ; ) {
      const page = await this.#attempts.read("ListValues", { range: { prefix }, atRevision, pageToken }, revision);
      for (const stored of page.values) values.set(stored.key, toValue(stored).data);
      if (!page.nextPageToken) return { values, revision: /** @type {string} */ (page.revision) };
      [pageToken, revision] = [page.nextPageToken, page.revision];
    }
  }
}
