import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { connect, createServer } from "node:net";
import { after, beforeEach } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { LockTimeout } from "@synod/client";
import { startSidecar } from "@synod/client/testing";

export const PATIENCE_MS = 60_000;
export const sidecar = await startSidecar();
export let namespace, synod, logged;

after(() => sidecar.stop());
beforeEach(() => {
  const lines = (logged = []);
  namespace = randomUUID();
  synod = sidecar.client({ namespace, log: (line) => lines.push(line) });
});

export async function until(condition) {
  const deadline = performance.now() + PATIENCE_MS;
  while (!(await condition())) {
    assert.ok(performance.now() < deadline, `${condition}`);
    await sleep(10);
  }
}

export async function call(method, request) {
  const body = JSON.stringify({ namespace, ...request });
  const response = await fetch(`http://${sidecar.httpEndpoint}/v1/${method}`, { method: "POST", body });
  assert.ok(response.ok);
  return response.json();
}

export const breakLock = (name) => call("LockService/BreakLock", { name, reason: "a test" });
/** On a busy machine, the answer may come too long after the limit of a wait. */
export const isLate = (error) => error.name === "LockTimeout" || error.unavailable;
export const isTaken = (name) => assert.rejects(synod.lock(name, { waitMs: 0 }), LockTimeout);
export const queued = async (name) => (await call("LockService/GetLock", { name })).lock.queue.length;

/** Starts a callback that runs until `finish()`. */
export function begin(start) {
  return new Promise((resolve, reject) => {
    const done = start((hold) => new Promise((end) => resolve({ hold, finish: () => (end(), done) })));
    done.catch(reject);
  });
}

export async function listen(t, onConnection) {
  const server = createServer(onConnection).listen(0, "127.0.0.1");
  await once(server, "listening");
  t.after(() => server.close());
  return { server, endpoint: `127.0.0.1:${server.address().port}` };
}

/** A proxy before a sidecar. It can cut or silence its connections, and close new ones while it is `down`. */
export async function startProxy(t, target = sidecar.httpEndpoint) {
  const pairs = [];
  const proxy = {
    down: false,
    refused: 0,
    /** All that its clients have sent. */
    sent: "",
    /** All that they have received. */
    received: "",
    /** Is called when a new connection has sent its first bytes. */
    onRequest: undefined,
    cut: () => pairs.splice(0).flat().forEach((socket) => socket.destroy()),
    silence: () => pairs.flat().forEach((socket) => socket.unpipe()),
  };
  const { endpoint } = await listen(t, (near) => {
    if (proxy.down) {
      proxy.refused++;
      return near.destroy();
    }
    const far = connect(target.split(":")[1], "127.0.0.1");
    near.on("error", () => {}).pipe(far).on("error", () => {}).pipe(near);
    pairs.push([near, far]);
    far.on("data", (data) => (proxy.received += data));
    near.on("data", (data) => (proxy.sent += data)).once("data", () => proxy.onRequest?.());
  });
  t.after(proxy.cut);
  proxy.endpoint = endpoint;
  const lines = logged;
  proxy.client = (options) => sidecar.client({ endpoint, namespace, log: (line) => lines.push(line), ...options });
  return proxy;
}

/** Runs a program until it ends by itself, and returns its output. */
export async function run(type, program, variables) {
  const env = { SYNOD_HTTP_ENDPOINT: sidecar.httpEndpoint, SYNOD_NAMESPACE: namespace, ...variables };
  const options = { env, cwd: new URL(".", import.meta.url), timeout: PATIENCE_MS };
  return (await promisify(execFile)(process.execPath, [`--input-type=${type}`, "-e", program], options)).stdout;
}
