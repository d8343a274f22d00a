import { inspect } from "node:util";

/** A call failed. */
export class SynodError extends Error {
  /**
   * @param {string} message
   * @param {string} reason
   * @param {{ maybeApplied?: boolean, unavailable?: boolean, cause?: unknown }} [details]
   */
  constructor(message, reason, details = {}) {
    super(message, details);
    this.name = new.target.name;
    /** A constant such as NO_LEADER. */
    this.reason = reason;
    /** The same as `reason`, where Node's errors have it. */
    this.code = reason;
    /** Whether a write may have taken effect nevertheless. */
    this.maybeApplied = details.maybeApplied ?? false;
    /** Whether the sidecar does not answer or has no quorum, so that a later call may succeed. */
    this.unavailable = details.unavailable ?? false;
  }
}

/** The lock or leadership was not granted in time. */
export class LockTimeout extends SynodError {}

/** A key was not located in time. The reason is NO_OWNER, NO_QUORUM, NOT_LOCAL, or that of a limit. */
export class LocateTimeout extends SynodError {}

/** The lock or leadership is no longer held. Stop the work that depends on it. */
export class LockLost extends SynodError {}

/** The cluster no longer has the history of this revision. Read the current values, and continue from there. */
export class RevisionCompacted extends SynodError {}

/** @type {Record<string, typeof SynodError>} */
const KINDS = {
  LOCK_WAIT_TIMEOUT: LockTimeout,
  JOB_NOT_DUE: LockTimeout,
  FENCING_TOKEN_STALE: LockLost,
  REVISION_COMPACTED: RevisionCompacted,
};
/**
 * For these reasons, the advice of the sidecar is about headers, request ids and paths, which users do not see.
 * @type {Record<string, string>}
 */
const MESSAGES = {
  UNAUTHENTICATED: "The token is missing or wrong. Set SYNOD_TOKEN_FILE or tokenFile to the sidecar's token file.",
  NO_LEADER: "The cluster has no leader. Try again later, and check with `synodctl members` that most voters run.",
  NO_SUCH_PATH: "The sidecar is too old for this call. Upgrade it to the version of the client.",
};

/** @param {{ code: string, reason: string, message: string, metadata?: Record<string, string> }} error */
export function fromSidecar({ code, reason, message, metadata }) {
  return new (KINDS[reason] ?? SynodError)(MESSAGES[reason] ?? message, reason, {
    maybeApplied: metadata?.maybe_applied === "true",
    unavailable: code === "UNAVAILABLE" || (code === "DEADLINE_EXCEEDED" && KINDS[reason] !== LockTimeout),
  });
}

export const BUSY = ["CONNECTION_LIMIT", "OVERLOADED", "TOO_MANY_OUTSTANDING"];

/**
 * Whether the same request may succeed later, without anybody's help.
 * @param {SynodError} error
 */
export function isTemporary({ unavailable, reason }) {
  return unavailable || BUSY.includes(reason);
}

/**
 * The error of a wait that has reached its limit.
 * @param {string} name
 * @param {number} waitMs
 * @param {SynodError} [obstacle] what prevented the grant, other than a holder
 */
export function notGranted(name, waitMs, obstacle) {
  if (obstacle?.unavailable) return obstacle;
  const message = `"${name}" was not granted within ${waitMs} ms; ${obstacle?.message ?? "wait longer, or try again later"}`;
  return new LockTimeout(message, "LOCK_WAIT_TIMEOUT", obstacle && { cause: obstacle });
}

/**
 * The line of the log for a job, a group or a registration that the sidecar has refused.
 * @param {{ name: string, target?: string }} claim
 * @param {SynodError} error
 */
export function keepsTrying({ name, target }, error) {
  if (target === "registration") return `The registration of "${name}" has failed, and keeps trying. ${error.message}`;
  return `The ${target === "job" ? "job" : "replica of the group"} "${name}" does not run, and keeps trying. ${error.message}`;
}

export function closed() {
  return new SynodError("The client is closed. Create a new one.", "CLIENT_CLOSED");
}

/**
 * Returns a copy that says that a write may have taken effect. Other calls may share the original.
 * @param {SynodError} error
 */
export function asMaybeApplied({ constructor, message, reason, unavailable, cause }) {
  return new /** @type {typeof SynodError} */ (constructor)(message, reason, { maybeApplied: true, unavailable, cause });
}

/** @param {string} message */
export function invalid(message, reason = "ARGUMENT_INVALID") {
  return new SynodError(message, reason);
}

/**
 * @param {boolean} condition
 * @param {string} message
 * @param {string} [reason]
 */
export function check(condition, message, reason) {
  if (!condition) throw invalid(message, reason);
}

/**
 * @param {string} what
 * @param {any} value
 * @param {string} type a result of typeof, "array" or "AbortSignal"
 * @param {string} [reason]
 */
export function checkType(what, value, type, reason) {
  // Test frameworks and polyfills have their own class of signals.
  const isSignal = type === "AbortSignal" && typeof value?.aborted === "boolean" && value.addEventListener;
  if (!isSignal && type !== (Array.isArray(value) ? "array" : value === null ? "null" : typeof value)) {
    throw invalid(`${what} is ${show(value)}; use ${/^[aeiou]/i.test(type) ? "an" : "a"} ${type}`, reason);
  }
  if (type === "string" && /\p{Surrogate}/u.test(value)) {
    throw invalid(`${what} has half of a surrogate pair, which UTF-8 cannot store; use toWellFormed()`, reason);
  }
}

/**
 * Returns a short text for any wrong argument.
 * @param {unknown} value
 */
export function show(value) {
  return inspect(value, { depth: 0, maxArrayLength: 3, maxStringLength: 80, breakLength: Infinity }).slice(0, 120);
}
