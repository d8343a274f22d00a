import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Client, escape, LockLost, LockTimeout, SynodError } from "@synod/client";
import { breakLock, call, isLate, listen, namespace, PATIENCE_MS, queued, run, sidecar, synod, until } from "./fixture.js";
import "./waits.js"; // in this process, so that all tests share one member
import "./work.js";
import "./endings.js";
import "./jobs.js";
import "./groups.js";
import "./locate.js";
import "./watches.js";
import "./values.js";
import "./mistakes.js";
import "./updates.js";
import "./registrations.js";
import "./startup.js";

test("a lock excludes others until its work ends", async () => {
  const first = await synod.withLock("a", {}, async (hold) => {
    hold.ensureHeld();
    await assert.rejects(synod.lock("a", { waitMs: 0 }), LockTimeout);
    await assert.rejects(synod.lock("a", { waitMs: 50 }), isLate);
    assert.ok(hold.guaranteedForMs > 0 && hold.guaranteedForMs < 10_000);
    return hold;
  });
  assert.throws(() => first.ensureHeld(), LockLost);
  assert.equal(first.guaranteedForMs, 0);
  assert.equal(first.signal.aborted, false);
  const second = await synod.lock("a", { waitMs: 0 });
  assert.ok(second.token > first.token);
  await second[Symbol.asyncDispose]();
  assert.equal(second.held, false);
});

test("shared locks and semaphores admit several holders", async () => {
  await Promise.all([{ shared: true }, { shared: true }].map((options) => synod.lock("a", options)));
  await assert.rejects(synod.lock("a", { waitMs: 0 }), LockTimeout);
  await Promise.all([{ permits: 2 }, { permits: 2 }].map((options) => synod.lock("b", options)));
  await assert.rejects(synod.lock("b", { permits: 2, waitMs: 0 }), LockTimeout);
});

test("concurrent tasks take turns", async () => {
  await synod.put("n", "");
  const increment = async (whileHeld) => synod.put("n", `${(await synod.get("n")).data}+`, { whileHeld });
  await Promise.all(Array.from({ length: 16 }, () => synod.withLock("a", {}, increment)));
  assert.equal((await synod.get("n")).data.length, 16);
});

test("work that lost its lock fails, unless it has its own error", async () => {
  const lose = (then) =>
    synod.withLock("a", {}, async (hold) => {
      await Promise.all([once(hold.signal, "abort"), breakLock("a")]);
      return then(hold);
    });
  const lost = { name: "LockLost", reason: "BROKEN", message: /a test/ };
  await assert.rejects(lose(String), lost);
  await assert.rejects(lose(({ signal }) => sleep(PATIENCE_MS, undefined, { signal })), lost);
  await assert.rejects(lose((whileHeld) => synod.put("k", "v", { whileHeld })), lost);
  await assert.rejects(lose(() => Promise.reject(new RangeError())), RangeError);
});

test("an aborted wait leaves the queue", async () => {
  await synod.lock("a");
  const controller = new AbortController();
  const waiting = synod.lock("a", { signal: controller.signal });
  await until(() => queued("a"));
  controller.abort();
  await assert.rejects(waiting, { name: "AbortError" });
  await until(async () => !(await queued("a")));
});

test("closing signals the holders and ends the waits", async () => {
  const other = sidecar.client({ namespace });
  const hold = await other.lock("a");
  hold.signal.addEventListener("abort", () => hold.release());
  await Promise.all([assert.rejects(other.lock("a"), { code: "CLIENT_CLOSED" }), other.close()]);
  assert.ok(hold.signal.aborted);
  await synod.lock("a", { waitMs: PATIENCE_MS });
  await assert.rejects(other.get("k"), { code: "CLIENT_CLOSED" });
});

test("a program ends without close() when it holds nothing", async () => {
  const program = `import { Client } from "@synod/client";
    const synod = new Client();
    for (const name of ["a", "b"]) await synod.withLock(name, {}, () => console.log(name));`;
  assert.equal(await run("module", program), "a\nb\n");
});

test("a candidate follows the leader and campaigns again after a loss", async () => {
  assert.equal(await synod.leader("e"), undefined);
  const first = await synod.lead("e");
  const errors = [];
  const other = sidecar.client({ namespace, identity: "second" });
  const candidate = other.candidate("e", { value: "two", onError: (error) => errors.push(error.name) });
  assert.equal(candidate.isLeader, false);
  await first.release();
  await until(() => candidate.isLeader);
  const term = candidate.hold;
  assert.deepEqual(await synod.leader("e"), { identity: "second", value: Buffer.from("two"), token: term.token });
  await other.put("k", "v", { whileHeld: term });
  const { sessionId } = (await call("ElectionService/GetLeader", { name: "e" })).leader.claimant;
  await call("SessionService/CloseSession", { sessionId, force: true });
  await until(() => candidate.hold?.token > term.token);
  assert.deepEqual(errors, ["LockLost"]);
  await candidate.close();
  assert.equal(await synod.leader("e"), undefined);
});

test("values have revisions and conditions", async () => {
  assert.equal(await synod.get("k"), undefined);
  const revision = await synod.put("k", Uint8Array.of(255), { ifRevision: 0n });
  assert.deepEqual(await synod.get("k"), { data: Buffer.of(255), revision });
  await assert.rejects(synod.put("k", "v", { ifRevision: 0n }), { reason: "REVISION_MISMATCH", maybeApplied: false });
  assert.equal(await synod.delete("k", { ifRevision: revision }), true);
  assert.equal(await synod.delete("k"), false);
});

test("a watch yields whole views until the client is closed", async () => {
  // The snapshot needs several pages.
  for (const key of ["c/1", "c/2", "c/3", "other"]) await synod.put(key, "x".repeat(700_000));
  const seen = [];
  for await (const view of synod.watch("c/")) {
    seen.push([...view.keys()].join());
    if (view.has("c/1")) await synod.delete("c/1");
    else await synod.close();
  }
  assert.deepEqual(seen, ["c/1,c/2,c/3", "c/2,c/3"]);
});

test("a signal ends a watch", async () => {
  const controller = new AbortController();
  const views = synod.watch("", { signal: controller.signal });
  assert.equal((await views.next()).value.size, 0);
  const next = views.next();
  controller.abort();
  assert.equal((await next).done, true);
});

test("a bad argument is refused and costs no other lock", async () => {
  const hold = await synod.lock("a");
  for (const bad of [
    () => synod.lock("order:42"),
    () => synod.lock("x".repeat(100_000)),
    () => synod.lock(42),
    () => synod.lock("b", { waitMs: NaN }),
    () => synod.lock("b", { permits: 1.5 }),
    () => synod.withLock("b", () => {}),
    () => synod.lead("e", { value: "x".repeat(100_000) }),
    () => synod.get("a b"),
    () => sidecar.client({ namespace: "a b" }).lock("b"),
    () => new Client({ endpoint: "http://localhost:7404" }),
    () => new Client({ ttlMs: 10 }),
  ]) {
    const refused = (error) => error instanceof SynodError && /INVALID|TOO_LARGE/.test(error.code);
    await assert.rejects(async () => bad(), refused, `${bad}`);
  }
  await synod.put("k", "v", { whileHeld: hold });
});

test("no sidecar is an error that says what to do", async (t) => {
  const { server, endpoint } = await listen(t, (socket) => socket.resume());
  for (const message of [/timed out/, /synodctl dev/]) {
    const client = new Client({ endpoint, timeoutMs: 300 });
    const expected = { code: "SIDECAR_UNAVAILABLE", unavailable: true, message };
    await assert.rejects(client.lock("a"), expected);
    await assert.rejects(client.get("k"), expected);
    await assert.rejects(client.watch().next(), expected);
    server.close(); // it was silent, and now refuses connections
  }
});

test("a write without an answer may have been applied", async (t) => {
  const { endpoint } = await listen(t, (socket) => socket.once("data", () => socket.destroy()));
  await assert.rejects(new Client({ endpoint }).put("k", "v"), { maybeApplied: true });
});

test("a refused write is repeated until it may have been applied", async (t) => {
  const errors = [
    { code: "RESOURCE_EXHAUSTED", reason: "OVERLOADED" },
    { code: "UNAVAILABLE", reason: "NO_LEADER" },
    { code: "UNAVAILABLE", reason: "DRAINING" },
    { code: "UNAVAILABLE", reason: "NO_LEADER", metadata: { maybe_applied: "true" } },
  ];
  const http = createServer((request, response) => {
    response.writeHead(503, { connection: "close" }).end(JSON.stringify({ error: { message: "refused", ...errors.shift() } }));
  });
  const { endpoint } = await listen(t, (socket) => http.emit("connection", socket));
  await assert.rejects(new Client({ endpoint, timeoutMs: PATIENCE_MS }).put("k", "v"), { reason: "NO_LEADER", maybeApplied: true });
  assert.deepEqual(errors, []);
});

test("a connection that stays silent is closed", async (t) => {
  t.mock.timers.enable({ apis: ["setInterval"] });
  let ended = false;
  const { endpoint } = await listen(t, (socket) => {
    socket.on("error", () => {}).on("close", () => (ended = true));
    socket.once("data", () => socket.write("HTTP/1.1 101 OK\r\nConnection: Upgrade\r\nUpgrade: synod-hold\r\n\r\n"));
  });
  const client = new Client({ endpoint, timeoutMs: 3_600_000 });
  const refused = assert.rejects(client.lock("a"), { code: "CLIENT_CLOSED" });
  await until(() => {
    t.mock.timers.tick(5000);
    return ended;
  });
  await Promise.all([client.close(), refused]);
});

test("a missing token file is named", async () => {
  await assert.rejects(sidecar.client({ tokenFile: "/dev/null/none" }).lock("a"), { message: /SYNOD_TOKEN_FILE/ });
});

test("an observer sees each leader, and no waiting candidate", async () => {
  const leaders = synod.observe("e/1");
  const next = async () => (await leaders.next()).value?.token;
  assert.equal(await next(), undefined);
  const first = await synod.lead("e/1");
  assert.equal(await next(), first.token);
  await assert.rejects(synod.lead("e/1", { waitMs: 0 }), LockTimeout);
  await first.release();
  assert.equal(await next(), undefined);
  const second = await synod.lead("e/1");
  assert.equal(await next(), second.token);
  await leaders.return();
});

test("names are escaped as in Java", () => {
  for (const name of ["orders/a_b-4.2", "x".repeat(160)]) assert.equal(escape(name), name);
  assert.equal(escape("order:42"), "order_42.da68380de022bac727782efee3c495d4");
  assert.equal(escape(""), ".e3b0c44298fc1c149afbf4c8996fb924");
  assert.equal(escape("größe🔒"), "gr__e_.50ce96f8c81608010035fd96082d38c5");
  assert.equal(escape("x".repeat(161)), `${"x".repeat(64)}.fdb7f3c40645e79ca4c5d1638753243c`);
  assert.equal(escape("\ud800"), escape("?"));
});

test("require and import give the same classes", async () => {
  const program = `const { LockLost } = require("@synod/client");
    const { startSidecar } = require("@synod/client/testing");
    import("@synod/client").then((imported) => console.log(imported.LockLost === LockLost, typeof startSidecar));`;
  // Like Jest, which by default cannot require an ES module.
  const NODE_OPTIONS = "--no-require-module";
  assert.equal(await run("commonjs", program, { NODE_OPTIONS }), "true function\n");
});

test("the client works beside nock", async () => {
  const program = `require("nock");
    new (require("@synod/client").Client)().withLock("a", {}, () => console.log("held"));`;
  assert.equal(await run("commonjs", program), "held\n");
});

test("no request goes to an HTTP proxy", async (t) => {
  const paths = [];
  const { endpoint } = await listen(t, (socket) => {
    socket.on("error", () => {}).once("data", (data) => {
      paths.push(new URL(`${data}`.split(" ")[1]).pathname);
      socket.end("HTTP/1.1 204 OK\r\n\r\n");
    });
  });
  const program = `require("global-agent").bootstrap();
    require("http").get("http://${sidecar.httpEndpoint}/control", (response) => response.resume());
    const synod = new (require("@synod/client").Client)();
    synod.withLock("a", {}, async () => { await synod.put("k", "v"); for await (const _ of synod.watch()) break; });`;
  const url = `http://${endpoint}`;
  await run("commonjs", program, { GLOBAL_AGENT_HTTP_PROXY: url, HTTP_PROXY: url, NODE_USE_ENV_PROXY: "1" });
  assert.deepEqual(paths, ["/control"]);
});
