import { inspect } from "node:util";
import { invalid } from "./errors.js";

/** @import { Value } from "./values.js" */
/** @typedef {{ key: string, value: Readonly<Value>, bound: boolean }} Item */

/** The size of a new chunk. A chunk is split when it has twice as many items. */
const CHUNK_ITEMS = 128;

/**
 * The values of a cache at one revision, sorted by key. A change copies one chunk and the list of chunks, and shares the
 * rest, which a native Map cannot do.
 * @implements {ReadonlyMap<string, Readonly<Value>>}
 */
export class Snapshot {
  /**
   * No chunk is empty.
   * @type {Item[][]}
   */
  #chunks = [];
  #size = 0;
  #bound = 0;
  // Because of these properties, structuredClone fails, and does not return an empty object.
  set = refuse;
  delete = refuse;
  clear = refuse;

  /** @param {Item[]} sorted */
  constructor(sorted) {
    for (let i = 0; i < sorted.length; i += CHUNK_ITEMS) this.#chunks.push(sorted.slice(i, i + CHUNK_ITEMS));
    for (const item of sorted) this.#count(item, 1);
    Object.freeze(this);
  }

  /**
   * Returns the snapshot after these changes. A change without an item is a deletion.
   * @param {Snapshot} before
   * @param {{ key: string, item?: Item }[]} changes
   */
  static after(before, changes) {
    const after = new Snapshot([]);
    const chunks = (after.#chunks = before.#chunks.slice());
    [after.#size, after.#bound] = [before.#size, before.#bound];
    for (const { key, item } of changes) {
      const { at, index, found } = after.#find(key);
      if (found) after.#count(found, -1);
      if (item) after.#count(item, 1);
      const chunk = (chunks[at] ?? []).toSpliced(index, found ? 1 : 0, ...(item ? [item] : []));
      if (!chunk.length) chunks.splice(at, 1);
      else if (chunk.length < 2 * CHUNK_ITEMS) chunks[at] = chunk;
      else chunks.splice(at, 1, chunk.slice(0, CHUNK_ITEMS), chunk.slice(CHUNK_ITEMS));
    }
    return after;
  }

  /** @param {Snapshot} snapshot */
  static boundKeys(snapshot) {
    return snapshot.#bound;
  }

  get size() {
    return this.#size;
  }

  /** @param {string} key */
  get(key) {
    return this.#find(key).found?.value;
  }

  /** @param {string} key */
  has(key) {
    return Boolean(this.#find(key).found);
  }

  keys() {
    return this.#items().map(({ key }) => key);
  }

  values() {
    return this.#items().map(({ value }) => value);
  }

  entries() {
    return this.#items().map(({ key, value }) => /** @type {[string, Readonly<Value>]} */ ([key, value]));
  }

  [Symbol.iterator]() {
    return this.entries();
  }

  /**
   * @param {(value: Readonly<Value>, key: string, map: ReadonlyMap<string, Readonly<Value>>) => void} action
   * @param {unknown} [self]
   */
  forEach(action, self) {
    for (const { key, value } of this.#items()) action.call(self, value, key, this);
  }

  [inspect.custom]() {
    return new Map(this);
  }

  #items() {
    return this.#chunks.values().flatMap((chunk) => chunk);
  }

  /**
   * Returns the place that a key has or would get.
   * @param {string} key
   */
  #find(key) {
    const at = Math.max(0, countWhile(this.#chunks, (chunk) => chunk[0].key <= key) - 1);
    const chunk = this.#chunks[at] ?? [];
    const index = countWhile(chunk, (item) => item.key < key);
    return { at, index, found: index < chunk.length && chunk[index].key === key ? chunk[index] : undefined };
  }

  /**
   * @param {Item} item
   * @param {number} sign
   */
  #count({ bound }, sign) {
    this.#size += sign;
    if (bound) this.#bound += sign;
  }
}
Object.setPrototypeOf(Snapshot.prototype, Map.prototype); // for instanceof

/**
 * A binary search for the number of items at the start for which a condition is true.
 * @template T
 * @param {T[]} items
 * @param {(item: T) => boolean} condition
 */
function countWhile(items, condition) {
  let low = 0;
  for (let high = items.length; low < high; ) {
    const middle = (low + high) >> 1;
    if (condition(items[middle])) low = middle + 1;
    else high = middle;
  }
  return low;
}

function refuse() {
  throw invalid("The values of a cache cannot be changed. Write with the client, or copy them with new Map(values).");
}
