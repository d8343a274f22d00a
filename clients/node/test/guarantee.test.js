import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { Guarantee } from "../src/guarantee.js";

// The table that all implementations share.
const [names, ...rows] = readFileSync(new URL("../../../tests/clients/guarantee-cases.txt", import.meta.url), "utf8")
  .split("\n")
  .filter((line) => line && !line.startsWith("#"))
  .map((line) => line.split(/ *\| */));

for (const row of rows) {
  test(`a guarantee counts as the table says: ${row[1]}`, (t) => {
    let [steady, wall] = [1_000_000, 5_000_000];
    t.mock.method(performance, "now", () => steady);
    t.mock.method(Date, "now", () => wall);
    const guarantee = new Guarantee(Number(row[0]));
    const events = {
      send: () => guarantee.ping(),
      answer: (sequence, ms) => guarantee.pong(sequence, ms),
      pass: (ms) => ([steady, wall] = [steady + ms, wall + ms]),
      sleep: (ms) => (wall += ms),
      back: (ms) => (wall -= ms),
    };

    for (const event of row[1].split(", ")) {
      const [name, ...numbers] = event.split(" ");
      events[name](...numbers.map(Number));
    }

    assert.equal(guarantee.leftMs(), Number(row[names.indexOf("node")]));
  });
}
