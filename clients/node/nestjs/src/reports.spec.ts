import { afterAll, afterEach, beforeAll, expect, jest, test } from "@jest/globals";
import { Test } from "@nestjs/testing";
import { Client, LockLost, LockTimeout } from "@synod/client";
import { startSidecar } from "@synod/client/testing";
import { EventEmitter, once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { ReportsModule, Steps } from "./reports";

let sidecar: Awaited<ReturnType<typeof startSidecar>>;

beforeAll(async () => void (sidecar = await startSidecar()));
afterEach(() => void jest.useRealTimers());
afterAll(() => sidecar.stop());

test("a shutdown releases the lock after the report has ended", async () => {
  const steps = new EventEmitter();
  const ended = jest.fn();
  const application = await Test.createTestingModule({ imports: [ReportsModule] })
    .overrideProvider(Client)
    .useValue(sidecar.client({ namespace: "reports" }))
    .overrideProvider(Steps)
    .useValue({ write: (_: bigint, word: string) => steps.emit(word) })
    .compile();
  await Promise.all([once(steps.on("end", ended), "begin"), application.init()]);
  const rival = sidecar.client({ namespace: "reports" });
  await Promise.all([application.close(), rival.withLock("report", {}, () => expect(ended).toHaveBeenCalled())]);
});

test.each([false, true])("errors have their classes under fake timers (advanceTimers: %s)", async (advanceTimers) => {
  jest.useFakeTimers({ advanceTimers });
  const synod = sidecar.client();
  const work = synod.withLock("a", {}, async ({ signal }) => {
    await expect(synod.lock("a", { waitMs: 0 })).rejects.toBeInstanceOf(LockTimeout);
    await synod.put("k", "v");
    jest.setSystemTime(Date.now() + 60_000);
    jest.advanceTimersByTime(1000);
    await sleep(60_000, undefined, { signal });
  });
  await expect(work).rejects.toBeInstanceOf(LockLost);
  await synod.close();
});
