// Updates by a function: the loop that `update` and `transact` share, and what the function of `transact` gets.
import { setTimeout as sleep } from "node:timers/promises";
import { toData, toName } from "./data.js";
import { check, invalid, RevisionCompacted, SynodError } from "./errors.js";
import { readOptions } from "./options.js";
import { toValue } from "./transaction.js";
import { Turn } from "./turns.js";

/** @import { Condition, Operation, Value } from "./values.js" */

/** The range of the longest pause between two attempts. */
const PAUSE_MS_MIN = 10;
const PAUSE_MS_MAX = 250;

/** The certain reason for which an attempt has stored nothing. Only this starts the next one, and no error of the program. */
export class Conflict {
  /** @param {SynodError} error */
  constructor(error) {
    this.error = error;
  }
}

/**
 * Repeats an attempt until it has no conflict, or the timeout has passed.
 * @template T
 * @param {import("./turns.js").Line} line
 * @param {string[]} keys those that are known at the start
 * @param {(deadline: number | undefined, claim: (keys: string[]) => Promise<number | undefined>, turn: Turn) => Promise<T | Conflict>} attempt
 *   gets the deadline of its first read. Before it writes, it claims the keys that it has found, and gets the deadline of the write
 * @returns {Promise<T>}
 */
export async function repeat(line, keys, attempt) {
  const turn = new Turn(line);
  let isProgress = true;
  try {
    for (let pauseMs = PAUSE_MS_MIN; ; ) {
      let hasReadInTurn = true;
      const claim = async (/** @type {string[]} */ found) => {
        hasReadInTurn = turn.covers(found);
        return hasReadInTurn ? undefined : turn.take(found);
      };
      const result = await attempt(await turn.take(keys), claim, turn);
      if (!(result instanceof Conflict)) return result;
      if (performance.now() >= turn.deadline) throw result.error;
      if (!hasReadInTurn) continue; // the conflict may have been with this client, which the turn now prevents
      turn.leaveIfOld();
      await sleep(Math.random() * pauseMs);
      pauseMs = Math.min(2 * pauseMs, PAUSE_MS_MAX);
    }
  } catch (error) {
    isProgress = !(error instanceof SynodError); // a function that refuses its update is no outage
    throw error;
  } finally {
    turn.end(isProgress);
  }
}

/**
 * What the function of `transact` gets. All its reads have one revision, and its writes are stored when it has ended.
 * @typedef {object} Tx
 * @property {(key: string) => Promise<Buffer | undefined>} get resolves to the bytes of a key, or to undefined if it does
 *   not exist. It sees the earlier writes of the function
 * @property {(key: string, value: string | Uint8Array) => void} put
 * @property {(key: string) => void} delete
 */

/** One call of the function of `transact`, with its reads and writes. */
export class Attempt {
  #read;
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
   * That no key has changed since it was read.
   * @type {Condition[]}
   */
  conditions = [];

  /** @param {(key: string, atRevision?: string) => Promise<any>} read */
  constructor(read) {
    this.#read = read;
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
      return result;
    } catch (error) {
      if (this.#failure instanceof RevisionCompacted) return new Conflict(this.#failure);
      throw error;
    } finally {
      this.#hasEnded = true;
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
      put: (key, value, surplus = undefined) => this.#call("tx.put", key, surplus, () => this.#writes.set(key, toData(value))),
      delete: (key, surplus = undefined) => this.#call("tx.delete", key, surplus, () => this.#writes.set(key, undefined)),
    };
  }

  /**
   * Records whether the function asks for the result of a read.
   * @param {Promise<Buffer | undefined>} read
   * @returns {Promise<Buffer | undefined>}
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
    this.#unfinished++;
    try {
      if (!this.#writes.has(key) && !this.#reads.has(key)) this.#reads.set(key, this.#fetch(key));
      const data = this.#writes.has(key) ? this.#writes.get(key) : (await this.#reads.get(key))?.data;
      return data && Buffer.from(data);
    } catch (error) {
      this.#failure ??= error;
      throw error;
    } finally {
      this.#unfinished--;
    }
  }

  /** @param {string} key */
  async #fetch(key) {
    // The sidecar would read revision 0 as the newest. At that revision, no key existed.
    const response = this.#revision?.then((revision) => (revision === "0" ? {} : this.#read(key, revision))) ?? this.#read(key);
    if (!this.#revision) (this.#revision = response.then(({ revision }) => revision)).catch(() => {}); // each read reports it
    const { found, value } = await response;
    const stored = found ? toValue(value) : undefined;
    this.conditions.push({ key, revision: stored?.revision ?? 0n });
    return stored;
  }
}
