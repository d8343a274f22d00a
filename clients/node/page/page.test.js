// Tests the live page of synodctl in Chromium. Each test continues where the previous one ended.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { startSidecar } from "../src/testing.js";
import { addNamespaces, startBrowser, startPage } from "./stage.js";

const MARKUP = `<img src=x onerror="document.title='broken'"><b>bold</b>`;
/** One time of this schedule is due for a new job, and the next one is months away. */
const RARELY = "@every 8000h";

let sidecar, served, browser, page;
const errors = [];
const requests = [];

const client = (identity, namespace = "shop") => sidecar.client({ identity, namespace, ttlMs: 60_000 });
const shows = (selector, text) => page.locator(selector).filter({ hasText: text }).first().waitFor();
const rows = (id) => page.locator(`#${id} .rows > *`);

before(async () => {
  [sidecar, browser] = await Promise.all([startSidecar(), startBrowser()]);
  served = await startPage(["--endpoint", sidecar.endpoint], { ...process.env, SYNOD_TOKEN_FILE: "" });
  page = await browser.newPage();
  page.setDefaultTimeout(120_000);
  page.on("pageerror", (error) => errors.push(error.message));
  page.on("console", (message) => message.type() === "error" && errors.push(message.text()));
  page.on("request", (request) => requests.push(request.url()));
  await page.goto(served.url);
});

after(() => Promise.all([browser?.close(), served?.stop(), sidecar?.stop()]));

test("an empty cluster shows its leader", async () => {
  await shows("#state", "Live");
  await shows("#members li", "Leader");
  await shows("#locks .note", "No lock is held.");
  await shows("#jobs .note", "There is no job.");
  await shows("#groups .note", "There is no group.");
});

test("a lock shows its holder, token and queue, and then its handover", async () => {
  const first = await client("web-0").lock("orders/42");
  const second = client("web-1").lock("orders/42");
  await client("cron-0", "jobs").lead("scheduler");

  await shows("#locks tr", new RegExp(`^shop/orders/42web-0\\d+ (s|min)${first.token}web-1$`));
  await shows("#elections tr", /^jobs\/schedulercron-0/);
  await shows("#sessions tr", /^web-1\d+60 s–1$/);
  await first.release();
  await second;
  await shows("#handovers li:first-child", "web-0 released it; web-1 acquired it");
});

test("a job shows its next time and its runs, and comes first if it has failed", async () => {
  const cron = client("cron-1");
  await cron.runDue("backup", RARELY, {}, () => shows("#jobs tr", /^shop\/backup@every.*in \d+ .*runningcron-1–$/));
  await assert.rejects(cron.runDue("report", RARELY, {}, () => Promise.reject(new Error("no paper"))), /no paper/);

  await shows("#jobs tr:first-child", /^shop\/report failed.*Error: no paper.*failedcron-1\d+ (ms|s)$/);
  await shows("#jobs tr:last-child", /^shop\/backup@every.*succeededcron-1\d+ (ms|s|min)$/);
  await shows("#handovers li:first-child", "orders/42");
});

test("stuck work is shown with the command that forces it, until its lock is released", async () => {
  const call = async (method, request) => (await fetch(`http://${sidecar.httpEndpoint}/v1/${method}`,
    { method: "POST", body: JSON.stringify({ namespace: "shop", ...request }) })).json();
  const { sessionId } = await call("SessionService/CreateSession", { identity: "deaf-0", ttl: "600s" });
  const { fencingToken } = await call("LockService/AcquireLock", { sessionId, name: "export", ownerId: "a" });
  assert.ok(await page.locator("#stuck").isHidden());

  await call("SessionService/ReportStuckWork",
    { sessionId, fences: [{ kind: "CLAIM_KIND_LOCK", name: "export", fencingToken }] });

  await shows("#stuck tr", new RegExp(
    `^shop/export lockdeaf-0.*synodctl lock break export --token=${fencingToken} .*=shop --endpoint=`));
  await call("SessionService/CloseSession", { sessionId });
  await page.locator("#stuck").waitFor({ state: "hidden" });
});

test("a group shows owners, a move that is stuck, and another number of shards, but not its locks", async () => {
  const { promise: allowed, resolve: end } = Promise.withResolvers();
  const groups = [["deaf-0", 4], ["deaf-1", 4], ["deaf-2", 8]].map(([pod, shards]) =>
    client(pod).group("orders", { shards }));
  const runs = [groups[0].run(() => allowed)];
  await shows("#groups tr", /^shop\/orders1 replica, 4 shards4 runningdeaf-0 (new)?40–3$/);

  runs.push(...groups.slice(1).map((group) => group.run(() => allowed)));

  await shows("#groups tr", /2 runningstuck.*from deaf-0 to deaf-1.*asked to stop.*deaf-2 is set to 8 shards/);
  await shows("#groups tr", "on deaf-0 was asked to stop for a move or a pause, but still runsNext step: restart that pod");
  assert.doesNotMatch(await page.textContent("main"), /_synod-group/);
  const left = groups.map((group) => group.leave());
  end();
  await Promise.all([...left, ...runs]);
  await shows("#groups .note", "There is no group.");
});

test("markup in the name of a client stays text", async () => {
  const hostile = client(`${MARKUP}\u202e`);
  await hostile.lock("markup");
  await assert.rejects(hostile.runDue("markup-job", RARELY, {}, () => Promise.reject(MARKUP)));
  const body = JSON.stringify({ namespace: "shop", name: "markup-job", action: "JOB_ACTION_PAUSE", by: "<b>ann</b>" });
  assert.ok((await fetch(`http://${sidecar.httpEndpoint}/v1/JobService/ControlJob`, { method: "POST", body })).ok);
  await shows("#jobs tr", `paused by <b>ann</b>Next step: run job resume${MARKUP}`);
  const group = hostile.group("markup-group", { shards: 1 });
  const running = group.run(() => Promise.reject(MARKUP));
  await shows("#groups tr", `shard 0: ${MARKUP}`);

  for (const id of ["jobs", "groups", "locks", "sessions", "handovers"]) await shows(`#${id}`, `${MARKUP}\ufffd`);
  assert.equal(await page.locator("main img, main b").count(), 0);
  assert.match(await page.title(), /Synod$/);
  await Promise.all([group.leave(), running]);
});

test("the Kubernetes namespace of clients is shown, and the filter finds it", async () => {
  await addNamespaces(page, (identity) => (identity === "web-1" ? "sales" : ""));
  await page.fill("#filter", "sales/");

  for (const id of ["locks", "sessions", "handovers"]) {
    await shows(`#${id} .rows`, "sales/web-1");
    assert.equal(await rows(id).count(), 1);
  }
  await page.fill("#filter", "");
  await page.unrouteAll({ behavior: "wait" });
});

test("1,000 locks are counted, filtered and shown, and a refresh keeps selected text", async () => {
  await Promise.all([0, 1, 2, 3, 4, 5, 6, 7, 8, 9].map(async (worker) => {
    const own = client(`worker-${worker}`);
    for (let index = 0; index < 100; index++) await own.lock(`batch/${worker}/${index}`);
  }));

  await shows("#locks .count", "1,002");
  assert.equal(await rows("locks").count(), 12);
  await page.click("#locks button");
  assert.equal(await rows("locks").count(), 1002);
  await page.fill("#filter", "WORKER-7");
  assert.equal(await rows("locks").count(), 100);
  await shows("#elections .note", "Nothing matches the filter.");

  await page.locator("#locks .name").first().selectText();
  const row = await rows("locks").first().textContent();
  await client("worker-7b").lock("later");
  await shows("#locks .count", "101 of 1,003");
  assert.ok(row.startsWith(await page.evaluate("String(getSelection())") || "nothing"));
});

test("the page has no errors, and loads nothing from elsewhere", () => {
  assert.deepEqual(errors, []);
  assert.deepEqual(requests.filter((url) => !url.startsWith(served.url)), []);
});

test("the data needs the secret of the address, which the page sends in no Referer", async () => {
  assert.equal((await fetch(new URL("/overview.json", served.url))).status, 403);
  const request = await page.waitForRequest("**/overview.json");
  assert.ok(!(await request.allHeaders()).referer);
});

test("the page says when the cluster is unreachable, and when its command has ended", async () => {
  await sidecar.stop();
  await shows("#state", "Unreachable");
  await shows("#problem", sidecar.endpoint);
  await shows("main.outdated #members", "Leader");

  await served.stop();
  await shows("#problem", "the command that serves this page has ended");
});
