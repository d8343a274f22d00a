// What jobs and groups share: work that the sidecar gives out, and whose outcome it learns.
import { inspect } from "node:util";
import { runBlock } from "./block.js";

/** @import { Claim } from "./claim.js" */
/** @import { Claims } from "./claims.js" */

const ERROR_LENGTH_MAX = 200;
/** The status of a process that SIGTERM has ended. */
const TERMINATED = 143;

/** @type {Set<Claims>} */
const finishing = new Set();

/**
 * Runs a block, and keeps its error for the drop.
 * @param {Claim} claim
 * @param {import("./hold.js").Hold} hold
 * @param {() => unknown} work
 */
export async function runRecorded(claim, hold, work) {
  try {
    await runBlock(claim, hold, work);
  } catch (error) {
    // The detour through bytes replaces half a surrogate pair, which the sidecar cannot read.
    if (claim.outcome === "FAILED") claim.failure = Buffer.from(textOf(error).slice(0, ERROR_LENGTH_MAX)).toString();
    throw error;
  }
}

/**
 * Whether a refusal needs a change of the program, its rights or the sidecar.
 * @param {import("./errors.js").SynodError} error
 */
export function isFinal({ reason }) {
  return ["ARGUMENT_INVALID", "NAME_INVALID", "PERMISSION_DENIED", "UNIMPLEMENTED"].includes(reason);
}

/**
 * Work can throw any value, also one that cannot be converted to a string.
 * @param {any} error
 * @param {string} [field] the field to prefer
 */
export function textOf(error, field) {
  try {
    if (field && error?.[field]) return String(error[field]);
    return typeof error === "string" || error?.stack ? String(error) : inspect(error, { breakLength: Infinity });
  } catch {
    return "a value that cannot be shown";
  }
}

/**
 * By default, SIGTERM ends the process at once. An application with its own listener calls `close()` itself.
 * @param {Claims} claims
 */
export function finishAtTermination(claims) {
  if (claims.stopping || finishing.has(claims)) return;
  if (finishing.add(claims).size === 1) process.prependListener("SIGTERM", terminate);
  claims.onClose.add(() => finishing.delete(claims) && !finishing.size && process.off("SIGTERM", terminate));
}

function terminate() {
  for (const claims of finishing) claims.endServing(); // a listener of the application may need long
  if (process.listenerCount("SIGTERM") > 1) return void process.off("SIGTERM", terminate);
  void Promise.all([...finishing].map((claims) => claims.close({ exiting: true }))).then(() => process.exit(TERMINATED));
}
