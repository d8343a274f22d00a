import { setTimeout as sleep } from "node:timers/promises";
import { check, RevisionCompacted, SynodError } from "./errors.js";
import { toChange, toCompare, toData, toEntry, toFields, toNumber, toOperation, toRange, toResult } from "./transaction.js";

/** @import { WatchOptions } from "./client.js" */
/** @import { Grant, Hold, LockSet } from "./hold.js" */

const PAGE_KEYS = 1000;
/** The range of the longest pause between two attempts of an update. */
const PAUSE_MS_MIN = 10;
const PAUSE_MS_MAX = 250;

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
 * A fencing token with the name of its lock or election, for example from another process.
 * @typedef {{ name: string, token: bigint, kind?: "lock" | "election" }} Fence
 */
/** @typedef {Hold | LockSet | Fence | (Hold | LockSet | Fence)[]} Fences */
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

/** The calls of a client for values. */
export class Values {
  #client;

  /**
   * Only the client calls this.
   * @param {{
   *   timeoutMs: number,
   *   call: (method: string, request: object, options?: { writes?: boolean, deadline?: number }) => Promise<any>,
   *   follow: <T>(
   *     route: string, read: (messages: AsyncIterable<any>) => AsyncIterable<T>, options: WatchOptions, position?: () => bigint,
   *   ) => AsyncIterable<T>,
   * }} client
   */
  constructor(client) {
    this.#client = client;
  }

  /**
   * Returns the value of a key, or undefined if the key does not exist.
   * @param {string} key
   * @param {{ atRevision?: bigint }} [options] an earlier revision; if its history is gone, the error is a RevisionCompacted
   */
  async get(key, { atRevision = 0n } = {}) {
    const request = { key, atRevision: toNumber("atRevision", atRevision) };
    const { found, value } = await this.#client.call("ValueService/GetValue", request);
    return found ? toValue(value) : undefined;
  }

  /**
   * Returns all keys with a prefix, sorted, at one revision.
   * @param {string} [prefix]
   */
  async keys(prefix = "") {
    const { entries } = await this.#list({ ...listRequest(prefix ?? "", PAGE_KEYS, 0n), keysOnly: true });
    return entries.map(({ key }) => key);
  }

  /**
   * Returns all keys with a prefix and their values, at one revision: by default the newest.
   * @param {string} [prefix]
   * @param {{ atRevision?: bigint }} [options]
   */
  async list(prefix = "", { atRevision = 0n } = {}) {
    return this.#list(listRequest(prefix, 0, atRevision));
  }

  /**
   * Like `list`, in pages of at most `size` keys and about 1 MiB, which are read one by one. It throws a
   * RevisionCompacted if the history of their revision is gone before the last page.
   * @param {string} [prefix]
   * @param {{ size?: number, atRevision?: bigint }} [options]
   * @returns {AsyncGenerator<Listing, void>}
   */
  async *pages(prefix = "", { size = 0, atRevision = 0n } = {}) {
    yield* this.#pages(listRequest(prefix, size, atRevision));
  }

  /**
   * Stores a value and returns its revision. If `ifRevision` differs, the code of the error is REVISION_MISMATCH.
   * @param {string} key
   * @param {string | Uint8Array} value
   * @param {Conditions} [conditions]
   */
  async put(key, value, conditions = {}) {
    const request = { key, value: toData(value).toString("base64"), ...toFields(conditions) };
    return BigInt((await this.#write("PutValue", request)).revision);
  }

  /**
   * Stores the result of `change` for the bytes of a key, or for undefined if it does not exist, and returns it. If
   * somebody changes the key meanwhile, it starts again after a pause, so `change` may be called several times. After
   * the timeout, the code of the error is REVISION_MISMATCH. At most one result is stored, and after an error none,
   * unless the error has `maybeApplied`.
   * @param {string} key
   * @param {(data: Buffer | undefined) => string | Uint8Array | Promise<string | Uint8Array>} change
   * @param {{ whileHeld?: Fences }} [conditions]
   * @returns {Promise<Value>}
   */
  async update(key, change, { whileHeld } = {}) {
    check(typeof change === "function", `change has the type ${typeof change}; use a function`);
    const deadline = performance.now() + this.#client.timeoutMs;
    for (let pauseMs = PAUSE_MS_MIN; ; pauseMs = Math.min(2 * pauseMs, PAUSE_MS_MAX)) {
      const current = await this.get(key);
      const data = toData(await change(current?.data));
      try {
        return { data, revision: await this.put(key, data, { ifRevision: current?.revision ?? 0n, whileHeld }) };
      } catch (error) {
        const wasChanged = error instanceof SynodError && error.reason === "REVISION_MISMATCH" && !error.maybeApplied;
        if (!wasChanged || performance.now() >= deadline) throw error;
      }
      await sleep(Math.random() * pauseMs);
    }
  }

  /**
   * Deletes a key, and returns whether it existed.
   * @param {string} key
   * @param {Conditions} [conditions]
   * @returns {Promise<boolean>}
   */
  async delete(key, conditions = {}) {
    return (await this.#write("DeleteValue", { key, ...toFields(conditions) })).deleted;
  }

  /**
   * Deletes all keys with a prefix at one revision, and returns their number.
   * @param {string} prefix
   * @param {{ whileHeld?: Fences }} [conditions]
   * @returns {Promise<number>}
   */
  async deletePrefix(prefix, { whileHeld } = {}) {
    return (await this.#write("DeleteRange", { ...toRange("prefix", prefix), ...toFields({ whileHeld }) })).deleted;
  }

  /**
   * Runs a transaction at one revision. Each of its lists has at most 128 items.
   * @param {Transaction} transaction
   * @returns {Promise<CommitResult>}
   */
  async commit({ when = [], then = [], otherwise = [], whileHeld, ...unknown }) {
    // A misspelt condition must not become no condition.
    const fields = Object.keys(unknown);
    check(!fields.length, `the transaction has ${fields}; allowed: when, then, otherwise and whileHeld`);
    const request = { compares: when.map(toCompare), success: then.map(toOperation), failure: otherwise.map(toOperation) };
    const { succeeded, results, revision } = await this.#write("Commit", { ...request, ...toFields({ whileHeld }) });
    return { succeeded, results: results.map(toResult), revision: BigInt(revision) };
  }

  /**
   * Yields all values under a prefix: at once, and after each change, until the signal aborts or the client is closed.
   * It outlasts any outage, and then continues with the current values, so it may skip states in between.
   * @param {string} [prefix]
   * @param {WatchOptions} [options]
   * @returns {AsyncGenerator<Map<string, Value>, void>}
   */
  async *watch(prefix = "", options = {}) {
    yield* this.#client.follow(`watch/${encodeURIComponent(prefix)}`, views, options);
  }

  /**
   * Yields each change under a prefix once and in order, also after an outage, until the signal aborts or the client is
   * closed. It throws a RevisionCompacted if the cluster no longer has the next changes.
   * @param {string} [prefix]
   * @param {{ fromRevision?: bigint, signal?: AbortSignal }} [options] after `list`, pass its revision + 1n; by default,
   *   it begins when the loop does
   * @returns {AsyncGenerator<Change, void>}
   */
  async *changes(prefix = "", { fromRevision = 0n, signal } = {}) {
    let position = BigInt(toNumber("fromRevision", fromRevision));
    /** @param {AsyncIterable<any>} messages */
    async function* read(messages) {
      for await (const { changes, revision } of messages) {
        if (BigInt(revision) >= position) position = BigInt(revision) + 1n;
        for (const event of changes?.events ?? []) yield toChange(event);
      }
    }
    yield* this.#client.follow(`changes/${encodeURIComponent(prefix)}`, read, { signal }, () => position);
  }

  /**
   * @param {string} method
   * @param {object} request
   */
  #write(method, request) {
    return this.#client.call(`ValueService/${method}`, request, { writes: true });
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
 * @param {{ value: string, modRevision: string }} stored
 * @returns {Value}
 */
function toValue({ value, modRevision }) {
  return { data: Buffer.from(value, "base64"), revision: BigInt(modRevision) };
}

/** @param {AsyncIterable<any>} messages */
async function* views(messages) {
  /** @type {Map<string, Value>} */
  const view = new Map();
  for await (const { snapshot, changes } of messages) {
    for (const stored of snapshot?.values ?? []) view.set(stored.key, toValue(stored));
    for (const { put, deletion } of changes?.events ?? []) {
      if (put) view.set(put.key, toValue(put));
      if (deletion) view.delete(deletion.key);
    }
    if (changes || (snapshot && !snapshot.more)) yield new Map(view);
  }
}
