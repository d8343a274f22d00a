import { isGeneratorFunction } from "node:util/types";
import { enclosingBlocks } from "./block.js";
import { Cache } from "./cache.js";
import { toBase64, toData, toName, toNumber } from "./data.js";
import { check, checkType, RevisionCompacted, SynodError } from "./errors.js";
import { Fencing } from "./fences.js";
import { readOptions } from "./options.js";
import { Scope } from "./scope.js";
import { toCompare, toEntry, toOperation, toRange, toResult, toValue } from "./transaction.js";
import { Attempt, Attempts, Conflict, OUTDATED } from "./updates.js";
import { itemsIn, readBatches, views } from "./watch.js";

/** @import { Candidate } from "./candidate.js" */
/** @import { WatchOptions } from "./client.js" */
/** @import { Grant, Hold, LockSet, PortableFence } from "./hold.js" */
/** @import { Tx } from "./updates.js" */

const PAGE_KEYS = 1000;

/** @typedef {{ data: Buffer, revision: bigint }} Value */
/**
 * A key with its bytes, which were written at `revision`. `version` counts the puts since `createRevision`.
 * @typedef {Value & { key: string, createRevision: bigint, version: bigint, bound: boolean }} Entry
 */
/**
 * Entries, sorted by key, as they were at one revision.
 * @typedef {{ entries: Entry[], revision: bigint }} Listing
 */
/**
 * A put, or a deletion if it has no entry. All changes of a transaction have the same revision.
 * @typedef {{ key: string, revision: bigint, entry: Entry | undefined }} Change
 */
/**
 * All changes of one revision under a prefix.
 * @typedef {{ revision: bigint, changes: Change[] }} Batch
 */
/**
 * A fencing token with the name of its lock or election, for example from another process.
 * @typedef {{ name: string, token: bigint, kind?: "lock" | "election" }} Fence
 */
/**
 * A candidate stands for the leadership that it has when the call begins. On a standby, the code of the error is NOT_LEADER.
 * @typedef {Hold | LockSet | Candidate | Fence | PortableFence | (Hold | LockSet | Candidate | Fence | PortableFence)[]} Fences
 */
/**
 * The options O of the type Known, in which no fence, revision or condition is written that may be undefined.
 * @template O, Known
 * @typedef {Known & {
 *   [K in keyof O]: K extends "signal" | "size" | "then" | "otherwise" ? unknown : K extends keyof Known ? NonNullable<Known[K]> : never
 * }} Filled
 */
/** @typedef {{ whileHeld?: Fences }} FenceOptions */
/**
 * @typedef {object} ReadOptions
 * @property {bigint} [atRevision] an earlier revision; if its history is gone, the error is a RevisionCompacted
 */
/** @typedef {ReadOptions & { size?: number }} PageOptions */
/**
 * @typedef {object} ChangeOptions
 * @property {bigint} [fromRevision] after `list`, pass its revision + 1n; by default, the changes begin when the loop does
 * @property {AbortSignal} [signal] ends the loop
 */
/** @typedef {(data: Buffer | undefined) => string | Uint8Array | Promise<string | Uint8Array>} Update */
/**
 * @typedef {object} Conditions
 * @property {bigint} [ifRevision] the revision that the key must have, 0n if it must not exist
 * @property {Fences} [whileHeld] the cluster checks each token, or the error is a LockLost
 */
/**
 * A condition of a transaction. `is` says how the stored side must compare, by default "==". A key that does not exist
 * has no value, and 0n as its revisions and version.
 * @typedef {{ key: string, exists: boolean } | { key: string, is?: "==" | "!=" | "<" | ">" } & (
 *   { revision: bigint } | { createRevision: bigint } | { version: bigint } | { value: string | Uint8Array }
 * )} Condition
 */
/**
 * An operation of a transaction, which sees the changes of those before it. With `boundTo`, the key is deleted when the
 * session of that hold ends. All reads of a transaction return about 1 MiB together.
 * @typedef {{ put: string, value: string | Uint8Array, boundTo?: Grant } | { delete: string } | { deletePrefix: string }
 *   | { get: string } | { list: string, limit?: number }} Operation
 */
/**
 * @typedef {object} Transaction
 * @property {Condition[]} [when]
 * @property {Operation[]} [then] runs if all conditions are true
 * @property {Operation[]} [otherwise] runs if one is false
 * @property {Fences} [whileHeld] if a token is stale, nothing runs, and the error is a LockLost
 */
/**
 * The result of one operation. It has `count` deleted or found keys. `more` says that `entries` lacks some.
 * @typedef {{ entries: Entry[], count: number, more: boolean }} Result
 */
/** @typedef {{ succeeded: boolean, results: Result[], revision: bigint }} CommitResult */

/** @typedef {WatchOptions & { isShared?: boolean, onRetry?: (error: SynodError) => void }} FollowOptions */
/**
 * What the client offers to its calls for values. Programs do not use it.
 * @typedef {object} Connection
 * @property {number} timeoutMs
 * @property {(message: string) => void} log
 * @property {() => string} namespace
 * @property {() => boolean} isClosed
 * @property {() => Promise<void>} started resolves when the agent of the pod has connected
 * @property {() => SynodError} timedOut
 * @property {import("./sidecar.js").Sidecar["beforeWrites"]} beforeWrites
 * @property {(method: string, request: object, options?: { writes?: boolean, deadline?: number }) => Promise<any>} call
 * @property {<T>(
 *   route: string, read: (messages: AsyncIterable<any>) => AsyncIterable<T>, options: FollowOptions, position?: () => bigint,
 * ) => AsyncGenerator<T, void>} follow
 */

/** The calls of a client for values. */
export class Values {
  #client;
  /** @type {import("./turns.js").Line} */
  #line;

  /**
   * Only the client calls this.
   * @param {Connection} client
   */
  constructor(client) {
    this.#client = client;
    this.#line = { queues: new Map(), waiting: 0, timeoutMs: client.timeoutMs, progressMs: 0 };
  }

  /**
   * Returns the value of a key, or undefined if the key does not exist.
   * @template O
   * @param {string} key
   * @param {Filled<O, ReadOptions>} [options]
   * @returns {Promise<Value | undefined>}
   */
  async get(key, options) {
    const { atRevision = 0n } = readOptions("get", options, arguments[2]);
    const request = { key: toName("key", key), atRevision: toNumber("atRevision", atRevision) };
    const { found, value } = await this.#client.call("ValueService/GetValue", request);
    return found ? toValue(value) : undefined;
  }

  /**
   * Returns all keys with a prefix, sorted, at one revision.
   * @param {string} [prefix]
   */
  async keys(prefix = "") {
    readOptions("keys", arguments[1], arguments[2]);
    const { entries } = await this.#list({ ...listRequest(prefix, PAGE_KEYS, 0n), keysOnly: true });
    return entries.map(({ key }) => key);
  }

  /**
   * Returns all keys with a prefix and their values, at one revision: by default the newest.
   * @template O
   * @param {string} [prefix]
   * @param {Filled<O, ReadOptions>} [options]
   * @returns {Promise<Listing>}
   */
  async list(prefix = "", options) {
    const { atRevision = 0n } = readOptions("list", options, arguments[2]);
    return this.#list(listRequest(prefix, 0, atRevision));
  }

  /**
   * Like `list`, in pages of at most `size` keys and about 1 MiB, which are read one by one. It throws a
   * RevisionCompacted if the history of their revision is gone before the last page.
   * @template O
   * @param {string} [prefix]
   * @param {Filled<O, PageOptions>} [options]
   * @returns {AsyncGenerator<Listing, void>}
   */
  async *pages(prefix = "", options) {
    const { size = 0, atRevision = 0n } = readOptions("pages", options, arguments[2]);
    yield* this.#pages(listRequest(prefix, size, atRevision));
  }

  /**
   * Stores a value and returns its revision. If `ifRevision` differs, the code of the error is REVISION_MISMATCH.
   * @template O
   * @param {string} key
   * @param {string | Uint8Array} value
   * @param {Filled<O, Conditions>} [conditions]
   * @returns {Promise<bigint>}
   */
  async put(key, value, conditions) {
    const { ifRevision, whileHeld } = readOptions("put", conditions, arguments[3]);
    const request = { ...keyRequest(key, ifRevision), value: toBase64(value) };
    return BigInt((await this.#write("PutValue", request, this.#fencing(whileHeld))).revision);
  }

  /**
   * Stores the result of `change` for the bytes of a key, or for undefined if it does not exist, and returns it. If
   * somebody changes the key meanwhile, it starts again after a pause, so `change` may be called several times. After
   * the timeout, the code of the error is REVISION_MISMATCH. At most one result is stored, and after an error none,
   * unless the error has `maybeApplied`. The updates of one key in this client take turns.
   * @template O
   * @param {string} key
   * @param {Update} change
   * @param {Filled<O, FenceOptions>} [conditions]
   * @returns {Promise<Value>}
   */
  async update(key, change, conditions) {
    toName("key", key);
    checkType("change", change, "function");
    Scope.checkOutside("update", this);
    const fencing = this.#fencing(readOptions("update", conditions, arguments[3]).whileHeld);
    await this.#client.started();
    const attempts = new Attempts(this.#client, this.#line);
    return attempts.repeat([key], async () => {
      const { found, value } = await attempts.read("GetValue", { key });
      const modRevision = found ? value.modRevision : "0";
      let data;
      try {
        data = toData(await new Scope(this).run(() => change(found ? toValue(value).data : undefined)));
      } catch (error) {
        if (await attempts.confirm([{ key, modRevision }])) throw error;
        return OUTDATED;
      }
      try {
        const request = { key, ifModRevision: modRevision, value: data.toString("base64") };
        return { data, revision: BigInt((await attempts.turn.during(this.#write("PutValue", request, fencing))).revision) };
      } catch (error) {
        if (error instanceof SynodError && error.reason === "REVISION_MISMATCH" && !error.maybeApplied) return new Conflict(error);
        throw error;
      }
    });
  }

  /**
   * Like `update`, for up to 128 keys: `work` reads and writes through `tx`, and its writes are stored together if nothing
   * that it has read or listed was changed meanwhile. Otherwise it is called again. This resolves to its result. `work` must
   * await all its tasks, and cannot call `update` or `transact` of this client.
   * @template T, O
   * @param {(tx: Tx) => T | Promise<T>} work
   * @param {Filled<O, FenceOptions>} [conditions]
   * @returns {Promise<T>}
   */
  async transact(work, conditions) {
    checkType("the work", work, "function");
    check(!isGeneratorFunction(work), "the work is a generator, which would never run; use an async function");
    Scope.checkOutside("transact", this);
    const fencing = this.#fencing(readOptions("transact", conditions, arguments[2]).whileHeld);
    await this.#client.started();
    const attempts = new Attempts(this.#client, this.#line);
    return attempts.repeat([], async () => {
      const attempt = new Attempt(attempts);
      const result = await attempt.run(new Scope(this, { tracksTasks: true }), work);
      if (result instanceof Conflict) return result;
      const { compares, operations } = attempt;
      if (!operations.length && !fencing.forRequest().length) return (await attempts.confirm(compares)) ? result : OUTDATED;
      const success = operations.map(toOperation);
      const isInTurn = await attempts.claim(attempt.keys);
      attempt.checkCalls();
      if (!isInTurn) return OUTDATED;
      const succeeded = await attempts.commit(compares, (now) =>
        this.#write("Commit", { compares: now, success }, fencing));
      const message = "Others always changed the keys of the transaction first, so it has stored nothing. Try again, or raise timeoutMs.";
      return succeeded ? result : new Conflict(new SynodError(message, "REVISION_MISMATCH"));
    });
  }

  /**
   * Deletes a key, and returns whether it existed.
   * @template O
   * @param {string} key
   * @param {Filled<O, Conditions>} [conditions]
   * @returns {Promise<boolean>}
   */
  async delete(key, conditions) {
    const { ifRevision, whileHeld } = readOptions("delete", conditions, arguments[2]);
    const request = keyRequest(key, ifRevision);
    return (await this.#write("DeleteValue", request, this.#fencing(whileHeld))).deleted;
  }

  /**
   * Deletes all keys with a prefix at one revision, and returns their number.
   * @template O
   * @param {string} prefix
   * @param {Filled<O, FenceOptions>} [conditions]
   * @returns {Promise<number>}
   */
  async deletePrefix(prefix, conditions) {
    const { whileHeld } = readOptions("deletePrefix", conditions, arguments[2]);
    return (await this.#write("DeleteRange", toRange("prefix", prefix), this.#fencing(whileHeld))).deleted;
  }

  /**
   * Runs a transaction at one revision. Each of its lists has at most 128 items.
   * @template O
   * @param {Filled<O, Transaction>} transaction
   * @returns {Promise<CommitResult>}
   */
  async commit(transaction) {
    checkType("the transaction", transaction, "object");
    const { when = [], then = [], otherwise = [], whileHeld } = readOptions("commit", transaction, arguments[1]);
    // Unlike map, Array.from does not skip the holes of an array.
    const [success, failure] = [then, otherwise].map((operations) => Array.from(operations, toOperation));
    const request = { compares: Array.from(when, toCompare), success, failure };
    const { succeeded, results, revision } = await this.#write("Commit", request, this.#fencing(whileHeld));
    return { succeeded, results: results.map(toResult), revision: BigInt(revision) };
  }

  /**
   * Yields all values under a prefix: at once, and after each change, until the signal aborts or the client is closed.
   * It outlasts any outage, and then continues with the current values, so it may skip states in between.
   * @param {string} [prefix]
   * @param {WatchOptions} [options]
   * @returns {AsyncGenerator<Map<string, Value>, void>}
   */
  async *watch(prefix = "", options) {
    yield* this.#client.follow(routeOf("watch", prefix), views, readOptions("watch", options, arguments[2]));
  }

  /**
   * Reads all values under a prefix, and keeps them current in the background until the cache or the client is closed.
   * @param {string} [prefix]
   * @param {{ onChange?: import("./cache.js").Listener, initial?: import("./cache.js").Initial }} [options] `onChange` gets the
   *   first view, and then the newest one after each change; its errors are logged. With `initial`, this resolves at once, also
   *   while the cluster is down. The cache is not current, and has these values with the revision 0n, until those of the
   *   cluster replace them all. Errors of the cluster are then logged
   */
  async cache(prefix = "", options) {
    const { onChange, initial } = readOptions("cache", options, arguments[2]);
    return Cache.open(this.#client, toName("prefix", prefix), onChange, initial);
  }

  /**
   * Yields the changes under a prefix once and in order, in one batch for each revision, also after an outage, until the
   * signal aborts or the client is closed. It throws a RevisionCompacted if the cluster no longer has the next changes.
   * If it has not reached the revision before `fromRevision`, the code of the error is REVISION_FUTURE. Without
   * `fromRevision`, this call asks the cluster at once where to begin. Later writes of this client wait for the answer.
   * @template O
   * @param {string} [prefix]
   * @param {Filled<O, ChangeOptions>} [options]
   * @returns {AsyncGenerator<Batch, void>}
   */
  batches(prefix = "", options) {
    return itemsIn(this.#batches("batches", prefix, options, arguments[2]), (batch) => [batch]);
  }

  /**
   * Like `batches`, but it yields each change by itself, and so does not show where a transaction ends.
   * @template O
   * @param {string} [prefix]
   * @param {Filled<O, ChangeOptions>} [options]
   * @returns {AsyncGenerator<Change, void>}
   */
  changes(prefix = "", options) {
    return itemsIn(this.#batches("changes", prefix, options, arguments[2]), (batch) => batch.changes);
  }

  /**
   * Finds the beginning now, and not when the loop begins, which would miss the writes until then.
   * @param {"batches" | "changes"} call
   * @param {string} prefix
   * @param {ChangeOptions | undefined} options
   * @param {unknown} surplus
   */
  async #batches(call, prefix, options, surplus) {
    const { fromRevision = 0n, signal } = readOptions(call, options, surplus);
    const position = { next: BigInt(toNumber("fromRevision", fromRevision)), clusterId: "" };
    const read = (/** @type {AsyncIterable<any>} */ messages) => readBatches(messages, position);
    const stream = (/** @type {FollowOptions["onRetry"]} */ onRetry = undefined) =>
      this.#client.follow(routeOf("changes", prefix), read, { signal, onRetry }, () => position.next);
    if (!position.next) {
      await this.#client.beforeWrites(async (onRetry) => {
        const probe = stream(onRetry);
        await probe.next();
        await probe.return(); // there may never be a loop
      });
    }
    return stream();
  }

  /** @param {Fences} [whileHeld] */
  #fencing(whileHeld) {
    return new Fencing(this.#client.namespace(), whileHeld);
  }

  /**
   * @param {string} method
   * @param {object} request
   * @param {Fencing} fencing
   */
  #write(method, request, fencing) {
    const fences = fencing.forRequest();
    const write = this.#client.call(`ValueService/${method}`, { ...request, fences }, { writes: true });
    for (const { writes } of [...enclosingBlocks(), ...fencing.claims]) writes.add(write);
    return write;
  }

  /**
   * @param {{ atRevision: string, keysOnly?: boolean }} request
   * @returns {Promise<Listing>}
   */
  async #list(request) {
    const deadline = performance.now() + this.#client.timeoutMs;
    for (;;) {
      const pages = [];
      try {
        for await (const page of this.#pages(request, deadline)) pages.push(page);
        return { entries: pages.flatMap(({ entries }) => entries), revision: pages[0].revision };
      } catch (error) {
        if (!(error instanceof RevisionCompacted) || request.atRevision !== "0") throw error;
      }
    }
  }

  /**
   * @param {object} request
   * @param {number} [deadline]
   * @returns {AsyncGenerator<Listing, void>}
   */
  async *#pages(request, deadline) {
    let pageToken = "";
    do {
      const page = await this.#client.call("ValueService/ListValues", { ...request, pageToken }, { deadline });
      yield { entries: page.values.map(toEntry), revision: BigInt(page.revision) };
      pageToken = page.nextPageToken;
    } while (pageToken);
  }
}

/**
 * @param {string} prefix
 * @param {number} size
 * @param {bigint} atRevision
 */
function listRequest(prefix, size, atRevision) {
  const pageSize = toNumber("size", size, BigInt(PAGE_KEYS));
  return { ...toRange("prefix", prefix), pageSize, atRevision: toNumber("atRevision", atRevision) };
}

/**
 * @param {string} key
 * @param {bigint} [ifRevision]
 */
function keyRequest(key, ifRevision) {
  return { key: toName("key", key), ifModRevision: ifRevision === undefined ? undefined : toNumber("ifRevision", ifRevision) };
}

/**
 * @param {string} stream
 * @param {string} prefix
 */
function routeOf(stream, prefix) {
  return `${stream}/${encodeURIComponent(toName("prefix", prefix))}`;
}
