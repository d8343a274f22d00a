import { setTimeout as sleep } from "node:timers/promises";
import { check, keepsTrying, LockLost } from "./errors.js";
import { claimOf, Hold } from "./hold.js";
import { readOptions } from "./options.js";
import { isFinal, runRecorded, textOf } from "./work.js";

/** @import { Claim } from "./claim.js" */
/** @import { Claims } from "./claims.js" */
/** @import { SynodError } from "./errors.js" */

const PAUSE_MS = 1000;
/** Fits into the default grace period of a pod. */
const FINISH_SECONDS = "25";

/** @type {Set<Claim>} */
const working = new Set();

/** One run of a job. It holds the lock with the name of the job. */
export class Run extends Hold {
  /**
   * Only the client creates runs.
   * @param {Claim} claim
   */
  constructor(claim) {
    super(claim);
    /**
     * The time of the schedule for which this run was started, or of its trigger.
     * @readonly
     */
    this.planned = new Date(claim.grant.planned);
    /**
     * 1 for the first run of the planned time, and more if a run is repeated.
     * @readonly
     */
    this.attempt = claim.grant.attempt;
    /**
     * Whether somebody has triggered this run, for the present or for a past time.
     * @readonly
     */
    this.triggered = Boolean(claim.grant.triggered);
  }

  /**
   * Says that the work is complete, so that the run has succeeded if its callback resolves, even after its signal. Call
   * it after the last step.
   */
  markFinished() {
    readOptions("markFinished", arguments[0]);
    claimOf(this).finished = true;
  }
}

/** The webhook derives the variable from the grace period of the pod. */
export function defaultFinishMs() {
  const seconds = process.env.SYNOD_FINISH_SECONDS || FINISH_SECONDS;
  check(/^\d{1,9}$/.test(seconds), `SYNOD_FINISH_SECONDS is "${seconds}"; allowed: a whole number of seconds, such as 25`);
  return 1000 * Number(seconds);
}

/**
 * Runs the work of a granted claim, and waits until the sidecar has stored its outcome. Resolves to whether it did.
 * @param {Claims} claims
 * @param {Claim} claim
 * @param {(run: Run) => unknown} work
 */
export async function perform({ runningJobs }, claim, work) {
  const run = new Run(claim);
  // The previous run has lost its lock, for example by force, but its work has not ended.
  if (runningJobs.has(claim.name)) return run.release().then(() => false);
  runningJobs.add(claim.name);
  if (working.add(claim).size === 1) process.on("exit", reportExit);
  try {
    await runRecorded(claim, run, () => work(run));
    return true;
  } finally {
    runningJobs.delete(claim.name);
    if (working.delete(claim) && !working.size) process.off("exit", reportExit);
    await run.release();
  }
}

/** No callback or promise runs after this, so the log of the client cannot be used. */
function reportExit() {
  for (const { name } of working) {
    console.error(`The process exits during a run of the job "${name}", which is lost. Await close() first.`);
  }
}

/**
 * Asks for one run after the other, until the client is closed or the signal aborts.
 * @param {Claims} claims
 * @param {() => Claim} newClaim
 * @param {(claim: Claim) => Promise<unknown>} runOnce
 * @param {AbortSignal} [signal]
 */
export async function runAll(claims, newClaim, runOnce, signal) {
  const isOver = () => claims.stopping || signal?.aborted;
  let logged = "";
  while (!isOver()) {
    const claim = newClaim();
    if (claims.runningJobs.has(claim.name)) {
      await sleep(PAUSE_MS); // another call has a run of the same job
      continue;
    }
    try {
      await runOnce(claim);
      logged = "";
    } catch (cause) {
      const error = /** @type {SynodError} */ (cause);
      if (claim.granted) {
        logged = "";
        const wasStopped = claim.outcome === "NOT_STARTED" || (error instanceof LockLost && error === claim.error);
        if (!wasStopped) claims.settings.log(`A run of the job "${claim.name}" has failed. ${textOf(error, "stack")}`);
      } else if (!isOver()) {
        if (isFinal(error)) throw error;
        if (error.reason !== logged) claims.settings.log(keepsTrying(claim, error));
        logged = error.reason;
        await sleep(PAUSE_MS);
      }
    }
  }
}
