// The one place where the options of all calls are checked. JavaScript would ignore each mistake in them.
import { isPromise } from "node:util/types";
import { check, checkType, invalid, show } from "./errors.js";

const WAIT = ["waitMs", "signal"];
const LOCK = [...WAIT, "shared", "permits"];
const JOB = ["zone", "catchUpMs", "attempts", "retries", "timeLimitMs", "finishWithinMs", "signal"];
const WATCH = ["signal", "onCurrent"];
const CHANGES = ["fromRevision", "signal"];

/**
 * The options of each call. A call that is missing here has none.
 * @type {Record<string, string[]>}
 */
const OPTIONS = {
  "new Client": ["endpoint", "namespace", "tokenFile", "identity", "ttlMs", "timeoutMs", "log"],
  close: ["force"],
  lock: LOCK,
  withLock: LOCK,
  lockAll: [...WAIT, "shared"],
  withLocks: [...WAIT, "shared"],
  bind: WAIT,
  register: [...WAIT, "whileReady"],
  lead: [...WAIT, "value"],
  candidate: ["value", "onError"],
  waitUntilElected: WAIT,
  whileLeading: WAIT,
  runJob: JOB,
  runDue: JOB,
  group: ["shards", "value", "maxShards", "finishWithinMs", "settleAfterMs", "returnWithinMs"],
  locate: [...WAIT, "localOnly"],
  observe: WATCH,
  watch: WATCH,
  changes: CHANGES,
  batches: CHANGES,
  get: ["atRevision"],
  list: ["atRevision"],
  pages: ["size", "atRevision"],
  put: ["ifRevision", "whileHeld"],
  delete: ["ifRevision", "whileHeld"],
  update: ["whileHeld"],
  transact: ["whileHeld"],
  cache: ["onChange", "initial"],
  deletePrefix: ["whileHeld"],
  commit: ["when", "then", "otherwise", "whileHeld"],
  "the operation put": ["put", "value", "boundTo"],
  "the operation delete": ["delete"],
  "the operation deletePrefix": ["deletePrefix"],
  "the operation get": ["get"],
  "the operation list": ["list", "limit"],
};

/** The types of options. The others are checked where they are converted. */
const TYPES = {
  string: ["endpoint", "namespace", "tokenFile", "identity", "zone"],
  number: [
    ...["ttlMs", "timeoutMs", "waitMs", "catchUpMs", "timeLimitMs", "finishWithinMs", "settleAfterMs", "returnWithinMs"],
    ...["permits", "attempts", "retries", "shards", "maxShards"],
  ],
  boolean: ["shared", "localOnly", "whileReady", "force"],
  function: ["log", "onError", "onCurrent", "onChange"],
  array: ["when", "then", "otherwise"],
  AbortSignal: ["signal"],
};
const TYPE_OF = new Map(Object.entries(TYPES).flatMap(([type, names]) => names.map((name) => [name, type])));

/** A guard is an option without which a call is weaker, so it cannot be empty. Each has the advice for that case. */
const GUARDS = new Map(Object.entries({
  whileHeld: "Pass a hold, or the candidate instead of candidate.hold",
  ifRevision: "Pass a revision, or 0n if the key must not exist",
  when: "Pass at least one condition",
  boundTo: "Pass a hold",
  atRevision: "Pass a revision",
  fromRevision: "Pass a revision",
}));

/**
 * Returns a copy of the options of a call, without the empty ones.
 * @template {object} T
 * @param {string} call
 * @param {T | undefined} given
 * @param {unknown} [surplus] the argument after the last one
 * @returns {T}
 */
export function readOptions(call, given, surplus) {
  const known = OPTIONS[call] ?? [];
  checkNames(call, given, known, known.length ? `Its options are ${known.join(", ")}.` : "It has no options.");
  checkNames(call, surplus, [], "The call has one argument too many.");
  /** @type {any} */
  const options = {};
  for (const name of known) {
    const value = given && name in given ? readOption(call, name, Reflect.get(given, name)) : undefined;
    if (value !== undefined) options[name] = value;
  }
  return options;
}

/**
 * @param {string} call
 * @param {any} given
 * @param {string[]} known
 * @param {string} advice
 */
function checkNames(call, given, known, advice) {
  if (given === undefined) return;
  if (!isOptions(given)) throw invalid(`${call} got ${show(given)} in the place of its options. ${advice}`);
  for (const name in given) {
    const isMethod = !Object.hasOwn(given, name) && typeof given[name] === "function"; // as of an AbortController
    check(known.includes(name) || isMethod, `${call} has no option ${name}. ${advice}`);
  }
}

/**
 * A fence, a signal or a promise is an object too, but it belongs into an option, or must be awaited.
 * @param {any} given
 */
function isOptions(given) {
  if (typeof given !== "object" || given === null || Symbol.iterator in given || isPromise(given)) return false;
  const isFence = "ensureHeld" in given || "isLeader" in given || ("name" in given && "token" in given);
  return !isFence && !("aborted" in given);
}

/**
 * @param {string} call
 * @param {string} name
 * @param {unknown} value
 */
function readOption(call, name, value) {
  const advice = GUARDS.get(name);
  const isMissing = value === undefined || value === null;
  if (advice && (isMissing || (Array.isArray(value) && !value.length))) {
    throw invalid(`${name} of ${call} is ${show(value)}, and so would have no effect. ${advice}, or leave the option out.`);
  }
  if (isMissing) return undefined;
  const type = TYPE_OF.get(name);
  if (type) checkType(name, value, type);
  return value;
}
