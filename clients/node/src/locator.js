import { setMaxListeners } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { closed, isTemporary, LocateTimeout, SynodError } from "./errors.js";
import { Alarm, CALLS_MAX, tooManyCalls } from "./waiting.js";

/** @import { GroupView, Location, Replica } from "./group.js" */
/**
 * Yields each view of a group, and undefined for each message that confirms the last one.
 * @typedef {(onRetry: (error: SynodError) => void) => AsyncIterable<GroupView | undefined>} Follow
 */

/** A view outlasts an election, even if the TTL is shorter. */
const TRUST_MS_MIN = 3000;
const PAUSE_MS = 1000;

/** Finds the shards of keys in one group, for all callers of a client. It watches the group from its first need. */
export class Locator {
  #claims;
  #name;
  #follow;
  #trustMs;
  #isWatching = false;
  /** @type {GroupView | undefined} */
  #view;
  #confirmedMs = 0;
  #expiry = new Alarm();
  /**
   * Why the watch is broken.
   * @type {SynodError | undefined}
   */
  #obstacle;
  /** Whether waiting would not remove the obstacle. */
  #isRefused = false;
  /**
   * The owners that callers got, by shard.
   * @type {Map<number, { owner: Replica, moved: AbortController }>}
   */
  #given = new Map();
  /**
   * The calls that wait, by their signal. Many calls can share one, and Node warns of more than ten listeners.
   * @type {Map<AbortSignal | undefined, Set<() => void>>}
   */
  #waiters = new Map();
  #waiting = 0;

  /**
   * @param {import("./claims.js").Claims} claims
   * @param {string} name
   * @param {Follow} follow
   */
  constructor(claims, name, follow) {
    this.#claims = claims;
    this.#name = name;
    this.#follow = follow;
    this.#trustMs = Math.max(claims.settings.ttlMs, TRUST_MS_MIN);
    claims.onClose.add(() => this.#show(undefined));
  }

  /**
   * @param {number} checksum
   * @param {{ waitMs: number, localOnly: boolean, signal?: AbortSignal }} options
   * @returns {Promise<Location>}
   */
  locate(checksum, { waitMs, localOnly, signal }) {
    const find = () => {
      signal?.throwIfAborted();
      return this.#find(checksum, localOnly);
    };
    const found = find();
    if (found) return Promise.resolve(found);
    if (this.#waiting >= CALLS_MAX) throw tooManyCalls();
    return new Promise((resolve, reject) => {
      const attempt = (isLast = false) => {
        try {
          const location = find();
          if (!location && !isLast) return;
          resolve(location ?? Promise.reject(this.#timeout(checksum, waitMs, localOnly)));
        } catch (error) {
          reject(error);
        }
        alarm.clear();
        leave();
      };
      const alarm = new Alarm().set(waitMs, () => attempt(true));
      const leave = this.#enter(attempt, signal);
    });
  }

  /** Lets each waiting call look again. */
  wake = () => {
    for (const attempts of this.#waiters.values()) for (const attempt of attempts) attempt();
  };

  /**
   * @param {() => void} attempt
   * @param {AbortSignal} [signal]
   */
  #enter(attempt, signal) {
    const attempts = this.#waiters.get(signal) ?? new Set();
    if (!attempts.size) signal?.addEventListener("abort", this.#onAbort);
    this.#waiters.set(signal, attempts.add(attempt));
    this.#waiting++;
    return () => {
      if (attempts.delete(attempt)) this.#waiting--;
      if (attempts.size) return;
      this.#waiters.delete(signal);
      signal?.removeEventListener("abort", this.#onAbort);
    };
  }

  /** @param {Event} event */
  #onAbort = ({ target }) => {
    for (const attempt of this.#waiters.get(/** @type {AbortSignal} */ (target)) ?? []) attempt();
  };

  /**
   * @param {number} checksum
   * @param {boolean} localOnly
   * @returns {Location | undefined}
   */
  #find(checksum, localOnly) {
    if (this.#claims.closed) throw closed();
    const shard = this.#claims.groups.get(this.#name)?.serving(checksum);
    if (shard) return { shard };
    if (localOnly) return undefined;
    if (!this.#isWatching) void this.#watch();
    // After a pause of the process, a request can arrive before the timer has fired.
    const view = performance.now() - this.#confirmedMs < this.#trustMs ? this.#view : undefined;
    if (!view && this.#isRefused) throw this.#obstacle;
    const number = checksum % (view?.shards || 1);
    const owner = view?.owner(number);
    if (!owner || this.#isOwn(owner)) return undefined;
    let moved = this.#given.get(number)?.moved;
    if (!moved) {
      moved = new AbortController();
      setMaxListeners(0, moved.signal); // all connections of a shard share it
      this.#given.set(number, { owner, moved });
    }
    return { owner, signal: moved.signal };
  }

  /**
   * Whether a replica is this one, an earlier one of this client, or one of a dead process with the same address.
   * @param {Replica} replica
   */
  #isOwn({ id, identity, value }) {
    const { groups, joins, session, settings } = this.#claims;
    const [number, text] = [id.split("-")[0], value.toString("base64")];
    if (number === session?.number || joins.has(`${number} ${text}`)) return true;
    return text !== "" && identity === settings.identity && text === groups.get(this.#name)?.value;
  }

  /**
   * @param {number} checksum
   * @param {number} waitMs
   * @param {boolean} localOnly
   */
  #timeout(checksum, waitMs, localOnly) {
    const start = `The key was not located in the group "${this.#name}" within ${Math.round(waitMs)} ms`;
    if (localOnly && !this.#claims.groups.has(this.#name)) {
      return new LocateTimeout(`${start}: this client has not joined the group. Call run() on the same client.`, "NOT_LOCAL");
    }
    if (localOnly) return new LocateTimeout(`${start}: its shard does not run in this process. Let the sender locate it again.`, "NOT_LOCAL");
    const cause = this.#obstacle;
    if (cause || !this.#view) {
      const message = `${start}: the owners are not known. ${cause?.message ?? "No quorum has confirmed them. Wait longer, and check the sidecar."}`;
      return new LocateTimeout(message, ...this.#whyUnknown());
    }
    if (!this.#view.replicas.some((replica) => replica.shardCount && !replica.leaving)) {
      return new LocateTimeout(`${start}: the group has no replica with shards. Check its name and namespace, and that a replica calls run().`, "NO_OWNER");
    }
    const isOwn = this.#view.owner(checksum % this.#view.shards);
    const why = isOwn ? "its shard belongs to this replica, or to one with the same identity and value, but does not run here" : "its shard has no owner";
    return new LocateTimeout(`${start}: ${why}. Try again later, and see \`synodctl group show\`.`, "NO_OWNER");
  }

  async #watch() {
    this.#isWatching = true;
    while (!this.#claims.closed) {
      try {
        let latest;
        for await (const view of this.#follow((error) => this.#note(error, false))) {
          if (this.#claims.closed) return;
          latest = view ?? latest;
          this.#note(undefined, false);
          const wasOverdue = performance.now() - this.#confirmedMs >= this.#trustMs;
          this.#confirmedMs = performance.now();
          this.#expiry.set(this.#trustMs, () => this.#show(undefined), false);
          if (latest !== this.#view || wasOverdue) this.#show(latest);
        }
      } catch (error) {
        const failure = /** @type {SynodError} */ (error);
        this.#note(failure, !isTemporary(failure));
        this.wake();
        await sleep(PAUSE_MS, undefined, { ref: false });
      }
    }
  }

  /**
   * @param {SynodError | undefined} obstacle
   * @param {boolean} isRefused
   */
  #note(obstacle, isRefused) {
    this.#obstacle = obstacle;
    this.#isRefused = isRefused;
  }

  /** @param {GroupView | undefined} view undefined if the owners are no longer known */
  #show(view) {
    const hasSameKeys = view?.shards === this.#view?.shards;
    this.#view = view;
    const outdated = [...this.#given].filter(([number, { owner }]) => !hasSameKeys || view?.owner(number)?.id !== owner.id);
    // A listener may locate a key at once, and must not get a signal that is about to abort.
    for (const [number] of outdated) this.#given.delete(number);
    for (const [number, { moved }] of outdated) moved.abort(this.#endOf(number));
    this.wake();
  }

  /** @param {number} number */
  #endOf(number) {
    if (this.#claims.closed) return closed();
    if (this.#view) return new SynodError(`Shard ${number} of "${this.#name}" has left its owner. Locate the key again.`, "MOVED");
    const message = `The owners in the group "${this.#name}" were not confirmed for ${this.#trustMs} ms. Locate the key again.`;
    return new SynodError(message, ...this.#whyUnknown());
  }

  /**
   * Blames the quorum only if the sidecar has named no other cause, such as a limit.
   * @returns {[string, { unavailable: boolean, cause: unknown }]}
   */
  #whyUnknown() {
    const cause = this.#obstacle;
    return cause && !cause.unavailable ? [cause.reason, { unavailable: false, cause }] : ["NO_QUORUM", { unavailable: true, cause }];
  }
}
