// Checks names, values and numbers before they are sent. Nothing here converts one type into another.
import { isAnyArrayBuffer } from "node:util/types";
import { check, checkType, invalid, show } from "./errors.js";

// The HTTP port would refuse a much larger value with another reason.
const VALUE_BYTES_MAX = 1 << 20;
/** The value of a candidate or a bound key. The sidecar ends the whole stream after a line that is too long. */
export const CLAIM_BYTES_MAX = 4096;

/**
 * Returns a copy of the bytes of a value.
 * @param {string | Uint8Array} value
 */
export function toData(value, bytesMax = VALUE_BYTES_MAX) {
  if (typeof value === "string") checkType("the value", value, "string");
  else if (!isBytes(value) && !isAnyArrayBuffer(value)) {
    throw invalid(`the value is ${show(value)}; use a string or a Uint8Array, such as the result of JSON.stringify`);
  }
  const data = Buffer.from(isAnyArrayBuffer(value) ? new Uint8Array(value) : value);
  check(data.length <= bytesMax, `the value has ${data.length} bytes; allowed: ${bytesMax}`, "VALUE_TOO_LARGE");
  return data;
}

/**
 * @param {string | Uint8Array} value
 * @param {number} [bytesMax]
 */
export function toBase64(value, bytesMax) {
  return toData(value, bytesMax).toString("base64");
}

/**
 * Buffer.from would cut each item of a wider array to one byte.
 * @param {unknown} value
 */
export function isBytes(value) {
  return ArrayBuffer.isView(value) && Reflect.get(value, "BYTES_PER_ELEMENT") === 1;
}

/**
 * @param {string} name
 * @param {bigint | number} number
 */
export function toNumber(name, number, greatest = 2n ** 63n - 1n) {
  const allowed = (typeof number === "bigint" || Number.isSafeInteger(number)) && number >= 0 && number <= greatest;
  if (!allowed) throw invalid(`${name} is ${show(number)}; allowed: a whole number from 0 to ${greatest}`);
  return `${number}`;
}

/**
 * The empty prefix covers no key of another namespace.
 * @param {string} prefix
 * @param {string} key
 */
export function isUnder(prefix, key) {
  return key.startsWith(prefix) && (prefix !== "" || !key.startsWith("@"));
}

/**
 * The sidecar checks the characters. It would read a missing prefix as all keys.
 * @param {"key" | "prefix" | "name"} kind
 * @param {string} name
 */
export function toName(kind, name) {
  checkType(`the ${kind}`, name, "string", "NAME_INVALID");
  return name;
}
