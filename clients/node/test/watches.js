import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { listen, logged, sidecar, startProxy, synod, until } from "./fixture.js";

test("a watch and an observer outlast an outage, and report it", async (t) => {
  const proxy = await startProxy(t);
  const client = proxy.client({ timeoutMs: 300 });
  await until(() => client.keys().catch(() => false));
  const seen = [[], []];
  const collect = async (events, states, text) => {
    for await (const state of states({ onCurrent: (current) => events.push(current) })) events.push(`${text(state)}`);
  };
  const loops = Promise.all([
    collect(seen[0], (options) => client.watch("", options), (view) => view.get("k")?.data),
    collect(seen[1], (options) => client.observe("e", options), (leader) => leader?.value),
  ]);
  const expect = async (...wanted) => {
    await until(() => seen.every((events) => events.length >= wanted.length));
    for (const events of seen) assert.deepEqual(events.splice(0), wanted);
  };
  await expect("undefined", true);

  proxy.down = true;
  proxy.cut();
  await expect(false);
  await until(() => proxy.refused > 20); // longer than the timeout
  assert.equal(logged.filter((line) => line.includes("not current")).length, 2);
  await synod.put("k", "new");
  await synod.lead("e", { value: "new" });
  proxy.down = false;
  await expect("new", true);

  await client.close();
  await loops;
  await expect(false);
});

test("a cache keeps its view through an outage and through errors of its listener", async (t) => {
  const proxy = await startProxy(t);
  await synod.put("c/k", "old");
  const cache = await proxy.client().cache("c/", { onChange: async () => assert.fail("a bug of the program") });
  const { values } = cache;
  assert.ok(cache.isCurrent && cache.values === values);
  assert.throws(() => values.delete("c/k"), { code: "ARGUMENT_INVALID" });
  assert.throws(() => cache.get("k"), { code: "ARGUMENT_INVALID" });

  proxy.down = true;
  proxy.cut();
  await until(() => !cache.isCurrent);
  await synod.put("c/k", "new");
  assert.equal(`${cache.get("c/k").data}`, "old");
  proxy.down = false;
  await until(() => cache.isCurrent);
  assert.equal(`${cache.get("c/k").data} ${values.get("c/k").data}`, "new old");
  assert.match(logged.join(), /onChange .* a bug of the program/);
  await cache.close();
  assert.throws(() => cache.values, { code: "CLIENT_CLOSED" });
});

test("a slow onChange does not delay its cache, and then gets the newest view", async () => {
  const seen = [];
  let goOn;
  const cache = await synod.cache("", { onChange: (values) => (seen.push(values.size), new Promise((resolve) => (goOn = resolve))) });
  for (const key of ["a", "b"]) await synod.put(key, "");
  await until(() => cache.get("b"));
  assert.deepEqual(seen, [0]);
  goOn();
  await until(() => seen.length > 1);
  assert.deepEqual(seen, [0, 2]);
  await cache.close();
});

test("a cache fails like a read at its start, and outlasts a later refusal", async (t) => {
  await assert.rejects(synod.cache("a b"), { code: "NAME_INVALID" });
  const view = (socket) => {
    socket.write("HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: synod-watches\r\n\r\n");
    socket.once("data", (line) => socket.end(`${parseInt(line)} ${JSON.stringify({ snapshot: { values: [] }, revision: "1" })}\n`));
  };
  const refusal = (socket) => socket.end(`HTTP/1.1 403 Forbidden\r\n\r\n${JSON.stringify({ error: { reason: "PERMISSION_DENIED", message: "no right" } })}`);
  const answers = [view, refusal, refusal, view];
  const { endpoint } = await listen(t, (socket) => socket.on("error", () => {}).once("data", () => answers.shift()?.(socket)));
  const onChange = t.mock.fn();
  const client = sidecar.client({ endpoint, log: (line) => logged.push(line) });
  const cache = await client.cache("", { onChange });
  await until(() => onChange.mock.callCount() === 2);
  assert.equal(logged.filter((line) => line.includes("no right")).length, 1);
  await client.close();
  assert.throws(() => cache.get("k"), { code: "CLIENT_CLOSED" });
  await assert.rejects(client.cache(), { code: "CLIENT_CLOSED" });
});

test("batches and changes cannot begin in the future", async () => {
  const fromRevision = (await synod.put("k", "")) + 1_000_000n;
  await assert.rejects(synod.batches("", { fromRevision }).next(), { code: "REVISION_FUTURE" });
  await assert.rejects(synod.changes("", { fromRevision }).next(), { code: "REVISION_FUTURE" });
});

test("a refusal, or an error of onCurrent, ends a watch", async () => {
  await assert.rejects(synod.observe("a b").next(), { code: "NAME_INVALID" });
  await assert.rejects(synod.watch("", { onCurrent: true }).next(), { code: "ARGUMENT_INVALID" });
  const views = synod.watch("", { onCurrent: () => assert.fail("a bug of the program") });
  await views.next();
  await assert.rejects(views.next(), /a bug of the program/);
});

test("changes begin with the call, and not with the loop", async (t) => {
  const proxy = await startProxy(t);
  const changes = proxy.client().changes("answer");
  await until(() => proxy.received.includes("created"));
  const revision = await synod.put("answer", "1");
  assert.equal((await changes.next()).value.revision, revision);
  await changes.return();
});

test("a write does not overtake the beginning of changes", async (t) => {
  const proxy = await startProxy(t);
  const client = proxy.client();
  proxy.down = true;
  const changes = client.changes("late");
  await until(() => proxy.refused);
  proxy.down = false;
  const revision = await client.put("late", "1");
  assert.equal((await changes.next()).value.revision, revision);
  await changes.return();
});

test("the changes of bound keys do not overtake the beginning of changes", async (t) => {
  const proxy = await startProxy(t);
  const client = proxy.client();
  const [leaving, changing] = [await client.bind("bound/a", ""), await client.register("bound/b", "")];
  proxy.down = true; // only for new connections
  const changes = client.changes("bound/");
  await until(() => proxy.refused);
  const writes = Promise.all([leaving.release(), changing.set("new"), client.bind("bound/c", ""), client.register("bound/d", "")]);
  proxy.down = false;
  await writes;
  await client.put("bound/e", "");
  const keys = [];
  for await (const { key } of changes) if (keys.push(key.at(-1)) && key === "bound/e") break;
  assert.equal(keys.sort().join(""), "abcde");
});

test("changes that cannot begin do not keep a released key", async (t) => {
  const proxy = await startProxy(t);
  const client = proxy.client({ timeoutMs: 4000 });
  const key = await client.bind("kept", "");
  proxy.down = true; // only for new connections
  client.changes("kept");
  await key.release();
  await until(async () => !(await synod.get("kept")));
  await client.close();
});

test("a write fails if changes have not begun by its timeout", async (t) => {
  const proxy = await startProxy(t);
  const client = proxy.client({ timeoutMs: 300 });
  await until(() => client.keys().catch(() => false));
  proxy.down = true;
  client.changes("late");
  await assert.rejects(client.put("late", "1"), { message: /has not begun/, maybeApplied: false });
  await client.close();
});

test("a cache is not current after its process was blocked", async () => {
  await using cache = await synod.cache("flags/");
  await until(() => cache.isCurrent);
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5100);
  assert.equal(cache.isCurrent, false);
  await until(() => cache.isCurrent);
});

test("a cache is not current while it reads old messages", async (t) => {
  let clockMillis = 2 ** 50;
  let send;
  const { endpoint } = await listen(t, (socket) => socket.on("error", () => {}).once("data", () => {
    socket.write("HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: synod-watches\r\n\r\n");
    socket.once("data", (line) => {
      send = (message) => socket.write(`${parseInt(line)} ${JSON.stringify({ ...message, revision: "1" })}\n`);
      send({ snapshot: { values: [] } });
    });
  }));
  await using cache = await sidecar.client({ endpoint }).cache("");
  const isCurrentAfter = (ms) => (send({ bookmark: { clockMillis: `${(clockMillis += ms)}` } }), cache.isCurrent);
  await until(() => (send({ changes: { events: [] } }), !cache.isCurrent));
  isCurrentAfter(0); // the first bookmark is late
  send({ changes: { events: [{ put: { key: "k", value: "", modRevision: "1", boundSessionId: "0" } }] } });
  await until(() => cache.get("k"));
  assert.equal(cache.isCurrent, false);
  await until(async () => {
    const beganMs = performance.now();
    await sleep(200); // the interval of the bookmarks
    return isCurrentAfter(Math.round(performance.now() - beganMs));
  });
  await until(() => !isCurrentAfter(1));
});

test("pauses of a busy process do not extend the wait for a server that has left", async () => {
  const server = await synod.register("servers/a", "up");
  await using cache = await synod.cache("servers/");
  const left = server.close();
  for (let step = 0; cache.values.size; step++) {
    assert.ok(step < 10, "the cache still waits");
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2100);
    await left;
    await synod.get("servers/a");
  }
});
