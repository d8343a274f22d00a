// Waits survive, and limits hold.
import assert from "node:assert/strict";
import { test } from "node:test";
import { LockTimeout } from "@synod/client";
import { isLate, logged, namespace, PATIENCE_MS, queued, sidecar, startProxy, synod, until } from "./fixture.js";

const times = (length, each) => Array.from({ length }, (_, i) => each(i));

test("a wait outlives an outage that is longer than the timeout", async (t) => {
  const proxy = await startProxy(t);
  const client = proxy.client({ timeoutMs: 300 });
  await until(() => client.keys().catch(() => false));
  const hold = await synod.lock("a");
  const waiting = client.lock("a");
  await until(() => queued("a"));
  proxy.down = true;
  proxy.cut();
  await assert.rejects(client.lock("b", { waitMs: 0 }), { code: "SIDECAR_UNAVAILABLE", message: /check its log/ });
  await assert.rejects(client.get("k"), { code: "SIDECAR_UNAVAILABLE" });
  proxy.down = false;
  await hold.release();
  await (await waiting).release();
  assert.match(logged.join("\n"), /^.*has no session.*\n.*connected.*$/);
});

test("on a silent connection, a limit holds, and a wait without one moves on", { timeout: PATIENCE_MS }, async (t) => {
  const proxy = await startProxy(t);
  const client = proxy.client({ ttlMs: 3_600_000, timeoutMs: 3_600_000 });
  const pings = t.mock.method(globalThis, "setInterval");
  await client.withLock("a", {}, () => {});
  proxy.silence();
  const waiting = client.lock("a");
  await assert.rejects(client.lock("b", { waitMs: 1 }), { unavailable: true });
  times(11, pings.mock.calls[0].arguments[0]);
  await (await waiting).release();
});

test("a read is repeated", async (t) => {
  const proxy = await startProxy(t);
  proxy.down = true;
  const read = proxy.client().get("k");
  await until(() => proxy.refused);
  proxy.down = false;
  assert.equal(await read, undefined);
});

test("a crowd at one lock takes turns, and does not hinder another lock", async () => {
  const hold = await synod.lock("a");
  const order = [];
  const crowd = times(5000, (i) => synod.withLock("a", {}, () => order.push(i)).catch((error) => error.code));
  await synod.lock("b", { waitMs: 0 });
  await assert.rejects(synod.lock("a", { waitMs: 0 }), LockTimeout);
  await assert.rejects(synod.lock("a", { waitMs: 1 }), isLate);
  await Promise.all([hold.release(), ...crowd.slice(0, 30)]);
  await synod.close({ force: true });
  assert.deepEqual(order.slice(0, 30), times(30, Number));
  assert.equal(await crowd.at(-1), "CLIENT_CLOSED");
});

test("the queue does not limit readers and semaphores", async () => {
  await Promise.all(times(20, () => synod.lock("a", { shared: true, waitMs: PATIENCE_MS })));
  await Promise.all(times(20, () => synod.lock("b", { permits: 20, waitMs: 0 })));
});

test("claims above the limit of the sidecar wait for space", async () => {
  const client = sidecar.client({ namespace, ttlMs: 3_600_000 });
  const terms = await Promise.all(times(256, (i) => client.lead(`e${i}`)));
  const waiting = client.lead("last", { waitMs: PATIENCE_MS });
  await client.lock("a");
  await terms[0].release();
  await waiting;
  await client.close({ force: true });
});

test("a thousand simultaneous writes succeed, and all pages of their keys are listed", async () => {
  const client = sidecar.client({ timeoutMs: 600_000 });
  const keys = times(1001, (i) => `k/${i}`).sort();
  await Promise.all([...keys, "other"].map((key) => client.put(key, "")));
  assert.deepEqual(await client.keys("k/"), keys);
  assert.deepEqual(await client.keys(), [...keys, "other"]);
});
