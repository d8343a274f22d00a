import { setTimeout as sleep } from "node:timers/promises";
import { toName } from "./data.js";
import { check, closed, invalid, SynodError } from "./errors.js";
import { readOptions } from "./options.js";
import { atMost, event } from "./waiting.js";
import { views } from "./watch.js";
import { textOf } from "./work.js";

/** @import { Connection, Value } from "./values.js" */
/** @typedef {(values: ReadonlyMap<string, Readonly<Value>>) => unknown} Listener */

const PAUSE_MS = 1000;

/** All values under a prefix, which it follows in the background. It keeps its last view during an outage. */
export class Cache {
  #client;
  #prefix;
  /** @type {ReadonlyMap<string, Readonly<Value>> | undefined} */
  #values;
  #isCurrent = false;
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
   */
  static async open(client, prefix, onChange) {
    await client.started();
    const cache = new Cache(client, prefix);
    void cache.#run(onChange).finally(cache.#decided.fire);
    await atMost(client.timeoutMs, cache.#decided.fired);
    if (cache.#values) return cache;
    await cache.close();
    throw client.isClosed() ? closed() : (cache.#error ?? client.timedOut());
  }

  /** The values at one revision. The map never changes, and neither may its buffers. This makes no request and no copy. */
  get values() {
    if (this.#client.isClosed()) throw closed();
    if (this.#closing.signal.aborted || !this.#values) throw new SynodError("The cache is closed. Create a new one.", "CLIENT_CLOSED");
    return this.#values;
  }

  /** Whether it follows the cluster at this moment. */
  get isCurrent() {
    return this.#isCurrent && !this.#isClosed;
  }

  /**
   * Returns the value of a key, or undefined if the key does not exist.
   * @param {string} key the whole key, with the prefix
   */
  get(key) {
    readOptions("cache.get", undefined, arguments[1]);
    check(toName("key", key).startsWith(this.#prefix), `the key is "${key}"; this cache has only keys that begin with "${this.#prefix}"`);
    check(this.#prefix !== "" || !key.startsWith("@"), `the key is "${key}"; this cache has only keys without @NAMESPACE/`);
    return this.values.get(key);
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

  /**
   * Makes one call at a time, until the listener has had the newest view.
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
    }
    this.#isNotifying = false;
  }

  /** @param {Listener} [onChange] */
  async #run(onChange) {
    const { follow, log } = this.#client;
    const { signal } = this.#closing;
    const onRetry = (/** @type {unknown} */ error) => {
      this.#isCurrent = false;
      this.#error = error;
    };
    let logged = "";
    while (!this.#isClosed) {
      try {
        for await (const view of follow(`watch/${encodeURIComponent(this.#prefix)}`, views, { signal, onRetry })) {
          if (this.#isClosed) return;
          this.#values = freeze(view);
          this.#isCurrent = true;
          logged = "";
          if (onChange && !this.#isNotifying) void this.#notify(onChange);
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
}

/**
 * All readers share a view, and Object.freeze does not protect the content of a map.
 * @param {Map<string, Value>} view
 */
function freeze(view) {
  for (const value of view.values()) Object.freeze(value);
  return Object.defineProperties(view, { set: { value: refuse }, delete: { value: refuse }, clear: { value: refuse } });
}

function refuse() {
  throw invalid("The values of a cache cannot be changed. Write with the client, or copy them with new Map(values).");
}
