// The driver of the Node client (tests/clients/README.md).
import { once } from "node:events";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { Client, escape, LocateTimeout, LockTimeout, SynodError } from "@synod/client";
import { grants, valueCommands } from "./values.js";

const located = new WeakSet(); // the shards that a call has returned
const clients = new Map();
const holds = new Set();
const releases = new Map();
const blocks = new Map();
const micros = () => Number(process.hrtime.bigint() / 1000n);
const emit = (id, event, fields) => console.log(JSON.stringify({ id, event, micros: micros(), ...fields }));

async function keep(id, acquire) {
  const cancel = new AbortController();
  let hold = undefined;
  let checks = undefined;
  releases.set(id, async () => {
    clearInterval(checks);
    cancel.abort();
    await hold?.release();
  });
  hold = await acquire(cancel.signal);
  if (cancel.signal.aborted) return hold.release();
  holds.add(hold);
  grants.set(id, hold);
  emit(id, "granted", { token: Number(hold.token) });
  const lost = () => emit(id, "lost", { reason: hold.signal.reason.reason });
  if (hold.signal.aborted) lost();
  hold.signal.addEventListener("abort", lost);
  checks = setInterval(() => {
    const before = micros();
    if (hold.held) return emit(id, "held", { micros: before });
    emit(id, "unheld");
    clearInterval(checks);
  }, 10);
}

// The steps stand for a task that the block has started. Only a signal or a normal end stops them.
// Nothing can cancel a promise, so a program passes the signal of its call to its work itself.
async function runBlock(id, enter, cancel, cancelled) {
  let steps = undefined;
  let end = undefined;
  const ended = new Promise((resolve, fail) => {
    end = resolve;
    blocks.set(id, { cancel, fail });
  });
  const left = enter(async ({ token, signal }) => {
    emit(id, "granted", { token: Number(token) });
    steps = setInterval(() => {
      const mustStop = signal.aborted || cancelled?.aborted;
      emit(id, mustStop ? "signal" : "step");
      if (mustStop) clearInterval(steps);
    }, 10);
    await ended;
    cancelled?.throwIfAborted();
    clearInterval(steps);
    return signal;
  });
  releases.set(id, async () => {
    if (steps) end();
    else await cancel();
    if ((await left.catch(() => {}))?.aborted) emit(id, "signal");
    await cancel();
  });
  await left;
}

// Only the first block lasts, and it ignores its signal.
function hang(id, cancelled = []) {
  let isFirst = true;
  return async ({ token, signal }) => {
    if (!isFirst) return;
    isFirst = false;
    emit(id, "granted", { token: Number(token) });
    void Promise.race([signal, ...cancelled].map((each) => once(each, "abort"))).then(() => emit(id, "signal"));
    await new Promise((resolve) => releases.set(id, resolve));
  };
}

const times = (count, call) => Promise.all(Array.from({ length: Number(count) }, call));

const commands = {
  ...valueCommands(clients, emit),
  connect(id, _, endpoint, namespace, ttlMs, file, identity = id) {
    const tokenFile = file === "-" ? undefined : file;
    clients.set(id, new Client({ endpoint, namespace, ttlMs: Number(ttlMs), tokenFile, identity }));
    emit(id, "done");
  },
  async close(id) {
    await clients.get(id).close();
    emit(id, "done");
  },
  async "force-close"(id) {
    await clients.get(id).close({ force: true });
    emit(id, "done");
  },
  hang(id, client, kind, name, limitMs) {
    if (kind === "shard") {
      const group = clients.get(client).group(name, { shards: 1 });
      blocks.set(id, { cancel: () => group.leave() });
      return group.run(hang(id));
    }
    const stop = new AbortController();
    blocks.set(id, { cancel: () => stop.abort() });
    const options = { finishWithinMs: 0, timeLimitMs: Number(limitMs) || undefined, signal: stop.signal };
    return clients.get(client).runJob(name, "@every 2s", options, hang(id, [stop.signal]));
  },
  lock: (id, client, name, ms) =>
    keep(id, (signal) => clients.get(client).lock(name, { signal, waitMs: ms === "-1" ? Infinity : Number(ms) })),
  lead: (id, client, name) => keep(id, (signal) => clients.get(client).lead(name, { signal })),
  work(id, client, name) {
    const cancel = new AbortController();
    const enter = (work) => clients.get(client).withLock(name, { signal: cancel.signal }, work);
    return runBlock(id, enter, () => cancel.abort(), cancel.signal);
  },
  serve(id, client, name) {
    const candidate = clients.get(client).candidate(name);
    const enter = (work) => candidate.whileLeading({}, work);
    return runBlock(id, enter, () => candidate.close());
  },
  cancel: (id) => blocks.get(id).cancel(),
  fail: (id) => blocks.get(id).fail(new Error("the work has failed")),
  async first(id, client, name) {
    const candidate = clients.get(client).candidate(name);
    let ran = false;
    await candidate.ifLeader(() => (ran = true));
    await candidate.close();
    emit(id, "done", { ran });
  },
  job: (id, client, name) =>
    clients.get(client).runJob(name, "@every 2s", { timeLimitMs: 3000, retries: 1 }, async (run) => {
      const [token, planned] = [Number(run.token), run.planned / 1000];
      emit(id, "granted", { token, planned, attempt: run.attempt, triggered: run.triggered });
      await sleep(run.triggered && run.attempt === 1 ? 600_000 : 300, undefined, { signal: run.signal });
      const before = micros();
      run.ensureHeld();
      emit(id, "held", { token, micros: before });
      if (planned % 10 === 0 && run.attempt === 1) throw new Error("the work has failed");
    }),
  async group(id, client, name, shards, finishMs = "0", returnMs = "0", cleanupMs = "100", first = "works", value = "-") {
    const options = { shards: Number(shards), finishWithinMs: Number(finishMs), returnWithinMs: Number(returnMs) };
    if (value !== "-") options.value = value;
    let blocks = 0;
    return clients.get(client).group(name, options).run(async (shard) => {
      const fields = () => ({ shard: shard.number, token: Number(shard.token), micros: micros() });
      grants.set(id, shard);
      emit(id, "granted", fields());
      const end = ++blocks === 1 ? first : "works";
      if (end === "fails") throw new Error("a test");
      if (end === "returns") return;
      while (!shard.signal.aborted) {
        if (end === "located" && located.has(shard)) return;
        const step = fields();
        if (shard.held) emit(id, "step", step);
        await sleep(100, undefined, { signal: shard.signal }).catch(() => {});
      }
      emit(id, "stopping");
      await sleep(Number(cleanupMs));
      const last = fields();
      emit(id, shard.moving ? "moved" : "lost", last);
    });
  },
  async route(id, client, name, shards, hex) {
    const group = clients.get(client).group(name, { shards: Number(shards) });
    const shard = group.shardOf(Buffer.from(hex, "hex").toString());
    emit(id, "done", { shard, owner: (await group.owner(shard))?.identity ?? "" });
  },
  async locate(id, client, name, key, waitMs, mode, count) {
    const options = { waitMs: Number(waitMs), localOnly: mode === "local" };
    const [{ shard, owner, signal = shard.signal }] = await times(count, () => clients.get(client).group(name).locate(key, options));
    if (shard) {
      emit(id, "shard", { token: Number(shard.token) });
      located.add(shard);
    } else {
      emit(id, "owner", { identity: owner.identity });
    }
    if (!signal.aborted) await once(signal, "abort");
    emit(id, "moved");
  },
  async crowd(id, client, name, count) {
    let served = 0;
    const serve = () => ++served % 100 || emit(id, "served", { count: served });
    const all = times(count, () => clients.get(client).withLock(name, {}, serve));
    emit(id, "asked");
    await all;
  },
  async puts(id, client, key, count) {
    await times(count, () => clients.get(client).put(key, "v"));
    emit(id, "done");
  },
  escape: (id, hex) => emit(id, "done", { name: escape(Buffer.from(hex, "hex").toString()) }),
  async release(id) {
    await releases.get(id)();
    emit(id, "released");
  },
  async put(id, client, key, text) {
    await clients.get(client).put(key, text);
    emit(id, "done");
  },
  async watch(id, client, prefix) {
    for await (const view of clients.get(client).watch(prefix)) {
      emit(id, "view", { values: Object.fromEntries([...view].map(([key, { data }]) => [key, `${data}`])) });
    }
  },
  async cycles(id, client, name, count) {
    const began = micros();
    for (let i = 0; i < Number(count); i++) await clients.get(client).withLock(name, {}, () => {});
    emit(id, "done", { took: micros() - began });
  },
  block(id, ms) {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, Number(ms));
    emit(id, "done", { held: [...holds].filter((hold) => hold.held).length });
  },
};

createInterface(process.stdin)
  .on("close", () => process.exit())
  .on("line", async (line) => {
    const [verb, id, ...words] = line.split(" ");
    try {
      await commands[verb](id, ...words);
    } catch (error) {
      const isTimeout = error instanceof LockTimeout || error instanceof LocateTimeout;
      const kind = isTimeout ? "timeout" : error instanceof SynodError ? "error" : "other";
      emit(id, "failed", { kind, reason: error.reason ?? "", message: error.message, maybe: error.maybeApplied ?? false });
    }
  });
