import { setTimeout as sleep } from "node:timers/promises";
import { runBlock } from "./block.js";
import { LockLost } from "./errors.js";
import { Hold } from "./hold.js";

/** @import { Claim } from "./claim.js" */
/** @import { SynodError } from "./errors.js" */

const PAUSE_MS = 1000;

/** One run of a job. It holds the lock with the name of the job. */
export class Run extends Hold {
  /**
   * Only the client creates runs.
   * @param {Claim} claim
   */
  constructor(claim) {
    super(claim);
    /**
     * The time of the schedule for which this run was started.
     * @readonly
     */
    this.planned = new Date(claim.grant.planned);
    /**
     * 1 for the first run of the planned time, and more if a lost run is repeated.
     * @readonly
     */
    this.attempt = claim.grant.attempt;
  }
}

/**
 * Runs the work of a granted claim, and waits until the sidecar has stored its outcome.
 * @param {Claim} claim
 * @param {(run: Run) => unknown} work
 */
export async function perform(claim, work) {
  const run = new Run(claim);
  try {
    await runBlock(claim, run, () => work(run));
  } finally {
    await run.release();
  }
}

/**
 * Asks for one run after the other, until the client is closed or the signal aborts.
 * @param {import("./claims.js").Claims} claims
 * @param {() => Claim} newClaim
 * @param {(claim: Claim) => Promise<void>} runOnce
 * @param {AbortSignal} [signal]
 */
export async function runAll(claims, newClaim, runOnce, signal) {
  const isOver = () => claims.closed || signal?.aborted;
  let logged = "";
  while (!isOver()) {
    const claim = newClaim();
    try {
      await runOnce(claim);
      logged = "";
    } catch (cause) {
      const error = /** @type {SynodError} */ (cause);
      if (claim.granted) {
        logged = "";
        const wasStopped = claim.outcome === "NOT_STARTED" || (error instanceof LockLost && error === claim.error);
        if (!wasStopped) claims.settings.log(`A run of the job "${claim.name}" has failed. ${error?.stack ?? error}`);
      } else if (!isOver()) {
        if (["ARGUMENT_INVALID", "NAME_INVALID", "PERMISSION_DENIED", "UNIMPLEMENTED"].includes(error.reason)) throw error;
        if (error.reason !== logged) claims.settings.log(`The job "${claim.name}" does not run, and keeps trying. ${error.message}`);
        logged = error.reason;
        await sleep(PAUSE_MS);
      }
    }
  }
}
