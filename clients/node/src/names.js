import { createHash } from "node:crypto";
import * as zlib from "node:zlib";
import { check } from "./errors.js";

/**
 * Returns a valid name for any text, such as `order:42`. All clients of Synod return the same name for the same text.
 * A valid name of at most 160 characters is returned as it is.
 * @param {string} text
 */
export function escape(text) {
  check(typeof text === "string", `the text has the type ${typeof text}; use a string`);
  if (/^[\w./-]{1,160}$/.test(text)) return text;
  const hash = createHash("sha256").update(utf8(text)).digest("hex");
  return `${text.replace(/[^\w./-]/gu, "_").slice(0, 64)}.${hash.slice(0, 32)}`;
}

/**
 * The CRC-32 of a key, which is the same in all clients.
 * @param {string | Uint8Array} key
 */
export function crc32(key) {
  return zlib.crc32(typeof key === "string" ? utf8(key) : key);
}

/**
 * Java encodes half of a surrogate pair as a question mark.
 * @param {string} text
 */
function utf8(text) {
  return Buffer.from(text.replace(/\p{Surrogate}/gu, "?"));
}
