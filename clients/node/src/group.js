import { isDeepStrictEqual } from "node:util";
import { checkWork } from "./block.js";
import { isBytes } from "./data.js";
import { check, show } from "./errors.js";
import { Locator } from "./locator.js";
import { Membership } from "./membership.js";
import { crc32 } from "./names.js";
import { readOptions } from "./options.js";
import { duration } from "./session.js";
import { checkWait } from "./waiting.js";

/** @import { WatchOptions } from "./client.js" */
/** @import { Shard, Spec } from "./membership.js" */

const SHARDS_MAX = 1024;

/**
 * One participant of a group.
 * @typedef {object} Replica
 * @property {string} identity
 * @property {Buffer} value
 * @property {number[]} shards the shards that it holds, which are shards of `shardCount`
 * @property {number} shardCount
 * @property {boolean} leaving
 * @property {string} id a replica gets a new one each time it joins
 */
/**
 * A group at one moment.
 * @typedef {object} GroupView
 * @property {number} shards the number that is in force
 * @property {Replica[]} replicas sorted by identity
 * @property {(shard: number) => Replica | undefined} owner the holder of a shard of the number that is in force
 * @property {(key: string | Uint8Array) => Replica | undefined} ownerOf the owner of the shard of a key. This is right
 * also while the number of shards changes
 */
/**
 * Where a key is served: by the work of `shard` in this process, or by `owner`. The signal aborts when that replica no
 * longer owns the key, or when this client can no longer know it.
 * @typedef {{ shard: Shard, owner?: undefined, signal?: undefined } | { shard?: undefined, owner: Replica, signal: AbortSignal }} Location
 */
/**
 * @typedef {object} LocateOptions
 * @property {number} [waitMs] by default the `timeoutMs` of the client
 * @property {boolean} [localOnly] waits only for the work in this process. Set it for a request that was forwarded
 * @property {AbortSignal} [signal] ends the wait
 */

/**
 * Checks a time of a replica, and returns it as the sidecar reads it.
 * @param {string} option
 * @param {number | undefined} ms
 * @param {number} limit
 */
export function groupTime(option, ms, limit) {
  if (ms === undefined) return undefined;
  check(ms >= 0 && ms <= limit, `${option} is ${ms}; allowed: 0 to ${limit}`);
  return duration(ms);
}

/** A group, which this process can join or only read. */
export class Group {
  #spec;
  #value;
  #client;
  /** @type {Membership | undefined} */
  #membership;

  /**
   * Only the client creates groups.
   * @param {Spec} spec
   * @param {string} value
   * @param {{
   *   claims: import("./claims.js").Claims,
   *   timeoutMs: number,
   *   get: () => Promise<any>,
   *   follow: <T>(read: (messages: AsyncIterable<any>) => AsyncIterable<T>, options: import("./values.js").FollowOptions) => AsyncIterable<T>,
   * }} client
   */
  constructor(spec, value, client) {
    const { name, shards, maxShards } = spec;
    check(isBetween(shards, 0, SHARDS_MAX), `shards is ${shards}; allowed: 0 to 1024`);
    const allowed = maxShards === undefined || isBetween(maxShards, 1, SHARDS_MAX);
    check(allowed, `maxShards is ${maxShards}; allowed: 1 to 1024, or leave it out for no limit`);
    this.#spec = spec;
    this.#value = value;
    this.#client = client;
    /** @readonly */
    this.name = name;
    /**
     * The number of shards that was given to `group()`.
     * @readonly
     */
    this.shards = shards;
  }

  /**
   * Joins the group, and calls `work` for each shard of this replica, until it has left or the client is closed. The work
   * must end when `shard.signal` aborts. If it ends earlier, it starts again after a pause; an error is logged.
   *
   * This rejects if the group is invalid or not allowed at the first join.
   * @param {(shard: Shard) => unknown} work
   */
  async run(work) {
    checkWork(work);
    readOptions("group.run", arguments[1]);
    check(this.shards > 0, `the group "${this.name}" has no shards; pass shards to group(), or use join()`);
    this.#membership = new Membership(this.#client.claims, this.#spec, this.#value, work);
    await this.#membership.left;
  }

  /**
   * Joins a group without shards, so that others find this replica in `replicas()`. It resolves when the replica has
   * joined, or has left before that, and rejects as `run` does.
   */
  async join() {
    readOptions("group.join", arguments[0]);
    check(!this.shards, `the group "${this.name}" has shards, which need work; use run()`);
    this.#membership = new Membership(this.#client.claims, this.#spec, this.#value);
    await Promise.race([this.#membership.joined.fired, this.#membership.left]);
  }

  /**
   * Moves the shards to other replicas. This waits for `finishWithinMs` and one more TTL at most, and inside a callback
   * not at all. A callback that runs for longer no longer counts as the holder, but no other replica gets its shard
   * before it has ended. Then the group can be joined again.
   */
  async leave() {
    readOptions("group.leave", arguments[0]);
    await this.#membership?.leave();
  }

  [Symbol.asyncDispose]() {
    return this.leave();
  }

  /**
   * Returns the shard of a key, which is the same in all clients: the CRC-32 of its UTF-8, modulo `shards`.
   * @param {string | Uint8Array} key
   */
  shardOf(key) {
    check(this.shards > 0, `the group "${this.name}" has no shards; pass shards to group()`);
    return checksum(key) % this.shards;
  }

  /**
   * Waits until a key can be served, or rejects with a LocateTimeout. It gives the shard of the key if its work runs in
   * this client, has reached its first `await`, and has no signal. Otherwise it gives the owner, which is never this
   * process. It needs neither a join nor `shards`. All calls share one watch, which lasts until the client is closed.
   * @param {string | Uint8Array} key
   * @param {LocateOptions} [options]
   * @returns {Promise<Location>}
   */
  async locate(key, options) {
    const { claims, follow, timeoutMs } = this.#client;
    const { waitMs = timeoutMs, localOnly = false, signal } = readOptions("locate", options, arguments[2]);
    checkWait(waitMs, "the timeoutMs of the client");
    const locator = claims.locators.get(this.name) ?? new Locator(claims, this.name, (onRetry) => follow(confirmations, { onRetry, isShared: true }));
    claims.locators.set(this.name, locator);
    return locator.locate(checksum(key), { waitMs, localOnly, signal });
  }

  /**
   * Returns the replica that holds a shard, or undefined. It is undefined while another number of shards is in force.
   * @param {number} shard
   */
  async owner(shard) {
    const last = (this.shards || SHARDS_MAX) - 1;
    check(isBetween(shard, 0, last), `the shard is ${show(shard)}; allowed: 0 to ${last}`);
    const { shards, replicas } = toView((await this.#client.get()).group);
    return ownersOf(replicas, this.shards || shards).get(shard);
  }

  /** Returns the live replicas, sorted by identity. */
  async replicas() {
    readOptions("group.replicas", arguments[0]);
    return toView((await this.#client.get()).group).replicas;
  }

  /**
   * Yields the group: at once, and after each change. It ends and continues like `watch` of the client.
   * @param {WatchOptions} [options]
   * @returns {AsyncGenerator<GroupView, void>}
   */
  async *watch(options) {
    yield* this.#client.follow((messages) => this.#views(messages), readOptions("watch", options, arguments[1]));
  }

  /** @param {AsyncIterable<any>} messages */
  async *#views(messages) {
    let previous;
    for await (const { group } of messages) {
      if (!group) continue;
      const shown = [group.shards, group.replicas.map(toReplica)];
      if (!isDeepStrictEqual(shown, previous)) yield toView(group);
      previous = shown;
    }
  }
}

/** @param {AsyncIterable<any>} messages */
async function* confirmations(messages) {
  for await (const { group } of messages) yield group ? toView(group) : undefined;
}

/** @param {string | Uint8Array} key */
function checksum(key) {
  check(typeof key === "string" || isBytes(key), `the key has the type ${typeof key}; use a string or a Uint8Array`);
  return crc32(key);
}

/**
 * Other replicas do not count, because the same shard has other keys under another count.
 * @param {Replica[]} replicas
 * @param {number} count
 */
function ownersOf(replicas, count) {
  /** @type {Map<number, Replica>} */
  const owners = new Map();
  for (const replica of replicas) {
    if (replica.shardCount === count) for (const shard of replica.shards) owners.set(shard, replica);
  }
  return owners;
}

/**
 * @param {{ shards: number, replicas: any[] }} group
 * @returns {GroupView}
 */
function toView({ shards, replicas: found }) {
  const replicas = found.map(toReplica);
  const owners = ownersOf(replicas, shards);
  return {
    shards,
    replicas,
    owner: (shard) => owners.get(shard),
    ownerOf: (key) => owners.get(checksum(key) % (shards || 1)), // without shards, there are no owners
  };
}

/**
 * @param {any} replica
 * @returns {Replica}
 */
function toReplica({ identity, value, shards, shardCount, state, id }) {
  const leaving = state === "REPLICA_STATE_LEAVING";
  return { identity, value: Buffer.from(value, "base64"), shards, shardCount, leaving, id };
}

/**
 * @param {number} number
 * @param {number} least
 * @param {number} most
 */
function isBetween(number, least, most) {
  return Number.isInteger(number) && number >= least && number <= most;
}
