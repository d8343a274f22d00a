// No mistake in a call is silent.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Client } from "@synod/client";
import { run, sidecar, synod } from "./fixture.js";

test("each mistake is refused, and nothing is written", async () => {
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
    () => synod.put("k", "v", { whileHeld: undefined }),
    () => synod.update("k", () => "v", { whileHeld: null }),
    () => synod.commit({ then, whileHeld: [] }),
    () => synod.delete("k", { ifRevision: undefined }),
    () => synod.delete("k", { ifRevision: "0" }),
    () => synod.commit({ when: [], then }),
    () => synod.commit({ then: [{ put: "k", value: "v", boundTo: undefined }] }),
    () => synod.pages("", { atRevision: undefined }).next(),
    () => synod.changes("", { fromRevision: undefined, signal: AbortSignal.abort() }).next(),
    () => synod.put("k", "v", { whileHold: 1 }),
    () => sidecar.client({ timeout: 1 }),
    () => new Client({ ttlMs: "5000.0" }),
    () => new Client({ timeoutMs: 5000n }),
    () => new Client({ identity: process.pid }),
    () => new Client({ tokenFile: new URL("token", import.meta.url) }),
    () => synod.put(7, "v"),
    () => synod.put("k", JSON.parse(JSON.stringify(Buffer.from("v")))),
    () => synod.commit({ when: [{ key: "k", exists: "true" }] }),
    () => synod.lock("shared", { shared: 1, waitMs: 0 }),
    () => synod.lock("b", { shared: "" }),
    () => Promise.all(["k", "l"].map(synod.delete, synod)),
    () => Promise.all(["e", "f"].map(synod.leader, synod)),
    () => synod.put("k", "v", false),
    () => synod.get("k", { whileHeld: { name: "a", token: 1n } }),
    () => synod.update("k", () => "v", { ifRevision: undefined }),
    () => synod.bind("k"),
    () => synod.put("k", "v", { hold: whileHeld }),
    () => synod.keys(null),
    () => new Client({ namespace: "" }),
    () => synod.close(true),
    () => candidate.close({ force: true }),
  ]) {
    await assert.rejects(async () => mistake(), { name: "SynodError", code: /^(ARGUMENT|NAME)_INVALID$/ }, `${mistake}`);
  }
  assert.deepEqual((await synod.list()).entries, before.entries);
  await synod.close({ force: true });
});

test("an empty SYNOD_NAMESPACE is refused", async () => {
  const program = 'import { Client } from "@synod/client"; new Client({ namespace: "a" }); console.log("a"); new Client();';
  await assert.rejects(run("module", program, { SYNOD_NAMESPACE: "" }), { stdout: "a\n", stderr: /SYNOD_NAMESPACE is empty/ });
});

test("a setting that is no guard may be empty", async () => {
  await sidecar.client({ log: undefined, ttlMs: null }).withLock("a", { waitMs: undefined, signal: null }, () => {});
});
