// A worker of node:cluster takes a lock and is killed. Its primary then waits for that lock.
import cluster from "node:cluster";
import { once } from "node:events";
import { Client } from "@synod/client";

await (cluster.isPrimary ? primary() : worker());

async function primary() {
  const child = cluster.fork();
  await once(child, "message");
  child.process.kill("SIGKILL");
  await new Client().withLock("a", {}, () => console.log("free"));
}

function worker() {
  return new Client({ ttlMs: 3_600_000 }).withLock("a", {}, () => new Promise(() => process.send("held")));
}
