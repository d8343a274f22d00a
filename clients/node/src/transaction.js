import { toBase64, toName, toNumber } from "./data.js";
import { check, checkType, invalid, show } from "./errors.js";
import { claimOf, Grant } from "./hold.js";
import { readOptions } from "./options.js";

/** @import { Change, Condition, Entry, Operation, Result, Value } from "./values.js" */

/** @type {Record<string, string>} */
const RELATIONS = { "==": "RELATION_EQUAL", "!=": "RELATION_NOT_EQUAL", "<": "RELATION_LESS", ">": "RELATION_GREATER" };

/**
 * @param {"key" | "prefix"} kind
 * @param {string} name
 */
export function toRange(kind, name) {
  return { range: { [kind]: toName(kind, name) } };
}

/** @param {Condition} condition */
export function toCompare(condition) {
  checkType("a condition", condition, "object");
  const { key, is = "==", ...given } = /** @type {any} */ (condition);
  toName("key", key);
  check(typeof is === "string" && Object.hasOwn(RELATIONS, is), `the relation is ${show(is)}; allowed: ==, !=, < and >`);
  const [field, ...others] = Object.keys(given);
  const known = ["revision", "createRevision", "version", "value", "exists"].includes(field) && !others.length;
  check(known, `the condition on "${key}" needs exactly one of revision, createRevision, version, value and exists`);
  if (field === "exists") {
    check(is === "==", `the condition on "${key}" has is beside exists; use only exists, with true or false`);
    checkType("exists", given.exists, "boolean");
    return { key, exists: given.exists };
  }
  const operand = field === "value" ? toBase64(given.value) : toNumber(field, given[field]);
  return { key, relation: RELATIONS[is], [field === "revision" ? "modRevision" : field]: operand };
}

/** @param {Operation} operation */
export function toOperation(operation) {
  checkType("an operation", operation, "object");
  const [kind, ...others] = ["put", "delete", "deletePrefix", "get", "list"].filter((kind) => kind in operation);
  check(Boolean(kind) && !others.length, "an operation needs exactly one of put, delete, deletePrefix, get and list");
  const { [kind]: name, value, boundTo, limit = 0 } = readOptions(`the operation ${kind}`, /** @type {any} */ (operation));
  if (kind === "delete") return { delete: toRange("key", name) };
  if (kind === "deletePrefix") return { delete: toRange("prefix", name) };
  if (kind === "get") return { read: toRange("key", name) };
  if (kind === "list") return { read: { ...toRange("prefix", name), limit: toNumber("limit", limit, 2n ** 31n - 1n) } };
  const boundSessionId = boundTo === undefined ? undefined : sessionKeyOf(boundTo);
  return { put: { key: toName("key", name), value: toBase64(value), boundSessionId } };
}

/**
 * Returns the secret key of the session in which a hold was granted.
 * @param {unknown} grant
 */
function sessionKeyOf(grant) {
  if (!(grant instanceof Grant)) throw invalid(`boundTo is ${show(grant)}; use a hold`);
  claimOf(grant).ensureHeld();
  return claimOf(grant).session?.key();
}

/**
 * @param {{ value: string, modRevision: string }} stored
 * @returns {Value}
 */
export function toValue({ value, modRevision }) {
  return { data: Buffer.from(value, "base64"), revision: BigInt(modRevision) };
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
