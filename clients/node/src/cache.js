import { setImmediate, setTimeout as sleep } from "node:timers/promises";
import { isUnder, toData, toName, toNumber } from "./data.js";
import { check, closed, invalid, show, SynodError } from "./errors.js";
import { Lag } from "./lag.js";
import { readOptions } from "./options.js";
import { Snapshot } from "./snapshot.js";
import { toValue } from "./transaction.js";
import { atMost, event } from "./waiting.js";
import { textOf } from "./work.js";

/** @import { Connection, Value } from "./values.js" */
/** @typedef {(values: ReadonlyMap<string, Readonly<Value>>) => unknown} Listener */
/** @typedef {Record<string, string | Uint8Array> | ReadonlyMap<string, string | Uint8Array>} Initial */

const PAUSE_MS = 1000;
/** The silence that counts as an outage. A watch has a bookmark at least every second. */
const OUTAGE_MS_MIN = 2000;
/** The greatest age of a current cache. No timer can watch it while the event loop is blocked. */
const CURRENT_MS = 5000;
/** The longest wait for bound keys that are gone after an outage. */
const GRACE_MS_MAX = 10_000;

/** All values under a prefix, which it follows in the background. It keeps its last view during an outage. */
export class Cache {
  #client;
  #prefix;
  /** @type {Snapshot | undefined} */
  #values;
  /** The values have all changes up to this revision. */
  #revision = -1n;
  /**
   * The calls of `waitFor` that wait for the next message.
   * @type {Set<() => void>}
   */
  #waiters = new Set();
  #heardMs = Infinity;
  #lag = new Lag();
  #awaitsBoundKeys = false;
  /** Until then, the cache shows no view with fewer bound keys. */
  #grace = { untilMs: 0, boundKeys: 0 };
  #follows = false;
  #isNotifying = false;
  #closing = new AbortController();
  /** It has its first view, or will get none. */
  #decided = event();
  /**
   * Why the latest stream has ended.
   * @type {unknown}
   */
  #error;

  /**
   * Only the client creates caches.
   * @param {Connection} client
   * @param {string} prefix
   */
  constructor(client, prefix) {
    this.#client = client;
    this.#prefix = prefix;
  }

  /**
   * Only the client calls this.
   * @param {Connection} client
   * @param {string} prefix
   * @param {Listener} [onChange]
   * @param {Initial} [initial]
   */
  static async open(client, prefix, onChange, initial) {
    const cache = new Cache(client, prefix);
    if (initial !== undefined) {
      if (client.isClosed()) throw closed();
      cache.#values = cache.#snapshotOf(initial);
      if (onChange) void cache.#notify(onChange);
      void cache.#run(onChange);
      return cache;
    }
    await client.started();
    void cache.#run(onChange).finally(cache.#decided.fire);
    await atMost(client.timeoutMs, cache.#decided.fired);
    if (cache.#values) return cache;
    await cache.close();
    throw client.isClosed() ? closed() : (cache.#error ?? client.timedOut());
  }

  /**
   * The values at one revision. The map never changes, and neither may its buffers. This makes no request and no copy.
   * @returns {ReadonlyMap<string, Readonly<Value>>}
   */
  get values() {
    this.#checkOpen();
    return /** @type {Snapshot} */ (this.#values);
  }

  /** Whether it follows the cluster, and is at most 5 s behind. */
  get isCurrent() {
    return this.#follows && !this.#isClosed && this.#lag.ms < CURRENT_MS;
  }

  /**
   * Returns the value of a key, or undefined if the key does not exist.
   * @param {string} key the whole key, with the prefix
   */
  get(key) {
    readOptions("cache.get", undefined, arguments[1]);
    return this.values.get(this.#checked(key));
  }

  /**
   * Resolves when the cache has all changes up to a revision, such as that of a write, or a fencing token. If the cache
   * has not heard of that revision yet, it asks the sidecar, which needs no quorum. With 0n, it waits for the first values
   * of the cluster. It fails after the timeout of the client.
   * @param {bigint} revision
   */
  async waitFor(revision) {
    readOptions("cache.waitFor", undefined, arguments[1]);
    const wanted = BigInt(toNumber("the revision", revision));
    const deadline = performance.now() + this.#client.timeoutMs;
    for (this.#checkOpen(); this.#revision < wanted; this.#checkOpen()) {
      if (performance.now() >= deadline) {
        const message = `The cache of "${this.#prefix}" has not reached the revision ${wanted} in time. Check the revision, the sidecar and its quorum.`;
        throw new SynodError(message, "UNAVAILABLE", { unavailable: true, cause: this.#error });
      }
      const reached = this.#revision;
      if (reached >= 0n) await this.#skipAhead(reached, wanted, deadline);
      if (this.#revision !== reached) continue;
      const { fire, fired } = event();
      this.#waiters.add(fire);
      await atMost(Math.min(deadline - performance.now(), PAUSE_MS), fired);
      this.#waiters.delete(fire);
    }
  }

  /** Resolves when the cache has all writes that ended before this call, such as a deletion. It needs a quorum. */
  async catchUp() {
    readOptions("cache.catchUp", undefined, arguments[0]);
    this.#checkOpen();
    const compares = [{ key: this.#prefix, prefixUnchangedSince: "0" }]; // only the revision of the answer matters
    await this.waitFor(BigInt((await this.#client.call("ValueService/CheckValues", { compares })).revision));
  }

  async close() {
    this.#closing.abort();
  }

  [Symbol.asyncDispose]() {
    return this.close();
  }

  get #isClosed() {
    return this.#closing.signal.aborted || this.#client.isClosed();
  }

  #checkOpen() {
    if (this.#client.isClosed()) throw closed();
    if (this.#closing.signal.aborted || !this.#values) throw new SynodError("The cache is closed. Create a new one.", "CLIENT_CLOSED");
  }

  /** @param {string} key */
  #checked(key) {
    if (isUnder(this.#prefix, toName("key", key))) return key;
    const allowed = this.#prefix ? `that begin with "${this.#prefix}"` : "without @NAMESPACE/";
    throw invalid(`the key is "${key}"; this cache has only keys ${allowed}`);
  }

  /** @param {Initial} initial */
  #snapshotOf(initial) {
    const isPlain = Object.prototype.toString.call(initial) === "[object Object]";
    check(isPlain || initial instanceof Map, `initial is ${show(initial)}; use an object or a Map of whole keys and values`);
    const items = (isPlain ? Object.entries(initial) : [.../** @type {Map<string, string>} */ (initial)]).map(([key, value]) => (
      { key: this.#checked(key), value: Object.freeze({ data: toData(value), revision: 0n }), bound: false }
    ));
    return new Snapshot(items.sort((a, b) => (a.key < b.key ? -1 : 1)));
  }

  /**
   * Saves the wait for a bookmark if no key has changed. After an error, the watch still reports the revision.
   * @param {bigint} reached
   * @param {bigint} wanted
   * @param {number} deadline
   */
  async #skipAhead(reached, wanted, deadline) {
    const request = { compares: [{ key: this.#prefix, prefixUnchangedSince: `${reached}` }], read: { atLeastRevision: `${wanted}` } };
    const answer = await this.#client.call("ValueService/CheckValues", request, { deadline }).catch(() => undefined);
    if (!answer?.succeeded) return;
    const revision = BigInt(answer.revision);
    if (reached <= this.#revision && this.#revision < revision) this.#revision = revision;
  }

  /**
   * Handles each message. The outage that has cut this client off may also have ended the sessions of live servers.
   * @param {Snapshot} newest
   * @param {bigint} revision
   */
  #show(newest, revision) {
    const now = performance.now();
    const silenceMs = now - this.#heardMs;
    this.#heardMs = now;
    // A further outage neither extends nor shortens the wait. Each pause of a busy process looks like one.
    if (this.#values && silenceMs >= OUTAGE_MS_MIN && !this.#awaitsBoundKeys) {
      const untilMs = Math.max(this.#grace.untilMs, now + Math.min(silenceMs, GRACE_MS_MAX));
      this.#grace = { untilMs, boundKeys: Snapshot.boundKeys(this.#values) };
    }
    this.#awaitsBoundKeys = Snapshot.boundKeys(newest) < this.#grace.boundKeys && now < this.#grace.untilMs;
    this.#follows = !this.#awaitsBoundKeys;
    if (!this.#follows) return;
    if (newest !== this.#values || revision > this.#revision) this.#revision = revision;
    this.#values = newest;
    this.#error = undefined;
    for (const fire of this.#waiters) fire();
  }

  /**
   * Makes one call at a time, and at most one in each turn of the event loop, until the listener has had the newest view.
   * @param {Listener} onChange
   */
  async #notify(onChange) {
    this.#isNotifying = true;
    for (let given; !this.#isClosed && given !== this.values; ) {
      given = this.values;
      try {
        await onChange(given);
      } catch (error) {
        this.#client.log(`onChange of the cache of "${this.#prefix}" has failed. ${textOf(error, "stack")}`);
      }
      await setImmediate();
    }
    this.#isNotifying = false;
  }

  /** @param {Listener} [onChange] */
  async #run(onChange) {
    const { follow, log } = this.#client;
    const { signal } = this.#closing;
    const onRetry = (/** @type {unknown} */ error) => {
      this.#follows = false;
      this.#error = error;
    };
    const snapshots = (/** @type {AsyncIterable<any>} */ messages) => this.#snapshots(messages);
    let logged = "";
    while (!this.#isClosed) {
      try {
        for await (const { newest, revision } of follow(`watch/${encodeURIComponent(this.#prefix)}`, snapshots, { signal, onRetry, isShared: true })) {
          if (this.#isClosed) return;
          const previous = this.#values;
          this.#show(newest, revision);
          logged = "";
          if (onChange && !this.#isNotifying && this.#values !== previous) void this.#notify(onChange);
          this.#decided.fire();
        }
      } catch (error) {
        onRetry(error);
        if (!this.#values) return;
        const { reason, message } = /** @type {SynodError} */ (error);
        if (reason !== logged) log(`The cache of "${this.#prefix}" is not current, and keeps trying. ${message}`);
        logged = reason;
        await sleep(PAUSE_MS, undefined, { signal }).catch(() => {});
      }
    }
  }

  /**
   * Yields the values of the cluster after each message, also after a bookmark.
   * @param {AsyncIterable<any>} messages
   */
  async *#snapshots(messages) {
    const askedMs = performance.now();
    let newest = new Snapshot([]);
    const listed = [];
    for await (const { snapshot, changes, bookmark, revision } of messages) {
      for (const stored of snapshot?.values ?? []) listed.push(toItem(stored));
      if (snapshot?.more) continue;
      if (snapshot) {
        newest = new Snapshot(listed.splice(0));
        this.#lag.listed(askedMs);
      }
      if (changes) newest = Snapshot.after(newest, changes.events.map(toItemChange));
      if (bookmark) this.#lag.mark(Number(bookmark.clockMillis));
      yield { newest, revision: BigInt(revision) };
    }
  }
}

/** @param {any} stored */
function toItem(stored) {
  return { key: stored.key, value: Object.freeze(toValue(stored)), bound: stored.boundSessionId !== "0" };
}

/** @param {any} event */
function toItemChange({ put, deletion }) {
  return put ? { key: put.key, item: toItem(put) } : { key: deletion.key };
}
