import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { Turn } from "../src/turns.js";

test("a turn outlasts a slow call, but not a slow function", async (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const line = { queues: new Map(), waiting: 0, timeoutMs: 600_000, progressMs: 0 };
  const [first, second] = [new Turn(line), new Turn(line)];
  let [hasBegun, answer] = [false, undefined];
  await first.take(["a"]);
  void second.take(["a"]).then(() => (hasBegun = true));
  const beginsAfter = (ms) => (t.mock.timers.tick(ms), setImmediate().then(() => hasBegun));

  const call = first.during(new Promise((resolve) => (answer = resolve)));
  assert.equal(await beginsAfter(60_000), false);
  answer();
  await call;
  assert.equal(await beginsAfter(999), false);
  assert.equal(await beginsAfter(1), true);
  second.end(true);
  assert.equal(line.queues.size, 0);
});
