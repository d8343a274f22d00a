// A client in a pod whose containers start before the agent has connected.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { test } from "node:test";
import { Client } from "@synod/client";
import { namespace, PATIENCE_MS, sidecar, startProxy, until } from "./fixture.js";

/** Returns a client with the variables of such a pod, and the agent that it asks. */
async function inPod(t, variables = {}, options = {}) {
  const agent = { connected: false, asked: 0 };
  const server = createServer((_, response) => {
    agent.asked++;
    response.writeHead(agent.connected ? 200 : 503).end("starting: no address\n");
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  t.after(() => server.close());
  const { env } = process;
  const url = `http://127.0.0.1:${server.address().port}/started`;
  process.env = { ...env, SYNOD_HTTP_ENDPOINT: sidecar.httpEndpoint, SYNOD_STARTUP_URL: url, ...variables };
  try {
    const client = new Client({ namespace, ...options });
    t.after(() => client.close({ force: true }));
    return { agent, client };
  } finally {
    process.env = env;
  }
}

const calls = (client) => [client.get("a"), client.lock("a", { waitMs: PATIENCE_MS }), client.watch().next()];

test("calls wait for the agent of their pod, and then succeed", async (t) => {
  const { agent, client } = await inPod(t);
  let ended = 0;
  const waiting = calls(client).map((each) => each.finally(() => ended++));
  await until(() => agent.asked > 2);
  assert.equal(ended, 0);
  agent.connected = true;
  const [, hold] = await Promise.all(waiting);
  assert.ok(hold.held);
});

test("time limits do not run while the agent starts", async (t) => {
  const { agent, client } = await inPod(t, {}, { timeoutMs: 1 });
  let ended = 0;
  const waiting = [client.get("a"), client.lock("a", { waitMs: 1 })].map((each) => each.catch(() => {}).then(() => ended++));
  await until(() => agent.asked > 2);
  assert.equal(ended, 0);
  agent.connected = true;
  await Promise.all(waiting);
});

test("calls fail with the reason of an agent that does not connect, and later ones do not wait", async (t) => {
  const { client } = await inPod(t, { SYNOD_STARTUP_SECONDS: "1" });
  const error = { reason: "SIDECAR_UNAVAILABLE", message: /within 1 s \(starting: no address\)/ };
  await Promise.all(calls(client).map((each) => assert.rejects(each, error)));
  assert.equal(await client.get("a"), undefined);
});

test("the client logs once why its calls wait", async (t) => {
  const lines = [];
  const { agent, client } = await inPod(t, { SYNOD_STARTUP_SECONDS: "1" }, { log: (line) => lines.push(line) });
  const read = client.get("a").catch(() => {});
  await until(() => lines.length);
  agent.connected = true;
  await read;
  assert.deepEqual(lines, ["Calls wait for the agent of this pod, which has not connected yet (starting: no address)."]);
});

test("a signal and closing the client end the wait for the agent", async (t) => {
  const { client } = await inPod(t);
  const stop = new AbortController();
  const [lock, watch] = [client.lock("a", stop), client.watch("", stop).next()];
  stop.abort();
  await assert.rejects(lock, { name: "AbortError" });
  assert.ok((await watch).done);
  const read = assert.rejects(client.get("a"), { reason: "CLIENT_CLOSED" });
  await client.close();
  await read;
});

test("a client of another sidecar does not wait for the agent", async (t) => {
  const { agent, client } = await inPod(t, {}, { endpoint: (await startProxy(t)).endpoint });
  await client.get("a");
  assert.equal(agent.asked, 0);
});

test("invalid variables for the start of the agent are rejected", async (t) => {
  await assert.rejects(inPod(t, { SYNOD_STARTUP_SECONDS: "5m" }), /is "5m"; allowed: 0 to 999999/);
  await assert.rejects(inPod(t, { SYNOD_STARTUP_URL: "localhost:7403" }), /allowed: http:/);
});
