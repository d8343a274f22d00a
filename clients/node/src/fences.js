import { Candidate, leadershipOf } from "./candidate.js";
import { toName, toNumber } from "./data.js";
import { invalid, LockLost, show } from "./errors.js";
import { claimOf, Grant, LockSet } from "./hold.js";

/** @import { Fence, Fences } from "./values.js" */

/** The fences of one call, as they were when it began. A candidate stands for the leadership that it had then. */
export class Fencing {
  #grants;
  #fences;

  /**
   * @param {string} namespace that of the client that writes
   * @param {Fences} [whileHeld]
   */
  constructor(namespace, whileHeld = []) {
    const list = Array.isArray(whileHeld) ? whileHeld : [whileHeld];
    const given = Array.from(list, (fence) => (fence instanceof Candidate ? currentTerm(fence) : fence));
    this.#grants = given.filter((fence) => fence instanceof Grant);
    this.#fences = given.flatMap((each) => {
      const fences = (each instanceof LockSet ? each.fence : [each]).map(toFence);
      const own = each instanceof Grant ? claimOf(each).namespace : "";
      if (!own || own === namespace) return fences;
      return fences.map((fence) => (fence.name.startsWith("@") ? fence : { ...fence, name: `@${own}/${fence.name}` }));
    });
    this.forRequest();
  }

  /** The claims of the holds. */
  get claims() {
    return this.#grants.map(claimOf);
  }

  /** Throws a LockLost if the client already knows of a loss. */
  forRequest() {
    for (const claim of this.claims) claim.ensureHeld();
    return this.#fences;
  }
}

/** @param {Candidate} candidate */
function currentTerm(candidate) {
  const hold = leadershipOf(candidate);
  if (hold) return hold;
  throw new LockLost("The candidate does not lead, so nothing was written. Leave this work to the leader.", "NOT_LEADER");
}

/** @param {Fence | import("./hold.js").PortableFence} fence */
function toFence(fence) {
  if (fence?.token === undefined) {
    throw invalid(`whileHeld has ${show(fence)}; use a hold, a set of locks, a candidate, or { name, token, kind }`);
  }
  const { name, token, kind = "lock" } = fence;
  if (typeof kind !== "string" || !/^(lock|election)$/i.test(kind)) {
    throw invalid(`the kind of a fence is ${show(kind)}; allowed: "lock" and "election"`);
  }
  const number = typeof token === "string" && /^\d+$/.test(token) ? BigInt(token) : /** @type {bigint} */ (token);
  return { kind: `CLAIM_KIND_${kind.toUpperCase()}`, name: toName("name", name), fencingToken: toNumber("the token", number) };
}
