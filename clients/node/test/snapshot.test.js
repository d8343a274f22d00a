import assert from "node:assert/strict";
import { test } from "node:test";
import { inspect } from "node:util";
import { Snapshot } from "../src/snapshot.js";

test("snapshots follow a map, and never change", () => {
  const [model, kept] = [new Map(), []];
  let [snapshot, seed] = [new Snapshot([]), 1];
  const random = (limit) => (seed = (seed * 48271) % 2147483647) % limit;
  for (let revision = 0; revision < 30_000; revision++) {
    const key = `${random(1000)}`;
    const item = Math.floor(revision / 10_000) % 2 === 0 && random(4) ? { key, value: { revision }, bound: true } : undefined;
    if (item) model.set(key, item.value);
    else model.delete(key);
    snapshot = Snapshot.after(snapshot, [{ key, item }]);
    if (revision % 500 === 0) kept.push([snapshot, [...model].sort(([a], [b]) => (a < b ? -1 : 1))]);
  }
  for (const [snapshot, entries] of kept) {
    assert.deepEqual([...snapshot], entries);
    assert.deepEqual([snapshot.size, Snapshot.boundKeys(snapshot)], [entries.length, entries.length]);
    assert.ok(entries.every(([key, value]) => snapshot.get(key) === value) && !snapshot.has("missing"));
  }
});

test("a snapshot is a Map for its readers, and cannot be cloned as an empty one", () => {
  const snapshot = new Snapshot([{ key: "a", value: 1, bound: false }]);
  const seen = [];
  snapshot.forEach((value, key) => seen.push(key, value));
  assert.ok(snapshot instanceof Map);
  assert.deepEqual([seen, [...snapshot.keys()], [...snapshot.values()]], [["a", 1], ["a"], [1]]);
  assert.equal(inspect(snapshot), inspect(new Map(snapshot)));
  assert.throws(() => structuredClone(snapshot), { name: "DataCloneError" });
});
