// No mistake in a call is silent.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Client } from "@synod/client";
import { sidecar, synod } from "./fixture.js";

function collectWarnings(t) {
  const warnings = [];
  t.mock.method(process, "emitWarning", (message) => warnings.push(message));
  return warnings;
}

test("a mistake that would drop a guard or change a value is refused, and nothing is written", async () => {
  const [whileHeld, key, candidate] = [await synod.lock("a"), await synod.bind("bound", ""), synod.candidate("e")];
  await synod.put("k", "1");
  const before = await synod.list();
  const then = [{ delete: "k" }];
  for (const mistake of [
    () => new Client("127.0.0.1:7404"),
    () => new Client({ nameSpace: "a" }),
    () => new Client({ identity: {} }),
    () => synod.lock("b", 5000),
    () => synod.lock("b", { wait_ms: 0 }),
    () => synod.lock("b", { shared: "false" }),
    () => synod.lock("b", { signal: new AbortController() }),
    () => synod.lock("b", AbortSignal.abort()),
    () => synod.withLock("b", {}, assert.fail, 5000),
    () => synod.lockAll("ab"),
    () => synod.lockAll([Symbol("a"), "b"]),
    () => synod.lead("f", { value: [1] }),
    () => synod.candidate("f", { onError: "log" }),
    () => synod.group("g", { value: { length: 3 } }),
    () => synod.bind("k", "v", { whileHeld }),
    () => synod.register("k"),
    () => synod.register("k", "v", { wait: 1 }),
    () => synod.cache("", () => {}),
    () => synod.cache("", { onChange: true }),
    () => synod.transact((tx) => tx.delete("k"), { whileHeld: undefined }),
    () => synod.transact((tx) => tx.delete("k", { ifRevision: 1n })),
    () => synod.transact(async function* () {}),
    () => synod.get(NaN),
    () => synod.delete("k", 0),
    () => synod.transact((tx) => tx.put(1, "v")),
    () => synod.get("k", { revision: 1n }),
    () => synod.get("k", { atRevision: null }),
    () => synod.keys("", { atRevision: 1n }),
    () => synod.watch(null).next(),
    () => synod.watch("", { fromRevision: 1n }).next(),
    () => synod.changes({ fromRevision: 1n }).next(),
    () => synod.batches("", { fromRevision: undefined }).next(),
    () => synod.batches("", { size: 1 }).next(),
    ...[[1], { length: 3 }, 1, null, "\ud800", Uint16Array.of(256), new DataView(new ArrayBuffer(1))].flatMap((value) => [
      () => synod.put("k", value),
      () => synod.update("k", () => value),
      () => synod.transact((tx) => tx.put("k", value)),
      () => synod.commit({ then: [{ put: "k", value }] }),
    ]),
    ...[whileHeld, [whileHeld], whileHeld.fence, candidate, 1n, null, Promise.resolve({})].map((each) => () => synod.put("k", "v", each)),
    ...[false, key, [undefined], Array(1), [[]], { token: 1n }, { name: "a", token: null }, { ...whileHeld, kind: 1 }].map(
      (each) => () => synod.delete("k", { whileHeld: each }),
    ),
    () => synod.put("k", "v", { whileheld: whileHeld }),
    () => synod.put("k", "v", { if_revision: 0n }),
    () => synod.put("k", "v", { ifRevision: "" }),
    () => synod.put("k", "v", { boundTo: whileHeld }),
    () => synod.put("k", "v", {}, { whileHeld }),
    () => synod.update("k", () => {}),
    () => synod.update("k", () => "v", { ifRevision: 0n }),
    () => synod.deletePrefix(undefined),
    () => synod.deletePrefix("k", { ifRevision: 1n }),
    () => synod.commit(),
    () => synod.commit(then),
    () => synod.commit({ then }, { whileHeld }),
    () => synod.commit({ if: [{ key: "k", exists: false }], then }),
    () => synod.commit({ when: { key: "k", exists: false }, then }),
    () => synod.commit({ when: [undefined], then }),
    () => synod.commit({ when: [{ key: "k", revision: undefined }], then }),
    () => synod.commit({ when: [{ key: "k", revision: 1n, version: 1n }], then }),
    () => synod.commit({ when: [{ key: "k", is: "!=", exists: true }], then }),
    () => synod.commit({ when: [{ key: "k", exists: "yes" }], then }),
    () => synod.commit({ then: [{ delete: undefined }] }),
    () => synod.commit({ then: [{ delete: "k", ifRevision: 1n }] }),
    () => synod.commit({ then: [{ put: "k", value: "v", boundTo: "a" }] }),
  ]) {
    await assert.rejects(async () => mistake(), { name: "SynodError", code: /^(ARGUMENT|NAME)_INVALID$/ }, `${mistake}`);
  }
  assert.deepEqual((await synod.list()).entries, before.entries);
  await synod.close();
});

test("a mistake that earlier releases accepted works, and warns once for each place", async (t) => {
  const warnings = collectWarnings(t);
  const then = [{ delete: "k" }];
  for (const [word, mistake] of [
    ["whileHeld", () => synod.put("k", "v", { whileHeld: undefined })],
    ["whileHeld", () => synod.put("k", "v", { whileHeld: undefined })],
    ["whileHeld", () => synod.update("k", () => "v", { whileHeld: null })],
    ["whileHeld", () => synod.commit({ then, whileHeld: [] })],
    ["ifRevision", () => synod.delete("k", { ifRevision: undefined })],
    ["bigint", () => synod.delete("k", { ifRevision: "0" })],
    ["when", () => synod.commit({ when: [], then })],
    ["boundTo", () => synod.commit({ then: [{ put: "k", value: "v", boundTo: undefined }] })],
    ["atRevision", () => synod.pages("", { atRevision: undefined }).next()],
    ["fromRevision", () => synod.changes("", { fromRevision: undefined, signal: AbortSignal.abort() }).next()],
    ["whileHold", () => synod.put("k", "v", { whileHold: 1 })],
    ["timeout", () => sidecar.client({ timeout: 1 })],
    ["number", () => new Client({ ttlMs: "5000.0" })],
    ["number", () => new Client({ timeoutMs: 5000n })],
    ["identity", () => new Client({ identity: process.pid })],
    ["tokenFile", () => new Client({ tokenFile: new URL("token", import.meta.url) })],
    ["key", async () => assert.equal(await synod.put(7, "v"), (await synod.get("7")).revision)],
    ["value", () => synod.put("k", JSON.parse(JSON.stringify(Buffer.from("v"))))],
    ["exists", () => synod.commit({ when: [{ key: "k", exists: "true" }] })],
    ["shared", () => synod.lock("shared", { shared: 1, waitMs: 0 })],
    ["shared", async () => (await synod.lock("exclusive", { shared: "" })).release()],
    ["index", () => Promise.all(["k", "l"].map(synod.delete, synod))],
    ["index", () => Promise.all(["e", "f"].map(synod.leader, synod))],
    ["options", () => synod.put("k", "v", false)],
    ["whileHeld", () => synod.get("k", { whileHeld: { name: "a", token: 1n } })],
    ["ifRevision", () => synod.update("k", () => "v", { ifRevision: undefined })],
    ["bind", async () => (await synod.bind("k")).release()],
  ]) {
    await mistake();
    await mistake();
    assert.equal(warnings.length, 1, `${mistake}`);
    assert.match(warnings.pop(), new RegExp(`${word}.* The call is at .*/test/mistakes.js:\\d+`));
  }
  await synod.close();
});

test("a setting that is no guard may be empty", async (t) => {
  const warnings = collectWarnings(t);
  await sidecar.client({ log: undefined, ttlMs: null }).withLock("a", { waitMs: undefined, signal: null }, () => {});
  assert.deepEqual(warnings, []);
});
