import { AsyncLocalStorage } from "node:async_hooks";
import { isGeneratorFunction } from "node:util/types";
import { check, SynodError } from "./errors.js";
import { Writes } from "./writes.js";

/** @import { Claim } from "./claim.js" */
/** @import { Grant } from "./hold.js" */

const GENERATOR = "A generator runs after the callback has returned, and so without the lock. Iterate it inside an async callback.";
const OBSERVABLE = "An Observable runs after the callback has returned, and so without the lock. Return lastValueFrom(observable).";

/** @typedef {{ claim: Claim, writes: Writes }} Block */

/** @type {AsyncLocalStorage<Block[]>} */
const enclosing = new AsyncLocalStorage();
/** @type {Set<Block>} */
const running = new Set();

/** The blocks from which the current code was called. Waiting for the end of one of them would be a deadlock. */
export function enclosingBlocks() {
  return enclosing.getStore()?.filter((block) => running.has(block)) ?? [];
}

/**
 * Returns the remaining guarantee to the program. Outside a block, work with an unknown end may follow the answer.
 * @param {Claim} claim
 */
export function checkHeld(claim) {
  const leftMs = claim.leftMs();
  if (leftMs && !enclosingBlocks().some((block) => block.claim === claim)) claim.checkedAt = performance.now();
  return leftMs;
}

/** @param {unknown} work */
export function checkWork(work) {
  check(typeof work === "function", "The work is not a function. Pass a callback as the last argument.");
  check(!isGeneratorFunction(work), GENERATOR);
}

/**
 * Runs a block: a callback for which the client waits before it gives the claim away.
 * @template T
 * @template {Grant} G
 * @param {Claim} claim
 * @param {G} hold
 * @param {(hold: G) => T | Promise<T>} work
 * @returns {Promise<T>}
 */
export async function runBlock(claim, hold, work, { failureEndsHold = true } = {}) {
  claim.ensureHeld();
  const block = { claim, writes: new Writes() };
  running.add(block);
  claim.blocks++;
  claim.outcome = "LOST";
  try {
    const result = await enclosing.run([...enclosingBlocks(), block], work, hold);
    checkFinished(result);
    if (Array.isArray(result) && result.some((each) => each instanceof Promise)) {
      // As from items.map(async …). The lock stays until all have ended, and the first error counts.
      await Promise.allSettled(result);
      await Promise.all(result);
    }
    const isHeld = claim.leftMs() > 0;
    // A run that returns after its signal may have left out a part of its work.
    if (isHeld || !claim.isJob || claim.finished) claim.outcome = "SUCCEEDED";
    if (!isHeld) hold.signal.throwIfAborted();
    return result;
  } catch (error) {
    // Node's own functions wrap the reason of a signal in an AbortError. Under Jest, it is no instance of Error.
    if (hold.signal.aborted && /** @type {Error} */ (error)?.name === "AbortError") {
      throw block.writes.report(hold.signal.reason);
    }
    if (claim.leftMs()) claim.outcome = "FAILED";
    // Other tasks of the callback may still run, as after Promise.all.
    if (failureEndsHold && claim.leftMs()) claim.end(new SynodError("Its callback has failed.", "WORK_FAILED"));
    throw block.writes.report(error);
  } finally {
    running.delete(block);
    claim.leaveBlock();
  }
}

/** @param {any} result */
function checkFinished(result) {
  const has = (/** @type {PropertyKey} */ method) => method in Object(result) && typeof result[method] === "function";
  check(!(has("next") && has("throw")), GENERATOR);
  check(!has("@@observable") && !has(Reflect.get(Symbol, "observable") ?? "@@observable"), OBSERVABLE);
}
