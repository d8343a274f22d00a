// Scheduled jobs, with a real sidecar, and with one that answers only `open` and `ping` by itself.
import assert from "node:assert/strict";
import { once } from "node:events";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { LockLost } from "@synod/client";
import { begin, call, logged, PATIENCE_MS, run as runProgram, synod, until } from "./fixture.js";
import { startScript } from "./script.js";

/** Its last time is due for a new job, and the next one is almost never during a test. */
const YEARLY = "@every 8760h";

test("a due run starts once, and can fence a write", async () => {
  const runs = [];
  const work = (run) => runs.push(run) && synod.put("done", "yes", { whileHeld: run });
  assert.equal(await synod.runDue("report", YEARLY, {}, work), true);
  assert.equal(await synod.runDue("report", YEARLY, {}, work), false);
  assert.deepEqual(runs.map(({ planned, attempt }) => [planned % (8760 * 3_600_000), attempt]), [[0, 1]]);
  assert.equal((await call("JobService/ListJobs", {})).jobs[0].runs[0].outcome, "JOB_OUTCOME_SUCCEEDED");
});

test("a bad schedule fails at once", async () => {
  const invalid = { code: "ARGUMENT_INVALID" };
  await assert.rejects(synod.runJob("report", "0 3 30 2 *", {}, assert.fail), invalid);
  await assert.rejects(synod.runDue("report", "@daily", { zone: "Mars/Olympus" }, assert.fail), invalid);
  await assert.rejects(synod.runJob("report", "@daily", { catchUpMs: "1h" }, assert.fail), invalid);
});

test("a failed run is recorded, and the job continues", async (t) => {
  const { client, hold, grant, end, confirm } = await startScript(t);
  const stop = new AbortController();
  const job = client.runJob("report", "@daily", { signal: stop.signal }, (run) => assert.equal(run.attempt, 2));
  await confirm(grant(await hold(), 1), "FAILED");
  end(await hold(), "STATE_QUOTA", "RESOURCE_EXHAUSTED");
  await confirm(grant(await hold(), 2), "SUCCEEDED");
  const waiting = await hold();
  stop.abort();
  await confirm(waiting, "NOT_STARTED");
  await job;
  await client.close();
  assert.equal(logged.length, 2);
});

test("a grant that crosses a close is not started", async (t) => {
  const { client, hold, grant, end, expectDrop, staysOpen } = await startScript(t);
  const work = t.mock.fn();
  const job = client.runJob("report", "@daily", {}, work);
  const id = await hold();
  const closing = client.close();
  await expectDrop(grant(id), "NOT_STARTED");
  await staysOpen();
  end(id);
  await Promise.all([closing, job]);
  assert.equal(work.mock.callCount(), 0);
});

for (const [outcome, work, stop] of [
  ["LOST", "returns", (run) => once(run.signal, "abort")],
  ["LOST", "fails", ({ signal }) => sleep(PATIENCE_MS, undefined, { signal })],
  ["SUCCEEDED", "is finished", (run) => once(run.signal, "abort").then(() => run.markFinished())],
  ["LOST", "is finished and fails", (run) => once(run.signal, "abort").then(() => (run.markFinished(), run.ensureHeld()))],
]) {
  test(`a closing client stores the outcome ${outcome} for a run that ${work} after its signal`, async (t) => {
    const { client, hold, grant, end, expectDrop, staysOpen } = await startScript(t);
    const work = t.mock.fn(stop);
    const ran = assert.rejects(client.runDue("report", "@daily", { finishWithinMs: 0 }, work), LockLost);
    const id = grant(await hold());
    await until(() => work.mock.callCount());
    const closing = client.close();
    await expectDrop(id, outcome);
    await staysOpen();
    end(id);
    await Promise.all([closing, ran]);
  });
}

const lastRun = async () => (await call("JobService/ListJobs", {})).jobs[0].runs[0];

test("a job outlasts the limit of the sidecar and any thrown value, and logs both", async (t) => {
  const { client, hold, grant, end, confirm } = await startScript(t);
  const job = client.runJob("report", "@daily", {}, () => Promise.reject(Object.create(null)));
  for (let i = 0; i < 2; i++) end(await hold(), "OVERLOADED", "RESOURCE_EXHAUSTED");
  await confirm(grant(await hold()), "FAILED");
  const waiting = await hold();
  await Promise.all([client.close(), confirm(waiting, "NOT_STARTED"), job]);
  assert.match(logged.join("\n"), /^The job "report" does not run.*\nA run of the job "report" has failed.*$/);
});

test("the first line of an error is recorded", async () => {
  await assert.rejects(synod.runDue("report", YEARLY, {}, () => Promise.reject(new Error("no \ud800 paper\nline 2"))));
  assert.equal((await lastRun()).error, "Error: no \ufffd paper");
});

test("a run that does not finish in time is a graceful stop", async () => {
  await assert.rejects(synod.runDue("report", YEARLY, { finishWithinMs: 50 }, async (run) => {
    await synod.close();
    await sleep(PATIENCE_MS, undefined, { signal: run.signal });
  }), LockLost);
  assert.equal((await lastRun()).error, "its process was asked to stop");
});

test("a run finishes after SIGTERM, with a client that still works", async () => {
  await assert.rejects(runProgram("module", `
    import { Client } from "@synod/client";
    const synod = new Client();
    await synod.runDue("report", "${YEARLY}", {}, async (run) => {
      process.kill(process.pid, "SIGTERM");
      while (await synod.runDue("other", "${YEARLY}", {}, () => {}).then(() => true, () => false));
      await synod.put("done", "yes", { whileHeld: run });
    });`, { SYNOD_FINISH_SECONDS: "600" }), { code: 143 });
  assert.equal((await call("JobService/ListJobs", { prefix: "report" })).jobs[0].runs[0].outcome, "JOB_OUTCOME_SUCCEEDED");
});

test("a process that exits during a run says so", async () => {
  await assert.rejects(runProgram("module", `
    import { Client } from "@synod/client";
    await new Client().runDue("report", "${YEARLY}", {}, () => process.exit(3));`),
  { code: 3, stderr: /exits during a run of the job "report"/ });
});

test("by default, a run gets 25 s after the close, and a malformed default is an error", async (t) => {
  const { hold, finish } = await begin((work) => synod.runDue("report", YEARLY, {}, work));
  const timers = t.mock.method(globalThis, "setTimeout");
  const closing = synod.close();
  assert.deepEqual([timers.mock.calls.map(({ arguments: [, ms] }) => ms), hold.signal.aborted], [[25_000], false]);
  await Promise.all([finish(), closing]);
  assert.equal((await lastRun()).outcome, "JOB_OUTCOME_SUCCEEDED");
  const program = `import { Client } from "@synod/client";
    await new Client().runJob("report", "@daily", {}, () => {});`;
  await assert.rejects(runProgram("module", program, { SYNOD_FINISH_SECONDS: "5m" }), { stderr: /SYNOD_FINISH_SECONDS is "5m"/ });
});

test("after a stop by force, no run starts beside the work of the previous one", async (t) => {
  const { client, hold, grant, end, confirm } = await startScript(t);
  const begun = begin((work) => client.runDue("report", "@daily", {}, work));
  const id = grant(await hold());
  const { finish } = await begun;
  const beside = client.runDue("report", "@daily", {}, assert.fail);
  const next = await hold();
  end(id, "STOPPED", "ABORTED");
  await confirm(grant(next), "NOT_STARTED");
  assert.equal(await beside, false);
  await assert.rejects(finish(), LockLost);
  const after = client.runDue("report", "@daily", {}, () => {});
  await confirm(grant(await hold()), "SUCCEEDED");
  assert.equal(await after, true);
  await client.close();
});
