import { check } from "./errors.js";
import { Grant, LockSet, sessionKeyOf } from "./hold.js";

/** @import { Change, Condition, Conditions, Entry, Operation, Result } from "./values.js" */

const VALUE_BYTES_MAX = 1 << 20;
/** @type {Record<string, string>} */
const RELATIONS = { "==": "RELATION_EQUAL", "!=": "RELATION_NOT_EQUAL", "<": "RELATION_LESS", ">": "RELATION_GREATER" };

/**
 * The HTTP port would refuse a much larger value with another reason.
 * @param {string | Uint8Array} value
 */
export function toData(value) {
  check(typeof value === "string" || (typeof value === "object" && value !== null), `the value is ${value}; use a string or bytes`);
  const data = Buffer.from(value);
  check(data.length <= VALUE_BYTES_MAX, `the value has ${data.length} bytes; allowed: ${VALUE_BYTES_MAX}`, "VALUE_TOO_LARGE");
  return data;
}

/**
 * @param {string} name
 * @param {bigint | number} number
 */
export function toNumber(name, number, greatest = 2n ** 63n - 1n) {
  const allowed = (typeof number === "bigint" || Number.isSafeInteger(number)) && number >= 0 && number <= greatest;
  check(allowed, `${name} is ${number}; allowed: 0 to ${greatest}`);
  return `${number}`;
}

/**
 * A range without a string would mean all keys.
 * @param {"key" | "prefix"} kind
 * @param {string} name
 */
export function toRange(kind, name) {
  check(typeof name === "string", `the ${kind} is ${name}; use a string`, "NAME_INVALID");
  return { range: { [kind]: name } };
}

/** @param {Conditions} conditions */
export function toFields({ ifRevision, whileHeld }) {
  const fences = [whileHeld ?? []].flat().flatMap((fence) => {
    if (fence instanceof Grant) fence.ensureHeld();
    if (fence instanceof LockSet) return [...fence.tokens].map(([name, token]) => toFence(name, token));
    check(fence?.token !== undefined, "whileHeld has no token; use a hold, a set of locks, or { name, token }");
    return [toFence(fence.name, fence.token, fence.kind)];
  });
  return { ifModRevision: ifRevision?.toString(), fences };
}

/**
 * @param {string} name
 * @param {bigint} token
 */
function toFence(name, token, kind = "lock") {
  return { kind: `CLAIM_KIND_${kind.toUpperCase()}`, name, fencingToken: `${token}` };
}

/** @param {Condition} condition */
export function toCompare(condition) {
  const { key, is = "==", ...given } = /** @type {any} */ (condition);
  check(Object.hasOwn(RELATIONS, is), `the relation is "${is}"; allowed: ==, !=, < and >`);
  const [field, ...others] = Object.keys(given);
  const known = ["revision", "createRevision", "version", "value", "exists"].includes(field) && !others.length;
  check(known, `the condition on "${key}" needs exactly one of revision, createRevision, version, value and exists`);
  if (field === "exists") return { key, exists: given.exists };
  const operand = field === "value" ? toData(given.value).toString("base64") : toNumber(field, given[field]);
  return { key, relation: RELATIONS[is], [field === "revision" ? "modRevision" : field]: operand };
}

/** @param {Operation} operation */
export function toOperation(operation) {
  const kinds = ["put", "delete", "deletePrefix", "get", "list"].filter((kind) => kind in operation);
  check(kinds.length === 1, "an operation needs exactly one of put, delete, deletePrefix, get and list");
  if ("delete" in operation) return { delete: toRange("key", operation.delete) };
  if ("deletePrefix" in operation) return { delete: toRange("prefix", operation.deletePrefix) };
  if ("get" in operation) return { read: toRange("key", operation.get) };
  if ("list" in operation) {
    return { read: { ...toRange("prefix", operation.list), limit: toNumber("limit", operation.limit ?? 0, 2n ** 31n - 1n) } };
  }
  const boundSessionId = operation.boundTo && sessionKeyOf(operation.boundTo);
  return { put: { key: operation.put, value: toData(operation.value).toString("base64"), boundSessionId } };
}

/**
 * @param {Record<string, string>} stored
 * @returns {Entry}
 */
export function toEntry({ key, value, modRevision, createRevision, version, boundSessionId }) {
  return {
    key,
    data: Buffer.from(value, "base64"),
    revision: BigInt(modRevision),
    createRevision: BigInt(createRevision),
    version: BigInt(version),
    bound: boundSessionId !== "0",
  };
}

/**
 * @param {any} event
 * @returns {Change}
 */
export function toChange({ put, deletion }) {
  const entry = put && toEntry(put);
  return { key: (put ?? deletion).key, revision: entry?.revision ?? BigInt(deletion.revision), entry };
}

/**
 * @param {any} result
 * @returns {Result}
 */
export function toResult({ found, deleted }) {
  return { entries: found?.values.map(toEntry) ?? [], count: (found ?? deleted)?.count ?? 0, more: found?.more ?? false };
}
