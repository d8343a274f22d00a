// Tests the live page in Chromium with three members, access rules, and processes that fail. It needs Linux.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, readdir, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { after, before, describe, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Client } from "../src/index.js";
import { startBrowser, startPage, TIME } from "./stage.js";

const CLUSTER = `
apiVersion: synod.dev/v1alpha1
kind: CoordinationCluster
spec:
  voters: {replicas: 3}
  template: {spec: {containers: [{name: admin, image: app}, {name: web, image: app}]}}
  access:
    rules:
      - {clients: ["container:admin"], verbs: ["*"], namespace: "*"}
      - {clients: ["container:web"], verbs: [read], prefixes: [config/]}
`;
const REPLICA = `
import { Client } from ${JSON.stringify(import.meta.resolve("../src/index.js"))};
await new Client(JSON.parse(process.argv[1])).group("orders/dead", { shards: 24 }).run(() => new Promise(() => {}));
`;

let folder, dev, browser, served;
/** The addresses of the first member, and the files of the tokens. */
let endpoint, httpEndpoint;
const tokens = {};
const clients = [];

const options = (identity) => ({ identity, endpoint: httpEndpoint, tokenFile: tokens.admin, namespace: "default" });
const client = (identity) => clients[clients.push(new Client({ ...options(identity), ttlMs: 60_000 })) - 1];
const serve = (token, ...args) => startPage(["--endpoint", endpoint, "--token-file", token, ...args]);

async function open(url) {
  const page = await browser.newPage({ timezoneId: "UTC" });
  page.setDefaultTimeout(120_000);
  await page.goto(url);
  return { page, shows: (selector, text) => page.locator(selector).filter({ hasText: text }).first().waitFor() };
}

/** Sends a signal to those members of this test whose volume has such a name. */
async function signalMembers(signal, ...names) {
  for (const pid of (await readdir("/proc")).filter(Number)) {
    const words = (await readFile(`/proc/${pid}/cmdline`, "utf8").catch(() => "")).split("\0");
    if (names.some((name) => words.some((word) => word.endsWith(join(folder, name))))) process.kill(pid, signal);
  }
}

before(async () => {
  folder = await mkdtemp(join(tmpdir(), "synod-page-"));
  dev = spawn(process.env.SYNODCTL || "synodctl", ["dev", "-f", "-", "--quiet", "--keep-data", folder],
    { stdio: ["pipe", "pipe", "inherit"] });
  dev.stdin.end(CLUSTER);
  browser = await startBrowser();
  let output = "";
  for await (const line of createInterface(dev.stdout)) {
    output += `${line}\n`;
    if (line.includes("Ctrl-C")) break;
  }
  dev.stdout.resume();
  assert.match(output, /Ctrl-C/);
  [, endpoint, httpEndpoint] = /applications at (\S+), http:\/\/(\S+),/.exec(output);
  for (const [, name, file] of output.matchAll(/^ +container:(\w+) +(\S+)$/gm)) tokens[name] = file;
  served = await serve(tokens.admin, "orders/");
});

after(async () => {
  dev?.kill("SIGKILL"); // or it would restart the members
  await signalMembers("SIGKILL", "member-0", "member-1", "member-2");
  await Promise.all([browser?.close(), served?.stop(), ...clients.map((each) => each.close({ force: true }))]);
  await rm(folder, { recursive: true, maxRetries: 10 });
});

describe("with a quorum", { concurrency: true }, () => {
  test("a prefix needs no namespace, and the header and each empty list show the scope", async () => {
    await Promise.all(["orders/42", "stock/7"].map((name) => client("web-0").lock(name)));
    const { page, shows } = await open(served.url);

    await shows("#locks .rows", /^default\/orders\/42web-0/);
    assert.equal(await page.textContent("#locks .count"), "1");
    await shows("#scope", "Scope: names under default/orders/, orders/");
    await shows("#elections .note", "There is no election under default/orders/, orders/.");
    await page.close();
  });

  test("a token that may read only some names gets that scope, in each view", async (t) => {
    await client("web-1").lock("private");
    const limited = await serve(tokens.web);
    t.after(limited.stop);
    const { page, shows } = await open(limited.url);

    await shows("#scope", /^Scope: names under default\/config\/$/);
    await shows("#locks .note", "There is no lock under default/config/.");
    await shows("#sessions .note", "This client needs the right to administer");
    await page.fill("#filter", "web-1");
    await shows("#locks .note", "There is no lock matching “web-1” under default/config/.");
    await page.goto(`${limited.url}#name=default/private`);
    await shows("#item p", "There is no lock, election, job or group with this full name under default/config/.");
    await page.close();
  });

  test("a shard that fails late is failing during its next attempt, also on another replica", async () => {
    const { page, shows } = await open(`${served.url}#name=default/orders/slow`);
    const [first, second] = ["slow-0", "slow-1"].map((pod) => client(pod).group("orders/slow", { shards: 1 }));
    let attempts = 0;
    // Work that has run for 5 s would count as working, if its last attempt had not lasted longer.
    const failing = first.run(async ({ signal }) => {
      await sleep(attempts++ ? 3_600_000 : 8000, undefined, { signal });
      throw new Error("the database times out");
    });
    await shows("#groups .item", /^failingshard 0 on slow-0.*the database times out/);

    let isLate = false;
    const next = second.run(async ({ signal }) => {
      await sleep(6000, undefined, { signal });
      isLate = true;
      await once(signal, "abort");
    });
    await shows("#groups tr", "2 replicas");
    await Promise.all([first.leave(), failing]);
    const states = new Set();
    while (!isLate) {
      states.add(await page.locator("#groups .item .chip").first().textContent());
      await page.waitForResponse("**/overview.json*");
    }

    assert.deepEqual([...states], ["failing"]);
    await shows("#groups .item", /shard 0 on slow-1/);
    await Promise.all([second.leave(), next, page.close()]);
  });

  test("a group whose replicas were killed shows its shards without an owner", async (t) => {
    const replica = spawn(process.execPath,
      ["--input-type=module", "--eval", REPLICA, JSON.stringify({ ...options("dead-0"), ttlMs: 5000 })]);
    t.after(() => replica.kill("SIGKILL"));
    const { page, shows } = await open(`${served.url}#filter=dead`);
    await shows("#groups .item", /^running24 of 24 shards$/);

    replica.kill("SIGKILL");

    await shows("#groups .item", /24 shards \(0–23\) without an owner.*all replicas have died.*Next step/);
    await page.close();
  });
});

test("without a quorum, the page is dimmed, and keeps the time of its last confirmed state", async () => {
  client("web-2").group("orders/live", { shards: 4 }).run(({ signal }) => once(signal, "abort")).catch(() => {});
  const { page, shows } = await open(served.url);
  await shows("#groups .item", /^running4 of 4 shards$/);

  await signalMembers("SIGSTOP", "member-1", "member-2");

  await shows("#state", "No quorum");
  const confirmed = await page.textContent("#confirmed");
  assert.match(confirmed, new RegExp(`^last confirmed ${TIME} UTC$`));
  await page.reload();
  await shows("#problem", `The page shows its last known state, ${confirmed}.`);
  await shows("main.outdated #groups .item", /^last seen running4 of 4 shards$/);
  await shows("#elections .note", "The last known state has no election");
  assert.doesNotMatch(await page.textContent("main"), / ago\)/);
  assert.match(await page.evaluate("getComputedStyle(document.querySelector('#groups')).filter"), /grayscale/);
  await page.setViewportSize({ width: 390, height: 300 });
  await page.evaluate("scrollTo(0, document.body.scrollHeight)");
  assert.ok((await page.locator("#state").boundingBox()).y >= 0, "a phone shows the state after scrolling");

  dev.kill("SIGKILL");
  await signalMembers("SIGKILL", "member-0");

  await shows("#state", "Not live");
  await shows("#problem", `The page shows an earlier state, ${confirmed}.`);
});
