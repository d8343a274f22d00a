// The program for tests/clients/mistakes.txt. The runner replaces row 0 with those of the table.
import { once } from "node:events";
import { Client, SynodError } from "@synod/client";

const synod = new Client({ ttlMs: 60_000 });
export const hold = await synod.lock("lock");
export const candidate = synod.candidate("election");
await candidate.waitUntilElected();
export const registration = await synod.register("registered", "");
export const rooms = synod.group("rooms", { shards: 1 });
void rooms.run((shard) => once(shard.signal, "abort"));
export const revision = async (key) => (await synod.get(key)).revision;

const rows = [];

function row(number, call) {
  rows.push({ number, call });
}

async function finish(result) {
  await (result?.return ?? result?.release ?? result?.close)?.call(result);
}

async function run(waiting) {
  for (const { number, call } of waiting) {
    let outcome = "silent";
    try {
      await finish(await call(`row-${String(number).padStart(4, "0")}`));
    } catch (error) {
      outcome = `${error instanceof SynodError ? "error" : "crash"} ${error}`;
    }
    console.log("row", number, outcome);
  }
}

row(0, async (key) => synod.get(key));
// Several at once, because each runDue waits for two seconds.
await Promise.all(new Array(16).fill(rows.values()).map(run));
await synod.close({ force: true });
