// Groups at a real member and through an agent, and with a sidecar that follows a script.
import assert from "node:assert/strict";
import { once } from "node:events";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { logged, namespace, PATIENCE_MS, run as runProgram, sidecar, startProxy, synod, until } from "./fixture.js";
import { startScript } from "./script.js";

const signalOf = (shard) => once(shard.signal, "abort");
const sorted = (numbers) => [...numbers].sort((a, b) => a - b);
const haveShares = (consumers, shares) => until(() => `${consumers.map(({ running }) => running.size)}` === `${shares}`);

/** A replica whose blocks wait for their signal, and store their token if the shard moves. */
function consume(client, options) {
  const [group, running, ended] = [client.group("orders", options), new Map(), []];
  const left = group.run(async (shard) => {
    running.set(shard.number, shard);
    await signalOf(shard);
    const { number, moving } = shard;
    try {
      if (moving) await client.put(`position/${number}`, `${shard.token}`, { whileHeld: shard });
      shard.signal.throwIfAborted();
    } finally {
      ended.push({ number, moving });
      running.delete(number);
    }
  });
  return { client, group, running, ended, left };
}

const places = [["a member", sidecar.httpEndpoint], ["an agent", process.env.AGENT_HTTP_ENDPOINT]];

/** Runs a test at a member, and through the agent of tests/clients/run. */
const everywhere = (name, body) => testAt(places, name, body);

/** Runs a costly test only through the agent, if there is one. The Python client does the same at a member. */
const somewhere = (name, body) =>
  testAt(process.env.ALL_PLACES ? places : [places.findLast(([, endpoint]) => endpoint)], name, body);

function testAt(chosen, name, body) {
  for (const [place, endpoint] of chosen) {
    test(`${name}, at ${place}`, { skip: !endpoint }, (t) => {
      const lines = logged;
      const connect = (identity, options) => {
        const client = sidecar.client({ endpoint, namespace, identity, log: (line) => lines.push(line), ...options });
        t.after(() => client.close());
        return client;
      };
      return body(connect, () => startProxy(t, endpoint));
    });
  }
}

everywhere("a new replica gets its share, and a moving shard can fence a write", async (connect) => {
  const first = consume(connect("a"), { shards: 6, value: "http://a" });
  await haveShares([first], [6]);
  const before = new Map(first.running);
  const second = consume(connect("b"), { shards: 6 });
  await haveShares([first, second], [3, 3]);
  assert.deepEqual(sorted(first.ended.map(({ number }) => number)), sorted(second.running.keys()));
  for (const [number, { token }] of second.running) {
    assert.equal(`${(await second.client.get(`position/${number}`)).data}`, `${before.get(number).token}`);
    assert.ok(token > before.get(number).token);
  }

  const router = connect("router").group("orders", { shards: 6 });
  assert.deepEqual((await router.replicas()).map(({ identity, value, shards }) => [identity, `${value}`, shards]), [
    ["a", "http://a", sorted(first.running.keys())],
    ["b", "", sorted(second.running.keys())],
  ]);
  assert.equal((await router.owner(Math.min(...second.running.keys()))).identity, "b");
  assert.equal(await connect("other").group("orders", { shards: 7 }).owner(0), undefined);

  await Promise.all([first.group.leave(), first.left]);
  assert.deepEqual(first.ended.map(({ moving }) => moving), Array(6).fill(true));
  await haveShares([first, second], [0, 6]);
  assert.deepEqual((await router.replicas()).map(({ identity }) => identity), ["b"]);
  assert.deepEqual(logged, []);
});

somewhere("one replica holds all shards, and hands them over", async (connect) => {
  const consumer = consume(connect("a"), { shards: 1024 });
  await haveShares([consumer], [1024]);
  assert.equal((await consumer.group.replicas())[0].shards.length, 1024);
  assert.deepEqual(consumer.ended, []);
  await Promise.all([consumer.client.close(), consumer.left]);
  await until(() => consumer.ended.length === 1024);
});

everywhere("a failed block starts again, and harms no other", async (connect) => {
  const starts = [];
  void connect("a").group("orders", { shards: 2 }).run((shard) => {
    const fails = shard.number === 0 && !starts.includes(0);
    starts.push(shard.number);
    if (fails) throw new Error("no paper");
    return signalOf(shard);
  });
  await until(() => `${sorted(starts)}` === "0,0,1");
  assert.equal(logged.length, 1);
  assert.match(logged[0], /shard 0 of "orders" has failed. Error: no paper/);
});

everywhere("replicas get their shards again after an outage", async (connect, newProxy) => {
  const proxy = await newProxy();
  const consumers = ["a", "b"].map((name) => consume(connect(name, { endpoint: proxy.endpoint }), { shards: 8 }));
  await haveShares(consumers, [4, 4]);
  proxy.down = true;
  proxy.cut();
  await haveShares(consumers, [0, 0]);
  assert.ok(consumers.every(({ ended }) => ended.slice(-4).every(({ moving }) => !moving)));
  proxy.down = false;
  await haveShares(consumers, [4, 4]);
  assert.equal(logged.filter((line) => line.includes("was lost")).length, 2);
  await Promise.all(consumers.map(({ client }) => client.close()));
});

everywhere("a group without shards lists its replicas", async (connect) => {
  const group = connect("a").group("web", { value: "http://a" });
  const views = connect("router").group("web").watch();
  const next = async () => (await views.next()).value.replicas.map(({ identity, value }) => `${identity} ${value}`);
  assert.deepEqual(await next(), []);
  for (let i = 0; i < 2; i++) {
    await group.join();
    assert.deepEqual(await next(), ["a http://a"]);
    await assert.rejects(group.join(), /already in the group/);
    await group.leave();
    assert.deepEqual(await group.replicas(), []);
    while ((await next()).length);
  }
});

test("a view routes by the number of shards that is in force", async () => {
  const router = synod.group("orders", { shards: 1000 });
  const views = router.watch();
  let view = (await views.next()).value;
  assert.equal(view.ownerOf("tenant-17"), undefined);
  const { client } = consume(sidecar.client({ namespace }), { shards: 64, maxShards: 7 });
  while (view.replicas[0]?.shards.length !== 7) view = (await views.next()).value;
  const [replica] = view.replicas;
  assert.deepEqual([view.ownerOf("tenant-17"), view.owner(6), view.owner(806)], [replica, replica, undefined]);
  assert.equal(await router.owner(6), undefined);
  await Promise.all([views.return(), client.close()]);
});

test("maxShards gives each replica one number, and a callback can leave", async () => {
  const consumers = [1, 2].map(() => consume(sidecar.client({ namespace }), { shards: 8, maxShards: 1 }));
  await haveShares(consumers, [1, 1]);
  const numbers = consumers.flatMap(({ running }) => [...running.keys()]);
  const group = synod.group("orders", { shards: 8, maxShards: 1 });
  await group.run((shard) => numbers.push(shard.number) && group.leave());
  assert.equal(new Set(numbers).size, 3);
  await Promise.all(consumers.map(({ client }) => client.close()));
});

test("a process hands its shard over at SIGTERM", async () => {
  await assert.rejects(runProgram("module", `
    import { setTimeout as sleep } from "node:timers/promises";
    import { Client } from "@synod/client";
    const synod = new Client();
    await synod.group("orders", { shards: 1 }).run(async (shard) => {
      process.kill(process.pid, "SIGTERM");
      await sleep(600_000, undefined, { signal: shard.signal }).catch(() => {});
      await synod.put("moved", String(shard.moving), { whileHeld: shard });
    });`), { code: 143, stderr: "" });
  assert.equal(`${(await synod.get("moved")).data}`, "true");
  assert.deepEqual(await synod.group("orders").replicas(), []);
});

test("the shard of a key is its CRC-32", () => {
  const group = synod.group("orders", { shards: 1000 });
  const keys = ["tenant-17", "Zürich 🚲", Buffer.from("tenant-17"), ""];
  assert.deepEqual(keys.map((key) => group.shardOf(key)), [806, 78, 806, 0]);
});

test("wrong use of a group says what to do", async () => {
  for (const call of [
    () => synod.group("orders", { shards: 1025 }),
    () => synod.group("orders", { shards: 4, maxShards: 0 }),
    () => synod.group("orders", { value: "x".repeat(513) }),
    () => synod.group("orders").run(assert.fail),
    () => synod.group("orders").shardOf("key"),
    () => synod.group("orders", { shards: 4 }).shardOf(17),
    () => synod.group("orders", { shards: 4 }).owner(4),
    () => synod.group("orders", { shards: 4 }).join(),
    () => synod.group("orders", { shards: 4 }).run(),
    () => synod.group("a b", { shards: 4 }).run(assert.fail),
    () => synod.group("a b").join(),
    () => synod.group("a b").replicas(),
  ]) {
    await assert.rejects(async () => call(), { code: /^(ARGUMENT_INVALID|NAME_INVALID|VALUE_TOO_LARGE)$/ }, `${call}`);
  }
});

async function startGroupScript(t) {
  const script = await startScript(t, { ttlMs: 1000 });
  const take = async (kind) => {
    await until(() => script.requests.some((request) => request[kind]));
    return script.requests.splice(script.requests.findIndex((request) => request[kind]), 1)[0][kind];
  };
  return {
    ...script,
    take,
    group: script.client.group("orders", { shards: 8 }),
    async admit(previous = []) {
      const { id, group } = await take("hold");
      assert.deepEqual(group.previousShards, previous);
      return script.grant(id);
    },
    async give(shard) {
      const { id } = await take("hold");
      script.send({ granted: { id, fencingToken: id, shard, lock: `shard-${shard}` } });
      return id;
    },
  };
}

test("a stuck block keeps its shard after its replica has left", async (t) => {
  const { client, group, admit, give, hold, send, take, requests, staysOpen } = await startGroupScript(t);
  let [shard, finish] = [];
  const running = group.run((granted) => new Promise((resolve) => ([shard, finish] = [granted, resolve])));
  const [place, stuck, waiting] = [await admit(), await give(3), await hold()];
  send({ stop: { id: stuck, reason: "MOVED", message: "" } });
  await until(() => shard?.signal.aborted);
  await staysOpen(25); // more than two TTLs
  assert.deepEqual([requests, shard.moving, shard.signal.reason.code], [[], true, "MOVED"]);

  await Promise.all([group.leave(), running]);
  assert.equal(shard.held, false);
  await staysOpen(25);
  assert.deepEqual(requests.map(({ drop }) => drop.id), [place, waiting]);
  finish();
  for (const expected of [[place, undefined], [waiting, "JOB_OUTCOME_NOT_STARTED"], [stuck, "JOB_OUTCOME_SUCCEEDED"]]) {
    const { id, outcome } = await take("drop");
    assert.deepEqual([id, outcome], expected);
  }
  await client.close();
});

test("work that passes the signal of a move on has succeeded", async (t) => {
  const { client, group, admit, give, send, take } = await startGroupScript(t);
  void group.run(({ signal }) => sleep(PATIENCE_MS, undefined, { signal }));
  await admit();
  const id = await give(3);
  await take("hold"); // the work has started
  send({ stop: { id, reason: "MOVED", message: "" } });
  assert.equal((await take("drop")).outcome, "JOB_OUTCOME_SUCCEEDED");
  await client.close();
  assert.deepEqual(logged, []);
});

test("a shard that moves before its work has started is dropped", async (t) => {
  const { client, group, admit, send, take } = await startGroupScript(t);
  let starts = 0;
  void group.run(() => starts++);
  await admit();
  const { id } = await take("hold");
  send({ granted: { id, fencingToken: id, shard: 3, lock: "shard-3" } }, { stop: { id, reason: "MOVED", message: "" } });
  assert.deepEqual([(await take("drop")).outcome, starts], ["JOB_OUTCOME_NOT_STARTED", 0]);
  await client.close();
  assert.deepEqual(logged, []);
});

test("work cannot release its shard, and so hide its failure", async (t) => {
  const { client, group, admit, give, take } = await startGroupScript(t);
  void group.run(async (shard) => {
    await shard.release();
    throw new Error(`held: ${shard.held}`);
  });
  await admit();
  const id = await give(3);
  assert.deepEqual(await take("drop"), { id, outcome: "JOB_OUTCOME_FAILED", error: "Error: held: true", graceful: false });
  await client.close();
});

test("work that nobody awaits gets the signal when its block returns", async (t) => {
  const { client, group, admit, give, take } = await startGroupScript(t);
  let leftBehind;
  void group.run((shard) => {
    leftBehind = signalOf(shard);
  });
  await admit();
  await give(3);
  assert.equal((await take("drop")).outcome, "JOB_OUTCOME_SUCCEEDED");
  await leftBehind;
  await client.close();
});

test("a replica joins again with the shards that it has lost", async (t) => {
  const { client, group, admit, give, end, take } = await startGroupScript(t);
  void group.run((shard) => (shard.number === 1 ? Promise.reject(new Error("no paper")) : signalOf(shard)));
  const lose = async (place, shard) => {
    const waiting = await take("hold");
    for (const id of [shard, place]) end(id, "BROKEN", "FAILED_PRECONDITION");
    assert.equal((await take("drop")).id, waiting.id);
  };
  const [place, failing] = [await admit(), await give(1)];
  const drop = { id: failing, outcome: "JOB_OUTCOME_FAILED", error: "Error: no paper", graceful: false };
  assert.deepEqual(await take("drop"), drop);
  end(failing);
  await lose(place, await give(5));
  end((await take("hold")).id, "PERMISSION_DENIED", "PERMISSION_DENIED"); // no longer an error of the call
  await lose(await admit([5]), await give(6));
  await admit([6]);
  await client.close();
});

test("a full state is logged once, and a missing right is an error of the first join", async (t) => {
  const { client, group, hold, end } = await startGroupScript(t);
  const refused = assert.rejects(group.run(assert.fail), { code: "PERMISSION_DENIED" });
  for (let i = 0; i < 2; i++) end(await hold(), "STATE_QUOTA", "RESOURCE_EXHAUSTED");
  end(await hold(), "PERMISSION_DENIED", "PERMISSION_DENIED");
  await refused;
  await client.close();
  assert.equal(logged.length, 1);
});
