import assert from "node:assert/strict";
import { beforeEach, test } from "node:test";
import { Guarantee } from "../src/guarantee.js";

let steady, wall, guarantee;

beforeEach((t) => {
  [steady, wall, guarantee] = [1000, 5000, new Guarantee(10_000)];
  t.mock.method(performance, "now", () => steady);
  t.mock.method(Date, "now", () => wall);
});

test("it counts from the ping and keeps a margin", () => {
  const sequence = guarantee.ping();
  assert.equal(guarantee.leftMs(), 0);
  steady += 4000;
  wall += 4000;
  guarantee.pong(sequence, 9000);
  assert.equal(guarantee.leftMs(), 4500);
});

test("an unknown or repeated pong extends nothing", () => {
  guarantee.pong(guarantee.ping(), 2000);
  guarantee.pong(1, 9000);
  guarantee.pong(7, 9000);
  assert.equal(guarantee.leftMs(), 1500);
});

test("a sleep of the machine ends it until a later ping is answered", () => {
  guarantee.pong(guarantee.ping(), 9000);
  const before = guarantee.ping();
  wall += 60_000;
  guarantee.pong(before, 9000);
  assert.equal(guarantee.leftMs(), 0);
  guarantee.pong(guarantee.ping(), 9000);
  assert.equal(guarantee.leftMs(), 8500);
});

test("a clock that is set back does not extend it", () => {
  guarantee.pong(guarantee.ping(), 9000);
  wall -= 60_000;
  steady += 9000;
  assert.equal(guarantee.leftMs(), 0);
});

test("a sleep also ends it after the clock was set back", () => {
  guarantee.pong(guarantee.ping(), 9000);
  wall -= 3_600_000;
  steady += 1000;
  guarantee.pong(guarantee.ping(), 9000);
  wall += 60_000;
  assert.equal(guarantee.leftMs(), 0);
});
