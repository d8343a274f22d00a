// A lock lasts as long as its work.
import assert from "node:assert/strict";
import { once } from "node:events";
import { test } from "node:test";
import { LockLost, LockTimeout } from "@synod/client";
import { lastValueFrom, of } from "rxjs";
import { begin, call, isTaken, logged, namespace, PATIENCE_MS, run, sidecar, startProxy, synod, until } from "./fixture.js";

/** No session of these tests ends by itself. */
const ttlMs = 3_600_000;
const patiently = { waitMs: PATIENCE_MS };

test("the other tasks of a failed callback get their signal", async () => {
  let signal;
  const work = (hold) => {
    signal = hold.signal;
    throw new RangeError();
  };
  await assert.rejects(synod.withLock("a", {}, work), RangeError);
  assert.equal(signal.reason.code, "WORK_FAILED");
  await synod.lock("a", { waitMs: 0 });
});

test("a lock whose guarantee has ended is kept until the callback ends", async (t) => {
  const client = sidecar.client({ namespace, ttlMs, log: (line) => logged.push(line) });
  const { hold, finish } = await begin((work) => client.withLock("a", {}, work));
  const clock = t.mock.method(Date, "now", () => Infinity);
  assert.equal(hold.held, false);
  clock.mock.restore();
  await client.lock("b");
  await isTaken("a");
  assert.equal(hold.held, false);
  await assert.rejects(finish(), { code: "GUARANTEE_ENDED" });
  await synod.lock("a", patiently);
  assert.match(logged.join(), /"a" was lost/);
});

test("a session that was given up is closed when its work has ended", async (t) => {
  const proxy = await startProxy(t);
  const client = proxy.client({ ttlMs });
  const { hold, finish } = await begin((work) => client.withLock("a", {}, work));
  proxy.cut();
  await once(hold.signal, "abort");
  await client.lock("b");
  await isTaken("a");
  proxy.down = true;
  await assert.rejects(finish(), LockLost);
  await until(() => proxy.refused);
  proxy.down = false;
  await synod.lock("a", patiently);
});

test("a candidate does not wait behind its previous session", async (t) => {
  const proxy = await startProxy(t);
  const candidate = proxy.client({ ttlMs }).candidate("e");
  const first = await candidate.whileLeading({}, (hold) => hold);
  proxy.cut();
  await once(first.signal, "abort");
  assert.ok((await candidate.waitUntilElected(patiently)).token > first.token);
  await candidate.close();
});

test("closing a client signals, waits for callbacks, and then releases", async () => {
  const client = sidecar.client({ namespace, ttlMs });
  const { hold, finish } = await begin((work) => client.withLock("a", {}, work));
  const plain = await client.lock("plain");
  let closed = false;
  const closing = client.close().then(() => (closed = true));
  assert.ok(hold.signal.aborted && plain.signal.aborted);
  await isTaken("plain");
  await plain.release();
  await synod.lock("plain", patiently);
  await client.put("progress", "saved");
  await isTaken("a");
  assert.equal(closed, false);
  await Promise.all([assert.rejects(finish(), { code: "CLIENT_CLOSED" }), closing]);
  await synod.lock("a", patiently);
});

test("a callback can close its own candidate and client", { timeout: PATIENCE_MS }, async () => {
  const client = sidecar.client({ namespace, ttlMs });
  const candidate = client.candidate("e");
  const work = async () => {
    await candidate.close();
    await client.close();
    await isTaken("a");
    assert.ok(await synod.leader("e"));
  };
  await assert.rejects(candidate.whileLeading({}, () => client.withLock("a", {}, work)), LockLost);
  await Promise.all([synod.lock("a"), synod.lead("e")]);
});

test("closing a candidate signals, waits for its callbacks, and then resigns", async () => {
  const candidate = sidecar.client({ namespace, ttlMs }).candidate("e");
  const { hold, finish } = await begin((work) => candidate.ifLeader(work));
  const closing = candidate.close();
  assert.ok(hold.signal.aborted);
  await assert.rejects(synod.lead("e", { waitMs: 0 }), LockTimeout);
  await Promise.all([assert.rejects(finish(), LockLost), closing]);
  assert.equal(await synod.leader("e"), undefined);
  await assert.rejects(candidate.waitUntilElected(), { code: "CANDIDATE_CLOSED" });
});

test("a leader resigns and campaigns again if its main work fails, but not if a job fails", async () => {
  const candidate = sidecar.client({ namespace, ttlMs }).candidate("e");
  const first = await candidate.whileLeading({}, (hold) => hold);
  await assert.rejects(candidate.ifLeader(() => Promise.reject(new RangeError())), RangeError);
  assert.ok(await candidate.ifLeader(() => first.held));
  await assert.rejects(candidate.whileLeading({}, () => Promise.reject(new RangeError())), RangeError);
  assert.ok(first.signal.aborted);
  assert.ok((await candidate.waitUntilElected(patiently)).token > first.token);
});

test("a job at the start runs at the leader, and is skipped at a standby", async () => {
  assert.equal(await synod.candidate("e").ifLeader(() => "ran"), "ran");
  for (const client of [sidecar.client({ namespace, identity: "standby" }), synod]) {
    const standby = client.candidate("e");
    assert.equal(await standby.ifLeader(assert.fail), undefined);
    await client.withLock("a", {}, () => assert.rejects(standby.waitUntilElected({ waitMs: 1 }), LockTimeout));
  }
  assert.match(JSON.stringify(await call("ElectionService/ListCandidates", { name: "e" })), /"ownerId":"standby"/);
  assert.deepEqual(logged, []);
});

test("a candidate that is refused says so", async () => {
  await assert.rejects(synod.candidate("a:b").waitUntilElected(), { code: "NAME_INVALID" });
  await until(() => logged.some((line) => line.includes("does not lead")));
  await synod.close();
});

test("work that would run after the release is refused", async () => {
  async function* steps() {}
  for (const work of [steps, function* () {}, () => steps()]) await assert.rejects(synod.withLock("a", {}, work), /generator/);
  await assert.rejects(synod.withLock("a", {}, async () => of(1)), /lastValueFrom/);
  assert.equal(await synod.withLock("a", { waitMs: 0 }, () => lastValueFrom(of(1))), 1);
});

test("a callback that returns an array of promises keeps its lock until all have ended", async () => {
  const check = () => isTaken("a");
  const work = () => [Promise.reject(new RangeError()), check().then(check)];
  let tasks;
  await assert.rejects(synod.withLock("a", {}, () => (tasks = work())), RangeError);
  await tasks[1];
});

test("a lost hold that is never released does not keep the process alive", async () => {
  const program = `import { Client } from "@synod/client";
    const hold = await new Client({ ttlMs: ${ttlMs} }).lock("a");
    Date.now = () => Infinity;
    console.log(hold.held);`;
  assert.equal(await run("module", program), "false\n");
});
