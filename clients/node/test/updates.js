import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { call, namespace, sidecar, startProxy, synod, until } from "./fixture.js";

const increment = (data) => `${Number(data ?? 0) + 1}`;
const read = async (key) => (await synod.get(key))?.data.toString();

test("an update that always has conflicts lets the next one pass", async () => {
  const loser = synod.update("k", async (old) => {
    if (`${old}` !== "next") await synod.put("k", "rival");
    return "last";
  });
  await synod.update("k", () => "next");
  await loser;
  assert.equal(await read("k"), "last");
});

test("all reads of an attempt have one revision, also after a compaction", async () => {
  const write = (value) => synod.commit({ then: [{ put: "a", value }, { put: "b", value }] });
  await write("1");
  const seen = [];
  await synod.transact(async (tx) => {
    const a = await tx.get("a");
    if (seen.length < 2) {
      const { revision } = await write(increment(a));
      if (seen.length) await call("ValueService/CompactHistory", { keepFromRevision: `${revision}` });
    }
    seen.push(`${a} ${await tx.get("b").catch((error) => error.code)}`);
    tx.put("c", a);
  });
  assert.deepEqual(seen, ["1 1", "2 REVISION_COMPACTED", "3 3"]);
  assert.equal(await read("c"), "3");
});

test("a compaction alone is no conflict", async () => {
  let runs = 0;
  await synod.transact(async (tx) => {
    runs++;
    await tx.list("seats/");
    await call("ValueService/CompactHistory", { keepFromRevision: `${await synod.put("other", "1")}` });
    await tx.get("price");
    tx.put("seats/1", "mine");
  });
  assert.deepEqual([runs, await read("seats/1")], [1, "mine"]);
});

test("a transaction stores nothing after a failure, even an ignored one, or a forgotten await", async () => {
  let escaped;
  for (const [work, expected] of [
    [() => Promise.reject(new RangeError()), RangeError],
    [(tx) => tx.get("a b").catch(() => {}), { code: "NAME_INVALID" }],
    [(tx) => assert.throws(() => tx.put("b", 1)), { code: "ARGUMENT_INVALID" }],
    [(tx) => void tx.get("a b"), /Await each/],
    [async (tx) => (tx.put("b", tx.get("b") ? "old" : "new"), await tx.get("b"), tx.get("c")), /never awaited/],
    [(tx) => void tx.get("b").then(() => {}), /ended before/],
    [(tx) => tx.put("b", `${Number(tx.get("b"))}`) ?? tx.get("c"), /it is a promise/],
    [() => synod.put("other", "", { ifRevision: 1n }), { code: "REVISION_MISMATCH" }],
  ]) {
    let attempts = 0;
    await assert.rejects(synod.transact((tx) => (attempts++, (escaped = tx).put("a", "1"), work(tx))), expected);
    assert.equal(attempts, 1);
  }
  assert.throws(() => escaped.delete("a"), /had ended/);
  await assert.rejects(escaped.get("a"), /had ended/);
  assert.deepEqual(await synod.keys(), []);
});

test("a read counts as awaited in Promise.all, and when it is returned", async () => {
  await synod.put("a", "1");
  assert.equal(`${await synod.transact((tx) => Promise.all([tx.get("a"), tx.get("a")]))}`, "1,1");
  assert.equal(`${await synod.transact((tx) => tx.get("a"))}`, "1");
  assert.equal(`${await synod.transact(async (tx) => tx.get("a"))}`, "1");
});

test("a transaction without an answer is not repeated", async (t) => {
  const proxy = await startProxy(t);
  const work = t.mock.fn((tx) => tx.put("a", "1"));
  proxy.onRequest = proxy.cut;
  await assert.rejects(proxy.client().transact(work), { maybeApplied: true });
  assert.equal(work.mock.callCount(), 1);
});

test("updates and transactions of one key take turns in the order of their calls", async () => {
  const order = new Set();
  await Promise.all([
    ...Array.from({ length: 20 }, (_, i) => synod.update("a", (data) => (order.add(i), increment(data)))),
    ...Array.from({ length: 20 }, (_, i) => synod.transact(async (tx) => {
      for (const key of i % 2 ? ["a", "b"] : ["b", "a"]) tx.put(key, increment(await tx.get(key)));
    })),
  ]);
  assert.deepEqual([...order], [...Array(20).keys()]);
  assert.deepEqual([await read("a"), await read("b")], ["40", "20"]);
});

test("a function that waits for another update of its key does not block it", async () => {
  const { promise, resolve } = Promise.withResolvers();
  const other = promise.then(() => synod.update("a", increment));
  await synod.update("a", async (data) => (resolve(), await other, increment(data)));
  assert.equal(await read("a"), "2");
});

test("an update or a transaction inside another one is refused, and stores nothing", async () => {
  const calls = [(work) => synod.update("a", async () => (await work(), "1")), (work) => synod.transact(async (tx) => (tx.put("b", "1"), work()))];
  for (const outer of calls) {
    for (const inner of calls) await assert.rejects(outer(() => inner(() => {})), { code: "ARGUMENT_INVALID", message: /inside/ });
  }
  assert.deepEqual(await synod.keys(), []);
});

test("an update may use another client, and start an update that runs after its function", async () => {
  const { promise, resolve } = Promise.withResolvers();
  let later;
  await synod.update("a", async () => {
    later = promise.then(() => synod.update("a", increment));
    return (await sidecar.client().update("a", increment)).data;
  });
  await Promise.all([later, resolve()]);
  assert.equal(await read("a"), "2");
});

test("a transaction whose function leaves a task behind stores nothing", async () => {
  const { promise: never } = Promise.withResolvers();
  for (const start of [
    (tx) => ["b"].forEach(async (key) => tx.put(key, await never)),
    (tx) => void never.then((value) => tx.put("b", value)),
    (tx) => Promise.race([never.then(() => tx.delete("b")), tx.get("b")]),
  ]) {
    const work = async (tx) => (tx.put("a", "1"), await start(tx));
    await assert.rejects(synod.transact(work), { code: "ARGUMENT_INVALID", message: /still waits at .*updates\.js/ });
  }
  assert.deepEqual(await synod.keys(), []);
});

test("a transaction may await calls that leave promises of their own behind", async () => {
  await synod.transact(async (tx) => {
    await Promise.all([call("ValueService/GetValue", { key: "a" }), synod.withLock("a", {}, () => tx.get("a")), await 1]);
    await Promise.race([Promise.withResolvers().promise, sleep(1).finally(() => {})]);
    for await (const page of synod.pages()) tx.put("a", `${page.entries.length}`);
  });
  assert.equal(await read("a"), "0");
});

test("the wait behind updates that succeed does not count against the timeout", async (t) => {
  const client = sidecar.client({ namespace, timeoutMs: 600_000 });
  const now = performance.now.bind(performance);
  let aheadMs = 0;
  t.mock.method(performance, "now", () => now() + aheadMs);
  const slowly = (data) => ((aheadMs += 100_000), increment(data));
  await Promise.all(Array.from({ length: 8 }, () => client.update("a", slowly)));
  assert.equal(await read("a"), "8");
});

test("in an outage, updates fail without waiting for their turn", async (t) => {
  const proxy = await startProxy(t);
  const client = proxy.client({ timeoutMs: 300 });
  await until(() => client.keys().catch(() => false));
  proxy.down = true;
  // One after the other, they would need five minutes.
  let failed = 0;
  const failures = Array.from({ length: 1000 }, () => client.update("a", increment).catch((error) => (failed++, error)));
  await until(() => failed === 1000);
  for (const error of await Promise.all(failures)) assert.ok(error.unavailable && !error.maybeApplied, error.message);
});
