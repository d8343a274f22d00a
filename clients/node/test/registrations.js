import assert from "node:assert/strict";
import { Socket } from "node:net";
import { test } from "node:test";
import { breakLock, call, logged, namespace, PATIENCE_MS, run, sidecar, startProxy, synod, until } from "./fixture.js";
import { startScript } from "./script.js";

/** No session of these tests ends by itself. */
const ttlMs = 3_600_000;

/** Returns the values that a key has had since a revision, with a dash for a deletion. */
async function history(fromRevision) {
  await synod.put("end", "");
  const values = [];
  for await (const { key, entry } of synod.changes("", { fromRevision })) {
    if (key === "end") return values.join(" ");
    values.push(entry?.data ?? "-");
  }
}

test("a registration changes its value without a gap, and the last value wins", async () => {
  const start = await synod.put("k", "start");
  const registration = await synod.register("k", "a");
  let isDone = false;
  const changed = Promise.all(["b", "c"].map((value) => registration.set(value))).finally(() => (isDone = true));
  while (!isDone) assert.ok(await new Promise((resolve) => setImmediate(() => resolve(registration.isRegistered))));
  await changed;
  await registration[Symbol.asyncDispose]();
  assert.equal(registration.isRegistered, false);
  await assert.rejects(registration.set("d"), { code: "CLIENT_CLOSED" });
  assert.match(await history(start), /^start a( b)? c -$/);
  assert.deepEqual(logged, []);
});

test("a session that was given up is closed only when its keys are bound in the next one", async (t) => {
  const proxy = await startProxy(t);
  const client = proxy.client({ ttlMs });
  const start = await synod.put("k", "start");
  const registration = await client.register("k", "a");
  const hold = await client.lock("lock");
  proxy.down = true;
  proxy.cut();
  await until(() => !registration.isRegistered);
  await hold.release();
  const changed = registration.set("b");
  proxy.down = false;
  await changed;
  await synod.lock("lock", { waitMs: PATIENCE_MS });
  assert.equal(await history(start), "start a b");
  await client.close();
  assert.equal(await synod.get("k"), undefined);
});

test("a registration leaves its key to a process that has bound it, also during an outage", async (t) => {
  const proxy = await startProxy(t);
  const start = await synod.put("k", "start");
  const registration = await proxy.client({ ttlMs }).register("k", "a");
  proxy.down = true;
  proxy.cut();
  await until(() => !registration.isRegistered);
  const rival = await synod.bind("k", "rival");
  const changed = registration.set("b");
  proxy.down = false;
  await changed;
  await registration.set("c");
  assert.ok(rival.held && !registration.isRegistered);
  await rival.release();
  await until(() => registration.isRegistered);
  assert.equal(await history(start), "start a rival - c");
  await registration.close();
});

for (const [hasRival, expected] of [[false, "start a b"], [true, "start a rival"]]) {
  test(`a set whose session is given up continues in the next one: ${expected}`, async (t) => {
    const proxy = await startProxy(t);
    const start = await synod.put("k", "start");
    const client = proxy.client({ ttlMs });
    const registration = await client.register("k", "a");
    proxy.silence();
    const writes = t.mock.method(Socket.prototype, "write");
    const changed = registration.set("b");
    await until(() => writes.mock.calls.some(({ arguments: [line] }) => `${line}`.startsWith('{"set"')));
    if (hasRival) await synod.bind("k", "rival");
    proxy.cut();
    await changed;
    assert.equal(await history(start), expected);
    await Promise.all([client.close(), synod.close()]);
  });
}

test("the loss of a block reports its writes through a bound key", async () => {
  const registration = await synod.register("k", "a");
  for (const [write, maybeApplied] of [
    [() => synod.bind("bound", ""), true],
    [() => synod.register("registered", ""), true],
    [() => registration.set("b"), true],
    [() => assert.rejects(synod.bind("a b", "")), false],
  ]) {
    const block = synod.withLock("lock", {}, async (hold) => {
      await write();
      await breakLock("lock");
      await until(() => !hold.held);
    });
    await assert.rejects(block, { name: "LockLost", maybeApplied });
  }
  await synod.close();
});

test("a timeout of set reports the last refusal", async (t) => {
  const { client, hold, next, send } = await startScript(t);
  const registered = client.register("k", "a");
  send({ registered: { id: await hold(), stored: true, version: "1" } });
  const registration = await registered;
  const timers = t.mock.method(globalThis, "setTimeout");
  const changed = assert.rejects(registration.set("b"), { code: "OVERLOADED", maybeApplied: true });
  const error = { reason: "OVERLOADED", code: "RESOURCE_EXHAUSTED", message: "" };
  send({ registered: { id: (await next()).set.id, stored: false, version: "1", error } });
  await until(() => !registration.isRegistered);
  timers.mock.calls.find(({ arguments: [, ms] }) => ms === PATIENCE_MS).arguments[0]();
  await changed;
  await client.close();
});

test("a registration returns after its session has ended", async () => {
  const registration = await synod.register("k", "a");
  await synod.lead("e");
  const { sessionId } = (await call("ElectionService/GetLeader", { name: "e" })).leader.claimant;
  await call("SessionService/CloseSession", { sessionId, force: true });
  await until(async () => (await synod.get("k")) && registration.isRegistered);
  await synod.close({ force: true });
});

test("a refusal after the first answer is logged once, and tried again", async (t) => {
  const { client, hold, send, end } = await startScript(t, { ttlMs: 1000 });
  const registered = client.register("k", "a");
  const first = await hold();
  send({ registered: { id: first, stored: false, version: "1" } });
  const registration = await registered;
  end(first, "PERMISSION_DENIED", "PERMISSION_DENIED");
  end(await hold(), "PERMISSION_DENIED", "PERMISSION_DENIED");
  send({ registered: { id: await hold(), stored: true, version: "1" } });
  await until(() => registration.isRegistered);
  assert.equal(logged.filter((line) => line.includes("keeps trying")).length, 1);
  await client.close();
});

test("the key of a server goes at SIGTERM, even if the server goes on", async () => {
  const program = `import { Client } from "@synod/client";
    import { setTimeout as sleep } from "node:timers/promises";
    const synod = new Client();
    process.on("SIGTERM", () => {});
    await synod.register("server", "", { whileReady: true });
    await synod.register("plain", "");
    process.kill(process.pid);
    while (await synod.get("server")) await sleep(10);
    console.log(Boolean(await synod.get("plain")));
    await synod.close();`;
  assert.equal(await run("module", program), "true\n");
});

test("caches and located groups share connections", async (t) => {
  const proxy = await startProxy(t);
  const client = proxy.client();
  const caches = await Promise.all(Array.from({ length: 300 }, (_, i) => client.cache(`p/${i}/`)));
  for (let i = 0; i < 20; i++) await assert.rejects(client.group(`g${i}`).locate("k", { waitMs: 0 }), { name: "LocateTimeout" });
  await assert.rejects(client.cache("a b"), { code: "NAME_INVALID" });
  await caches[1].close();
  await Promise.all([synod.put("p/0/a", "first"), synod.put("p/299/a", "last")]);
  await until(() => caches[0].get("p/0/a") && caches[299].get("p/299/a"));
  assert.equal(proxy.sent.match(/^GET /gm).length, 2);
  await client.close();
});

test("a registration that has failed or is closed leaves nothing behind", async () => {
  await assert.rejects(sidecar.client({ namespace }).register("a b", ""), { code: "NAME_INVALID" });
  const program = `import { Client } from "@synod/client";
    const synod = new Client();
    await synod.register("a b", "").catch(() => {});
    const [registration, cache] = [await synod.register("k", "a"), await synod.cache()];
    registration.set("b").catch(() => {});
    await new Promise(setImmediate);
    await Promise.all([registration.close(), cache.close()]);
    console.log(await synod.get("k"));`;
  assert.equal(await run("module", program), "undefined\n");
});
