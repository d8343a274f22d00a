// Work that still runs long after its signal blocks other clients, so people must learn about it.

/** @import { Claim } from "./claim.js" */

const REPEAT_MS = 60_000;
const FENCES_MAX = 16;
/** A call cannot be cancelled, so it keeps the process alive for this time at most. */
const REPORT_MS = 2000;

/**
 * Logs each stuck claim once, and reports it to the sidecar once a minute.
 * @param {Iterable<Claim>} claims
 * @param {import("./sidecar.js").Sidecar} sidecar
 * @param {import("./session.js").Settings} settings
 * @param {string} sessionId
 */
export async function reportStuckWork(claims, sidecar, { namespace, log }, sessionId) {
  const now = performance.now();
  /** @type {Claim["fences"]} */
  const fences = [];
  for (const claim of claims) {
    if (claim.stuckAt > now || !claim.isWorking) continue;
    if (claim.revoked && !claim.blocks) {
      claim.drop(); // the cluster has freed it already, and the program may never release it
      continue;
    }
    if (!claim.isStuck) log(warningOf(claim, namespace));
    claim.isStuck = true;
    claim.stuckAt = now + REPEAT_MS;
    if (!claim.revoked) fences.push(...claim.fences);
  }
  while (fences.length) {
    const request = { namespace, sessionId, fences: fences.splice(0, FENCES_MAX) };
    // The log has the warning, and the next report follows in a minute.
    await sidecar.callOnce("SessionService/ReportStuckWork", request, REPORT_MS).catch(() => fences.splice(0));
  }
}

/**
 * @param {Claim} claim
 * @param {string} namespace
 */
function warningOf(claim, namespace) {
  if (claim.revoked) return `${claim.title} is no longer held, but its work still runs long after its signal. End that work, or this process.`;
  const commands = forceOf(claim).map((command) => `\`synodctl ${command}${namespace && ` -n ${namespace}`}\``).join(" and ");
  const omission = claim.isKept ? "the program has not closed its candidate" : "the program has not released it";
  const cause = claim.blocks ? "its work has not ended" : omission;
  return `${claim.title} blocks other clients, because ${cause} long after its signal. To free it by force, run ${commands}.`;
}

/** @param {Claim} claim */
function forceOf({ isJob, kind, name, fences }) {
  if (isJob) return [`job stop ${name} --force`];
  if (kind === "election") return [`election resign ${name}`];
  return fences.map((fence) => `lock break ${fence.name} --token ${fence.fencingToken} --reason stuck`);
}
