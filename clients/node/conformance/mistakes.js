// The program for tests/clients/mistakes.txt. The runner replaces the last row with those of the table.
import { setImmediate } from "node:timers/promises";
import { Client, SynodError } from "@synod/client";

const synod = new Client({ ttlMs: 60_000 });
export const hold = await synod.lock("lock");
export const candidate = synod.candidate("election");
await candidate.waitUntilElected();
export const registration = await synod.register("registered", "");
export const revision = async (key) => (await synod.get(key)).revision;

let warning;
process.on("warning", ({ message }) => {
  if (message.includes(import.meta.url)) warning = message;
});

/** Uses the result of a call, because some calls check their arguments only then. */
async function finish(result) {
  await result?.next?.();
  await (result?.return ?? result?.release ?? result?.close)?.call(result);
}

async function row(number, call) {
  warning = undefined;
  let outcome;
  try {
    await finish(await call(`row-${String(number).padStart(4, "0")}`));
  } catch (error) {
    outcome = `${error instanceof SynodError ? "error" : "crash"} ${error}`;
  }
  await setImmediate(); // for the warning
  console.log("row", number, outcome ?? (warning ? `warning ${warning}` : "silent"));
}

await row(0, async (key) => synod.get(key));
await synod.close();
