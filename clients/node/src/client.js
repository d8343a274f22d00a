import { hostname } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { check, closed } from "./errors.js";
import { Candidate, Hold } from "./hold.js";
import { Claim, Session } from "./session.js";
import { messages, RETRY_MS, Sidecar } from "./sidecar.js";

// The sidecar ends the whole stream after a line that it cannot read, so such requests must not be sent.
const NAME_BYTES_MAX = 256;
const CANDIDATE_BYTES_MAX = 4096;
const WAIT_MS_MAX = 1e12;
const WATCH_SILENCE_MS = 10_000;

/**
 * @typedef {object} ClientOptions
 * @property {string} [endpoint] host:port of the HTTP port; default SYNOD_HTTP_ENDPOINT, else 127.0.0.1:7404
 * @property {string} [namespace] default SYNOD_NAMESPACE
 * @property {string} [tokenFile] default SYNOD_TOKEN_FILE
 * @property {string} [identity] the name that others see; default POD_NAME, else the host name
 * @property {number} [ttlMs] a process that hangs loses its holds after this time; default 10,000
 * @property {number} [timeoutMs] how long a call waits for a sidecar that does not answer; default 30,000
 */
/**
 * @typedef {object} WaitOptions
 * @property {number} [waitMs] 0 tries once; by default there is no limit
 * @property {AbortSignal} [signal] ends the wait; it has no effect after the grant
 */
/** @typedef {WaitOptions & { shared?: boolean, permits?: number }} LockOptions */
/**
 * @typedef {object} Conditions
 * @property {bigint} [ifRevision] the revision that the key must have, 0n if it must not exist
 * @property {Hold} [whileHeld] the cluster checks the token of this hold, or the error is a LockLost
 */
/** @typedef {{ data: Buffer, revision: bigint }} Value */

/** A client of one sidecar. It connects at its first use. */
export class Client {
  #sidecar;
  #session;
  #namespace;
  /** @type {Set<AbortController>} */
  #watches = new Set();

  /** @param {ClientOptions} [options] */
  constructor({ endpoint, namespace, tokenFile, identity, ttlMs = 10_000, timeoutMs = 30_000 } = {}) {
    check(ttlMs >= 1000 && ttlMs <= 3_600_000, `ttlMs is ${ttlMs}; allowed: 1000 to 3600000`);
    check(timeoutMs >= 1 && timeoutMs <= 3_600_000, `timeoutMs is ${timeoutMs}; allowed: 1 to 3600000`);
    const { SYNOD_HTTP_ENDPOINT, SYNOD_NAMESPACE, SYNOD_TOKEN_FILE, POD_NAME } = process.env;
    endpoint ||= SYNOD_HTTP_ENDPOINT || "127.0.0.1:7404";
    identity ||= POD_NAME || hostname();
    this.#namespace = namespace || SYNOD_NAMESPACE || "";
    this.#sidecar = new Sidecar(endpoint, tokenFile || SYNOD_TOKEN_FILE, Number(timeoutMs));
    this.#session = new Session(this.#sidecar, { ttlMs, identity, namespace: this.#namespace });
  }

  /**
   * Acquires a lock, or rejects with a LockTimeout. Shared holds exclude only exclusive ones. With `permits`, the lock
   * is a semaphore for that many holders. Locks are not reentrant.
   * @param {string} name
   * @param {LockOptions} [options]
   */
  async lock(name, { waitMs, signal, shared, permits } = {}) {
    const allowed = permits === undefined || (Number.isInteger(permits) && permits >= 1 && permits <= 65536);
    check(allowed, `permits is ${permits}; allowed: 1 to 65536`);
    return this.#acquire(newClaim(name, { lock: name, shared: Boolean(shared), permits }, waitMs), signal);
  }

  /**
   * Runs `work` under a lock, and then releases it. If the lock was lost meanwhile, this rejects with a LockLost,
   * unless `work` has an error of its own.
   * @template T
   * @param {string} name
   * @param {LockOptions} options
   * @param {(hold: Hold) => T | Promise<T>} work
   * @returns {Promise<T>}
   */
  async withLock(name, options, work) {
    check(typeof work === "function", "The work is not a function. Call withLock(name, options, work).");
    const hold = await this.lock(name, options);
    try {
      const result = await work(hold);
      if (!hold.held) hold.signal.throwIfAborted();
      return result;
    } catch (error) {
      // Node's own functions wrap the reason of a signal in an AbortError.
      const aborted = error instanceof Error && error.name === "AbortError" && hold.signal.aborted;
      throw aborted ? hold.signal.reason : error;
    } finally {
      await hold.release();
    }
  }

  /**
   * Waits for the leadership in an election. Others see `value`, such as an address, in `leader()`.
   * @param {string} name
   * @param {WaitOptions & { value?: string | Uint8Array }} [options]
   */
  async lead(name, { value, waitMs, signal } = {}) {
    return this.#acquire(newCampaign(name, value, waitMs), signal);
  }

  /**
   * Starts to campaign in the background. `onError` gets losses and errors, which by default are warnings.
   * @param {string} name
   * @param {{ value?: string | Uint8Array, onError?: (error: Error) => void }} [options]
   */
  candidate(name, { value, onError = (error) => process.emitWarning(error) } = {}) {
    return new Candidate(this.#session, () => newCampaign(name, value), onError);
  }

  /**
   * Returns the leader of an election, or undefined if it has no candidate.
   * @param {string} name
   * @returns {Promise<{ identity: string, value: Buffer, token: bigint } | undefined>}
   */
  async leader(name) {
    const { leader } = await this.#call("ElectionService/GetLeader", { name });
    if (!leader) return undefined;
    const value = Buffer.from(leader.value, "base64");
    return { identity: leader.claimant.identity, value, token: BigInt(leader.fencingToken) };
  }

  /**
   * Returns the value of a key, or undefined if the key does not exist.
   * @param {string} key
   */
  async get(key) {
    const { found, value } = await this.#call("ValueService/GetValue", { key });
    return found ? toValue(value) : undefined;
  }

  /**
   * Stores a value and returns its revision.
   * @param {string} key
   * @param {string | Uint8Array} value
   * @param {Conditions} [conditions]
   */
  async put(key, value, conditions = {}) {
    const request = { key, value: Buffer.from(value).toString("base64"), ...toFields(conditions) };
    return BigInt((await this.#call("ValueService/PutValue", request, true)).revision);
  }

  /**
   * Deletes a key, and returns whether it existed.
   * @param {string} key
   * @param {Conditions} [conditions]
   * @returns {Promise<boolean>}
   */
  async delete(key, conditions = {}) {
    return (await this.#call("ValueService/DeleteValue", { key, ...toFields(conditions) }, true)).deleted;
  }

  /**
   * Yields all values under a prefix: at once, and after each change, until the signal aborts or the client is closed.
   * After a broken connection, it continues with the current values, so it may skip states in between.
   * @param {string} [prefix]
   * @param {{ signal?: AbortSignal }} [options]
   * @returns {AsyncGenerator<Map<string, Value>, void>}
   */
  async *watch(prefix = "", { signal } = {}) {
    const path = `/v1/watch/${encodeURIComponent(prefix)}?namespace=${encodeURIComponent(this.#namespace)}`;
    const ending = new AbortController();
    const end = () => ending.abort();
    signal?.addEventListener("abort", end);
    this.#watches.add(ending);
    let deadline = 0;
    try {
      while (!signal?.aborted && !this.#session.closed) {
        try {
          const response = await this.#sidecar.request(path, { signal: ending.signal });
          for await (const view of views(response.setTimeout(WATCH_SILENCE_MS))) {
            deadline = 0;
            yield view;
          }
        } catch (cause) {
          if (ending.signal.aborted) return;
          const error = this.#sidecar.failure(cause);
          deadline ||= performance.now() + this.#sidecar.timeoutMs;
          const passing = error.unavailable || ["SLOW_CONSUMER", "REVISION_COMPACTED"].includes(error.reason);
          if (!passing || performance.now() >= deadline) throw error;
          await sleep(RETRY_MS);
        }
      }
    } finally {
      signal?.removeEventListener("abort", end);
      this.#watches.delete(ending);
    }
  }

  /** Frees all holds at once, and ends candidates and watches. */
  close() {
    for (const watch of this.#watches) watch.abort();
    return this.#session.close();
  }

  [Symbol.asyncDispose]() {
    return this.close();
  }

  /**
   * @param {Claim} claim
   * @param {AbortSignal} [signal]
   */
  async #acquire(claim, signal) {
    signal?.throwIfAborted();
    this.#session.add(claim);
    const cancel = () => this.#session.drop(claim);
    signal?.addEventListener("abort", cancel);
    await claim.decided.fired;
    signal?.removeEventListener("abort", cancel);
    signal?.throwIfAborted();
    if (!claim.granted) throw claim.error;
    return new Hold(this.#session, claim);
  }

  /**
   * @param {string} method
   * @param {object} request
   */
  #call(method, request, writes = false) {
    if (this.#session.closed) throw closed();
    return this.#sidecar.call(method, { namespace: this.#namespace, ...request }, writes);
  }
}

/**
 * @param {string} name
 * @param {object} request
 */
function newClaim(name, request, waitMs = Infinity) {
  const short = typeof name === "string" && name !== "" && Buffer.byteLength(name) <= NAME_BYTES_MAX;
  check(short, `the name is "${String(name).slice(0, 80)}"; use a string of 1 to 256 characters`, "NAME_INVALID");
  const allowed = typeof waitMs === "number" && waitMs >= 0 && (waitMs <= WAIT_MS_MAX || waitMs === Infinity);
  check(allowed, `waitMs is ${waitMs}; use a number of milliseconds, or leave it out for no limit`);
  return new Claim(name, request, waitMs);
}

/**
 * @param {string} name
 * @param {string | Uint8Array} [value]
 * @param {number} [waitMs]
 */
function newCampaign(name, value, waitMs) {
  const data = Buffer.from(value ?? "");
  check(data.length <= CANDIDATE_BYTES_MAX, `the value has ${data.length} bytes; allowed: 4096`, "VALUE_TOO_LARGE");
  return newClaim(name, { election: name, value: data.toString("base64") }, waitMs);
}

/** @param {Conditions} conditions */
function toFields({ ifRevision, whileHeld: hold }) {
  hold?.ensureHeld();
  const kind = hold?.kind === "lock" ? "CLAIM_KIND_LOCK" : "CLAIM_KIND_ELECTION";
  const fences = hold && [{ kind, name: hold.name, fencingToken: `${hold.token}` }];
  return { ifModRevision: ifRevision?.toString(), fences };
}

/**
 * @param {{ value: string, modRevision: string }} stored
 * @returns {Value}
 */
function toValue({ value, modRevision }) {
  return { data: Buffer.from(value, "base64"), revision: BigInt(modRevision) };
}

/** @param {import("node:stream").Readable} response */
async function* views(response) {
  /** @type {Map<string, Value>} */
  const view = new Map();
  for await (const { snapshot, changes } of messages(response)) {
    for (const stored of snapshot?.values ?? []) view.set(stored.key, toValue(stored));
    for (const { put, deletion } of changes?.events ?? []) {
      if (put) view.set(put.key, toValue(put));
      if (deletion) view.delete(deletion.key);
    }
    if (changes || (snapshot && !snapshot.more)) yield new Map(view);
  }
}
