// What only the Node client does with values and sets of locks. tests/clients/value-cases.txt has the rest.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { LockLost, RevisionCompacted } from "@synod/client";
import { breakLock, listen, PATIENCE_MS, sidecar, startProxy, synod, until } from "./fixture.js";
import { startScript } from "./script.js";

test("a candidate is a fence for the leadership that it has when the call begins", async () => {
  const candidate = synod.candidate("e");
  await assert.rejects(synod.put("k", "early", { whileHeld: candidate }), { code: "NOT_LEADER", maybeApplied: false });
  const first = await candidate.whileLeading({}, (hold) => hold);
  await synod.put("k", "first", { whileHeld: [candidate] });
  const change = async () => {
    await assert.rejects(candidate.whileLeading({}, assert.fail));
    assert.ok((await candidate.waitUntilElected()).token > first.token);
    return "second";
  };
  await assert.rejects(synod.update("k", change, { whileHeld: candidate }), LockLost);
  assert.equal(`${(await synod.get("k")).data}`, "first");
});

test("holds fence the writes of a client of another namespace", async () => {
  const candidate = synod.candidate("e");
  await candidate.waitUntilElected();
  const whileHeld = [candidate, await synod.lock("a"), await synod.lockAll(["b", "@other/c"])];
  assert.ok(await sidecar.client().put("k", "v", { whileHeld }));
  await candidate.close();
});

test("a fence survives JSON", async () => {
  for (const hold of [await synod.lead("e"), await synod.lockAll(["a", "b"])]) {
    const whileHeld = JSON.parse(JSON.stringify(hold.fence));
    await synod.put("k", "v", { whileHeld });
    await hold.release();
    await assert.rejects(synod.put("k", "v", { whileHeld }), { code: "FENCING_TOKEN_STALE" });
  }
});

test("a buffer that changes after the call does not change what is stored", async () => {
  const value = Buffer.from("a");
  const candidate = synod.candidate("e", { value });
  const put = synod.put("k", value);
  value.write("b");
  await Promise.all([put, assert.rejects(candidate.whileLeading({}, assert.fail))]);
  await candidate.waitUntilElected();
  assert.equal(`${(await synod.get("k")).data}${(await synod.leader("e")).value}`, "aa");
});

test("the loss of a block says whether one of its writes may be stored", async () => {
  const lose = async (hold) => (await breakLock("a"), until(() => hold.signal.aborted));
  const isLoss = (maybeApplied) => ({ name: "LockLost", maybeApplied });
  await assert.rejects(synod.withLock("a", {}, (hold) => synod.put("k", "v").then(() => lose(hold))), isLoss(true));
  await assert.rejects(synod.withLock("a", {}, (hold) => synod.put("k", "v", { ifRevision: 0n }).catch(() => lose(hold))), isLoss(false));
  for (const end of [() => {}, (hold) => hold.ensureHeld(), ({ signal }) => sleep(PATIENCE_MS, undefined, { signal })]) {
    const work = (hold) => lose(hold).then(() => (void synod.put("k", "v"), end(hold)));
    await assert.rejects(synod.withLock("a", {}, work), isLoss(true));
  }
});

test("the loss at the end of await using reports a fenced write without an answer", async (t) => {
  const proxy = await startProxy(t);
  const client = proxy.client();
  const hold = await client.lock("a");
  proxy.onRequest = proxy.cut;
  await assert.rejects(client.put("k", "v", { whileHeld: hold }), { maybeApplied: true });
  proxy.onRequest = undefined;
  await until(() => hold.signal.aborted);
  await assert.rejects(hold[Symbol.asyncDispose](), { name: "LockLost", maybeApplied: true });
});

test("a bind that ends without an answer may have stored its key", async (t) => {
  const { client, hold, end } = await startScript(t);
  const refused = client.bind("k", "");
  end(await hold(), "STATE_FULL", "RESOURCE_EXHAUSTED");
  await assert.rejects(refused, { code: "STATE_FULL", maybeApplied: false });
  const controller = new AbortController();
  const aborted = assert.rejects(client.bind("k", "", { signal: controller.signal }), { name: "AbortError", maybeApplied: true });
  const closed = assert.rejects(client.bind("k", ""), { code: "CLIENT_CLOSED", maybeApplied: true });
  await hold();
  await hold();
  controller.abort();
  await Promise.all([aborted, closed, client.close()]);
});

test("sets that wait for one lock share a queue in the client", async (t) => {
  const { client, next } = await startScript(t);
  const waits = Array.from({ length: 100 }, (_, i) => client.lockAll([`other/${i}`, "hot"]));
  const ended = Promise.allSettled([...waits, client.lock("unrelated")]);
  let sets = 0;
  while ((await next()).hold.locks) sets++;
  assert.equal(sets, 8);
  await Promise.all([client.close(), ended]);
});

test("shared sets that wait do not keep another one from its free locks", async () => {
  await synod.lock("busy");
  const ended = Promise.allSettled(Array.from({ length: 8 }, () => synod.lockAll(["a", "busy"], { shared: true })));
  await synod.lockAll(["a", "free"], { shared: true, waitMs: PATIENCE_MS });
  await Promise.all([synod.close({ force: true }), ended]);
});

test("changes continue where they were cut, but not in another cluster", async (t) => {
  const put = (key, modRevision) => ({ put: { key, value: "", modRevision, createRevision: "1", version: "1" } });
  const streams = [
    [{ created: { clusterId: "a" }, revision: "4" }],
    [{ created: {}, revision: "4" }, { changes: { events: [put("x", "5"), put("y", "5"), put("x", "6")] }, revision: "7" }],
    [{ created: { clusterId: "b" }, revision: "7" }, { changes: { events: [put("x", "8")] }, revision: "8" }],
  ];
  const [starts, seen] = [[], []];
  const { endpoint } = await listen(t, (socket) => socket.on("error", () => {}).once("data", (request) => {
    starts.push(`${request}`.match(/start_revision=(\d+)/)[1]);
    socket.end(`HTTP/1.1 200 OK\r\n\r\n${streams.shift().map((message) => `${JSON.stringify(message)}\n`).join("")}`);
  }));
  await assert.rejects(async () => {
    for await (const { revision, changes } of sidecar.client({ endpoint, log() {} }).batches()) {
      seen.push(`${changes.map(({ key }) => key)}@${revision}`);
    }
  }, RevisionCompacted);
  assert.deepEqual([starts, seen], [["0", "5", "8"], ["x,y@5", "x@6"]]);
});

test("a callback that has lost one lock of its set rejects with the name of that lock", async () => {
  const work = (locks) => breakLock("b").then(() => until(() => locks.signal.aborted));
  const isLoss = (error) => error instanceof LockLost && error.message.includes("the lock b was lost");
  await assert.rejects(synod.withLocks(new Set(["b", "a"]), {}, work), isLoss);
  await (await synod.lockAll(["a", "b"], { waitMs: 0 })).release();
});
