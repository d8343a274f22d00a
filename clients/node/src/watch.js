import { setTimeout as sleep } from "node:timers/promises";
import { isTemporary } from "./errors.js";
import { RETRY_MS } from "./sidecar.js";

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
 * @param {(message: string) => void} options.log
 * @param {() => bigint} [options.position]
 */
export async function* follow(sidecar, path, read, { signal, onCurrent, log, position }) {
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
    const states = untilError(read(sidecar.stream(path + start, Math.max(1, leftMs()), signal)), (error) => {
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
    if (sidecar.reached && !logged) {
      logged = true;
      log(`The watch of ${path} is not current, and will connect again. ${error.message}`);
    }
    await sleep(RETRY_MS);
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
