import { setImmediate, setTimeout as sleep } from "node:timers/promises";
import { isTemporary, RevisionCompacted, SynodError } from "./errors.js";
import { RETRY_MS } from "./sidecar.js";
import { toChange, toValue } from "./transaction.js";

/** @import { Batch, Value } from "./values.js" */

/** After this time with messages that have already arrived, the event loop gets a turn, so that sessions are renewed. */
const BUSY_MS_MAX = 10;

/**
 * Yields the states that `read` finds in a stream, and opens the stream again after each temporary error. The timeout
 * applies only while no sidecar has ever answered, because the endpoint may be wrong. A stream with a `position`
 * continues at that revision, and so cannot outlast the end of its history.
 * @template T
 * @param {import("./sidecar.js").Sidecar} sidecar
 * @param {string} path
 * @param {(messages: AsyncIterable<any>) => AsyncIterable<T>} read
 * @param {object} options
 * @param {AbortSignal} options.signal
 * @param {(current: boolean) => void} options.onCurrent
 * @param {(error: SynodError) => void} [options.onRetry]
 * @param {(message: string) => void} options.log
 * @param {() => bigint} [options.position]
 * @param {Pick<import("./sidecar.js").Sidecar, "stream">} options.source opens the streams
 */
export async function* follow(sidecar, path, read, { signal, onCurrent, onRetry, log, position, source }) {
  if (sidecar.startup.lasts) await sidecar.startup.wait(signal);
  const deadline = performance.now() + sidecar.timeoutMs;
  const leftMs = () => (sidecar.reached ? Infinity : deadline - performance.now());
  let logged = false;
  while (!signal.aborted) {
    /** @type {unknown} */
    let cause;
    let current = false;
    const start = position ? `&start_revision=${position()}` : "";
    // The errors of `onCurrent` must not look like those of the stream.
    const states = untilError(read(withPauses(source.stream(path + start, Math.max(1, leftMs()), signal))), (error) => {
      cause = error;
    });
    try {
      for await (const state of states) {
        yield state;
        if (current || signal.aborted) continue;
        current = true;
        logged = false;
        onCurrent(true);
      }
    } finally {
      if (current) onCurrent(false);
    }
    if (signal.aborted) return;
    const error = sidecar.failure(cause);
    const passing = isTemporary(error) || error.reason === "SLOW_CONSUMER" || (error.reason === "REVISION_COMPACTED" && !position);
    if (!passing || leftMs() <= 2 * RETRY_MS) throw error;
    onRetry?.(error);
    if (sidecar.reached && !logged) {
      logged = true;
      log(`The watch of ${path} is not current, and will connect again. ${error.message}`);
    }
    await sleep(RETRY_MS);
  }
}

/** @param {AsyncIterable<any>} messages */
export async function* views(messages) {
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

/**
 * Yields the changes of each revision, and keeps the position at which the next stream must begin. Each stream begins
 * with undefined.
 * @param {AsyncIterable<any>} messages
 * @param {{ next: bigint, clusterId: string }} position
 */
export async function* readBatches(messages, position) {
  for await (const { created, changes, revision } of messages) {
    if (created?.clusterId && (position.clusterId ||= created.clusterId) !== created.clusterId) {
      const message = "The cluster was created again, so its revisions have another meaning. List the values again, and continue from there.";
      throw new RevisionCompacted(message, "REVISION_COMPACTED");
    }
    if (created && BigInt(revision) < position.next - 1n) {
      const message = `The changes begin at the revision ${position.next}, but the cluster is only at ${revision}. If it was created again, list the values again, and continue from there.`;
      throw new SynodError(message, "REVISION_FUTURE");
    }
    /** @type {Batch[]} */
    const batches = [];
    for (const change of changes?.events.map(toChange) ?? []) {
      if (batches.at(-1)?.revision !== change.revision) batches.push({ revision: change.revision, changes: [] });
      batches.at(-1)?.changes.push(change);
    }
    yield* batches;
    if (BigInt(revision) >= position.next) position.next = BigInt(revision) + 1n;
    if (created) yield undefined;
  }
}

/**
 * Yields the items of a stream of `readBatches`.
 * @template T
 * @param {Promise<AsyncIterable<Batch | undefined>>} opening
 * @param {(batch: Batch) => T[]} itemsOf
 * @returns {AsyncGenerator<T, void>}
 */
export function itemsIn(opening, itemsOf) {
  opening.catch(() => {}); // the loop reports the error
  return (async function* () {
    for await (const batch of await opening) if (batch) yield* itemsOf(batch);
  })();
}

/** @param {AsyncIterable<any>} messages */
async function* withPauses(messages) {
  let pausedMs = performance.now();
  for await (const message of messages) {
    yield message;
    if (performance.now() - pausedMs < BUSY_MS_MAX) continue;
    await setImmediate();
    pausedMs = performance.now();
  }
}

/**
 * @template T
 * @param {AsyncIterable<T>} items
 * @param {(error: unknown) => void} onError
 */
async function* untilError(items, onError) {
  try {
    yield* items;
  } catch (error) {
    onError(error);
  }
}
