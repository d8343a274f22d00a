// Work that ignores its signal keeps its hold, until it ends, its process ends, or somebody uses force.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { test } from "node:test";
import { promisify } from "node:util";
import { LockLost } from "@synod/client";
import { begin, breakLock, call, isTaken, logged, namespace, PATIENCE_MS, run, sidecar, startProxy, synod, until } from "./fixture.js";
import { startScript } from "./script.js";

/** No session of these tests ends by itself. */
const ttlMs = 3_600_000;
const patiently = { waitMs: PATIENCE_MS };
const limit = { timeout: 2 * PATIENCE_MS };
const YEARLY = "@every 8760h";

/** Returns a function that moves the client's clock ahead by a TTL, and runs its timers of about that length. */
function controlTime(t) {
  const now = performance.now.bind(performance);
  let aheadMs = 0;
  t.mock.method(performance, "now", () => now() + aheadMs);
  const timers = t.mock.method(globalThis, "setTimeout");
  return async () => {
    await new Promise(setImmediate);
    aheadMs += ttlMs;
    const due = timers.mock.calls.filter(({ arguments: [, ms], result }) => ms > 0.96 * ttlMs && !result._destroyed);
    for (const { arguments: [action], result } of due) action(clearTimeout(result));
  };
}

const plain = async (granted) => {
  const hold = await granted;
  return { hold, finish: () => hold.release() };
};
const lockIsTaken = (hold) => isTaken(hold.name ?? "a");
const leaderStays = async (hold) => assert.equal((await synod.leader("a"))?.token, hold.token);
const isFree = (hold) => until(() => synod.put("k", "", { whileHeld: hold.fence }).then(() => false, (error) => error instanceof LockLost));

/** Each kind of work with its start, the check that it still has its hold, and the command that frees it. */
const KINDS = {
  "a callback": [(client) => begin((work) => client.withLock("a", {}, work)), lockIsTaken, "lock break a --token"],
  "a lock without a callback": [(client) => plain(client.lock("a")), lockIsTaken, "lock break a --token"],
  "a set of locks": [(client) => plain(client.lockAll(["a", "b"])), lockIsTaken, "lock break b --token"],
  "a leader": [(client) => begin((work) => client.candidate("a").whileLeading({}, work)), leaderStays, "election resign a"],
  "a leadership without a callback": [(client) => plain(client.lead("a")), leaderStays, "election resign a"],
  "a run": [(client) => begin((work) => client.runDue("a", YEARLY, { finishWithinMs: 0 }, work)), lockIsTaken, "job stop a --force"],
  "a shard": [
    (client) => begin((work) => client.group("a", { shards: 1, finishWithinMs: 1 }).run(work)),
    (hold) => synod.put("k", "", { whileHeld: hold.fence }),
    "lock break",
  ],
};

for (const [kind, [start, isKept, command]] of Object.entries(KINDS)) {
  test(`${kind} outlasts the close of its client, and is reported as stuck`, limit, async (t) => {
    const proxy = await startProxy(t);
    const client = proxy.client({ ttlMs });
    const { hold, finish } = await start(client);
    const passTtl = controlTime(t);
    const closing = client.close();
    await until(() => hold.signal.aborted && !hold.held);
    await passTtl();
    await closing;
    await until(() => /ReportStuckWork[^]*"fences"/.test(proxy.sent));
    assert.equal(logged.filter((line) => line.includes(`synodctl ${command}`) && line.includes(`-n ${namespace}`)).length, 1);
    await passTtl();
    await isKept(hold);
    await client.put("progress", "saved");
    await finish().catch((error) => assert.ok(error instanceof LockLost));
    await isFree(hold);
  });

  test(`${kind} outlasts a broken connection, which frees what has ended`, limit, async (t) => {
    const proxy = await startProxy(t);
    const client = proxy.client({ ttlMs });
    const [{ hold, finish }, other] = [await start(client), await client.lock("other")];
    proxy.cut();
    await until(() => hold.signal.aborted && proxy.sent.includes('"resume"'));
    proxy.cut();
    await isTaken("other");
    await other.release();
    await synod.lock("other", patiently);
    await isKept(hold);
    void finish().catch(() => {});
    await isFree(hold);
    await client.close({ force: true });
  });

  test(`a forced close signals and frees ${kind}`, limit, async () => {
    const client = sidecar.client({ namespace, ttlMs });
    const { hold, finish } = await start(client);
    await Promise.all([client.close(), client.close({ force: true })]);
    assert.ok(hold.signal.aborted);
    await isFree(hold);
    await finish().catch((error) => assert.ok(error instanceof LockLost));
  });
}

test("a set keeps its other locks after one was broken", limit, async (t) => {
  const client = sidecar.client({ namespace, ttlMs, log: (line) => logged.push(line) });
  const locks = await client.lockAll(["a", "b"]);
  const passTtl = controlTime(t);
  await Promise.all([once(locks.signal, "abort"), breakLock("b")]);
  await passTtl();
  await until(() => logged.some((line) => line.includes("lock break a")));
  await isTaken("a");
  await locks.release();
  await synod.lock("a", patiently);
});

test("a session that has ended is not resumed for ever", limit, async (t) => {
  const proxy = await startProxy(t);
  const client = proxy.client({ ttlMs });
  const candidate = client.candidate("e");
  const first = await candidate.waitUntilElected();
  const { sessionId } = (await call("ElectionService/GetLeader", { name: "e" })).leader.claimant;
  await call("SessionService/CloseSession", { sessionId, force: true });
  await until(() => candidate.hold?.token > first.token); // it does not wait for a TTL after its check
  await candidate.close();
});

for (const [name, check] of Object.entries({
  isLeader: (candidate) => until(() => candidate.isLeader),
  hold: (candidate) => until(() => candidate.hold),
  waitUntilElected: (candidate) => candidate.waitUntilElected(),
})) {
  test(`a leadership that ${name} has shown outlasts its client until its candidate is closed`, limit, async (t) => {
    const { client, hold, grant, next, requests, staysOpen } = await startScript(t, { ttlMs: 1000 });
    const candidate = client.candidate("e");
    const id = grant(await hold());
    await check(candidate);
    await client.close();
    await until(() => logged.some((line) => /has not closed its candidate.*synodctl election resign e/.test(line)));
    await staysOpen();
    assert.deepEqual(requests, []);
    const closing = candidate.close();
    assert.equal((await next()).drop.id, id);
    await closing;
  });

  test(`after a stop, a leadership stays for one TTL after ${name} has shown it`, limit, async (t) => {
    const { client, hold, grant, send, next } = await startScript(t, { ttlMs: 1000 });
    const candidate = client.candidate("e");
    const id = grant(await hold());
    const before = performance.now();
    await check(candidate);
    send({ stop: { id, reason: "MOVED", message: "" } });
    await until(() => !candidate.isLeader);
    const closing = client.close();
    assert.equal((await next()).drop.id, id);
    assert.ok(performance.now() - before >= 1000);
    await closing;
  });
}

test("the close of a client waits only for the callbacks of a checked leadership, and force frees it", limit, async () => {
  const client = sidecar.client({ namespace, ttlMs });
  const candidate = client.candidate("a");
  const hold = await candidate.waitUntilElected();
  let hasEnded = false;
  const work = assert.rejects(candidate.whileLeading({}, async () => {
    await once(hold.signal, "abort");
    await leaderStays(hold);
    hasEnded = true;
  }), LockLost);
  await leaderStays(hold);
  await client.close();
  assert.ok(hasEnded);
  await work;
  await leaderStays(hold);
  await client.close({ force: true });
  assert.equal(await synod.leader("a"), undefined);
});

test("a checked leadership does not keep the process alive after the close", async () => {
  await run("module", `import { Client } from "@synod/client";
    const synod = new Client({ ttlMs: ${ttlMs} });
    await synod.candidate("e").waitUntilElected();
    await synod.close();`);
  await synod.lead("e", patiently);
});

test("a checked leadership ends with the close of its candidate, also after that of its client", limit, async () => {
  const client = sidecar.client({ namespace, ttlMs });
  const candidate = client.candidate("e");
  await candidate.waitUntilElected();
  await Promise.all([client.close(), candidate.close()]);
  assert.equal(await synod.leader("e"), undefined);
});

test("a fence and a check inside a callback do not delay the handover", limit, async () => {
  const client = sidecar.client({ namespace, ttlMs });
  const candidate = client.candidate("e");
  await candidate.whileLeading({}, (hold) => assert.ok(hold.held && candidate.isLeader));
  await client.put("k", "v", { whileHeld: candidate });
  await client.close();
  assert.equal(await synod.leader("e"), undefined);
});

test("a session names a witness, and closes it at its end", async (t) => {
  const { client, hold, grant, opens } = await startScript(t);
  const locked = client.lock("a");
  grant(await hold());
  await locked;
  const isBound = () => {
    const socket = createSocket("udp4").bind(opens[0].socket.witnessPort, "127.0.0.1");
    return once(socket, "listening").then(() => false, (error) => error.code === "EADDRINUSE").finally(() => socket.close());
  };
  assert.ok(await isBound());
  await client.close({ force: true });
  await until(async () => !(await isBound()));
});

test("a killed worker of node:cluster frees its lock before the TTL", async () => {
  const env = { SYNOD_HTTP_ENDPOINT: sidecar.httpEndpoint, SYNOD_NAMESPACE: namespace };
  const program = `${import.meta.dirname}/worker.js`;
  assert.equal((await promisify(execFile)(process.execPath, [program], { env, timeout: PATIENCE_MS })).stdout, "free\n");
});

test("a forgotten release does not keep the process alive", async () => {
  await run("module", `import { Client } from "@synod/client";
    await new Client({ ttlMs: ${ttlMs} }).lock("a");`);
  await synod.lock("a", patiently);
});

test("work that hangs does not keep the process alive after the close", async () => {
  const program = `import { Client } from "@synod/client";
    const synod = new Client({ ttlMs: 1000, timeoutMs: ${ttlMs}, log() {} });
    const hang = (start) => new Promise((begun) => start(() => new Promise(() => begun())));
    await Promise.all([hang((work) => synod.withLock("a", {}, work)), hang((work) => synod.group("g", { shards: 1 }).run(work))]);
    await synod.close();
    console.log("closed");`;
  assert.equal(await run("module", program), "closed\n");
});

test("a process that ends at SIGTERM does not wait for a forgotten release", async () => {
  await assert.rejects(run("module", `import { Client } from "@synod/client";
    const synod = new Client({ ttlMs: ${ttlMs} });
    await synod.lock("a");
    void synod.runJob("report", "${YEARLY}", {}, () => {});
    setInterval(() => {}, 1000);
    process.kill(process.pid, "SIGTERM");`), { code: 143, killed: false });
});
