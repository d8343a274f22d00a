import { setTimeout as sleep } from "node:timers/promises";
import { Client } from "@synod/client";

const synod = new Client();
for (;;) {
  await synod.withLock("counter", {}, async (hold) => {
    const count = Number((await synod.get("counter"))?.data ?? 0) + 1;
    await synod.put("counter", `${count}`, { whileHeld: hold });
    console.log(`Node counted to ${count} with the token ${hold.token}`);
  });
  await sleep(1000);
}
