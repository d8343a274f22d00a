// What only the Node client does with values and sets of locks. tests/clients/value-cases.txt has the rest.
import assert from "node:assert/strict";
import { test } from "node:test";
import { LockLost } from "@synod/client";
import { breakLock, synod, until } from "./fixture.js";
import { startScript } from "./script.js";

test("an older sidecar gives a clear error for sets of locks and bound keys", async (t) => {
  const { client } = await startScript(t);
  await assert.rejects(client.lockAll(["a", "b"]), /too old .* 0\.9\.0/);
  await assert.rejects(client.bind("k", ""), /too old .* 0\.9\.0/);
  await client.close();
});

test("mistakes that would drop a condition or change other keys are refused", async () => {
  await synod.put("k", "1");
  const then = [{ delete: "k" }];
  const key = await synod.bind("bound", "");
  for (const mistake of [
    () => synod.lockAll("ab"),
    () => synod.deletePrefix(undefined),
    () => synod.update("k", () => {}),
    () => synod.commit({ if: [{ key: "k", exists: false }], then }),
    () => synod.commit({ when: [{ key: "k", revision: undefined }], then }),
    () => synod.commit({ when: [{ key: "k", revision: 1n, version: 1n }], then }),
    () => synod.commit({ then: [{ delete: undefined }] }),
    () => synod.commit({ then, whileHeld: [undefined] }),
    () => synod.commit({ then, whileHeld: key }),
  ]) {
    await assert.rejects(mistake, { code: /^(ARGUMENT|NAME)_INVALID$/ }, `${mistake}`);
  }
  await key.release();
  assert.equal(`${(await synod.get("k")).data}`, "1");
});

test("a callback that has lost one lock of its set rejects with the name of that lock", async () => {
  const work = (locks) => breakLock("b").then(() => until(() => locks.signal.aborted));
  const isLoss = (error) => error instanceof LockLost && error.message.includes("the lock b was lost");
  await assert.rejects(synod.withLocks(new Set(["b", "a"]), {}, work), isLoss);
  await (await synod.lockAll(["a", "b"], { waitMs: 0 })).release();
});
