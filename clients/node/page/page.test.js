// Tests the live page of synodctl in Chromium. Each test continues where the previous one ended.
import assert from "node:assert/strict";
import { once } from "node:events";
import { after, before, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { startSidecar } from "../src/testing.js";
import { addNamespaces, startBrowser, startPage, TIME } from "./stage.js";

const MARKUP = `<img src=x onerror="document.title='broken'"><b>bold</b>`;
/** One time of this schedule is due for a new job, and the next one is months away. */
const RARELY = "@every 8000h";
const LONG_NAME = "checkout-worker-7d9f8b6c5d-00104";

let sidecar, served, browser, page;
const errors = [];
const requests = [];

const client = (identity, namespace = "shop") => sidecar.client({ identity, namespace, ttlMs: 60_000 });
const shows = (selector, text) => page.locator(selector).filter({ hasText: text }).first().waitFor();
const rows = (id) => page.locator(`#${id} .rows > *`);
const call = async (method, request) => (await fetch(`http://${sidecar.httpEndpoint}/v1/${method}`,
  { method: "POST", body: JSON.stringify({ namespace: "shop", ...request }) })).json();

async function until(condition) {
  const patience = AbortSignal.timeout(120_000);
  while (!(await condition())) await sleep(20, undefined, { signal: patience });
}

/** Types a filter, and waits for the answer of the member. */
async function filter(text) {
  await page.fill("#filter", text);
  await shows("#scope", text ? `matching “${text}”` : /^Scope: names in any namespace$/);
}

/** Changes each overview on its way to the page, while a function runs. */
async function withChange(change, run) {
  await page.route("**/overview.json*", async (route) => {
    const json = await (await route.fetch()).json();
    change(json.overview);
    await route.fulfill({ json });
  });
  await run();
  await page.unrouteAll({ behavior: "wait" });
}

/** The texts that are cut, or lie beyond the edge of the window, or are only in a tooltip. */
const unreadable = () => page.evaluate(() => [...globalThis.document.querySelectorAll("header *, main *")]
  .filter((node) => node.title || node.scrollWidth > node.clientWidth + 1 ||
    node.getBoundingClientRect().right > globalThis.innerWidth).map((node) => node.outerHTML));

before(async () => {
  [sidecar, browser] = await Promise.all([startSidecar(), startBrowser()]);
  served = await startPage(["--endpoint", sidecar.endpoint], { ...process.env, SYNOD_TOKEN_FILE: "" });
  page = await browser.newPage({ timezoneId: "America/New_York" });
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
  await shows("#locks .note", "There is no lock in any namespace.");
  await shows("#jobs .note", "There is no job in any namespace.");
  await shows("#groups .note", "There is no group in any namespace.");
  await shows("#confirmed", new RegExp(`^last confirmed ${TIME} GMT-[45]$`));
});

test("a lock shows its holder, token and queue, and then its handover", async () => {
  const first = await client("web-0").lock("orders/42");
  const second = client("web-1").lock("orders/42");
  await client("cron-0", "jobs").lead("scheduler");

  await shows("#locks tr",
    new RegExp(`^shop/orders/42web-0since ${TIME} GMT-[45] \\(\\d+ (s|min) ago\\)token ${first.token}web-1$`));
  await shows("#elections tr", /^jobs\/schedulercron-0/);
  await shows("#sessions tr", /^web-1\d+60 s$/);
  await first.release();
  await second;
  await shows("#handovers li:first-child", "web-0 released it; web-1 acquired it");
});

test("a job shows its next time and its runs, and comes first if it has failed", async () => {
  const cron = client("cron-1");
  await cron.runDue("backup", RARELY, {}, () => shows("#jobs tr", /^shop\/backup@every.*in \d+ .*running.* cron-1 $/));
  await assert.rejects(cron.runDue("report", RARELY, {}, () => Promise.reject(new Error("no paper"))), /no paper/);

  await shows("#jobs tr:first-child", /^shop\/report failed.*failed.* cron-1 \d+ (ms|s) Error: no paper$/);
  await shows("#jobs tr:last-child", /^shop\/backup@every.*succeeded.* cron-1 \d+ (ms|s|min) $/);
  await shows("#handovers li:first-child", "orders/42");

  await page.goto(`${served.url}#filter=failing%20`);
  await shows("#scope", "matching “failing”");
  assert.deepEqual(await page.locator("#jobs .name").allTextContents(), ["shop/report"]);
  await filter("");
});

test("stuck work is shown with the command that forces it, until its lock is released", async () => {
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
  await shows("#groups tr", /^shop\/orders1 replica, 4 shardsrunning4 of 4 shardsdeaf-0 (new)?4 shards \(0–3\)$/);

  runs.push(...groups.slice(1).map((group) => group.run(() => allowed)));

  await shows("#groups tr", /running2 of 4 shardsstuck.*from deaf-0 to deaf-1.*asked to stop.*deaf-2 .*set to 8 sh/);
  await shows("#groups tr",
    "on deaf-0 was asked to stop for a move or a pause, but still runsNext step: restart that pod");
  assert.doesNotMatch(await page.textContent("main"), /_synod-group/);
  const left = groups.map((group) => group.leave());
  end();
  await Promise.all([...left, ...runs]);
  await shows("#groups .note", "There is no group");
});

test("markup in the name of a client stays text", async () => {
  const hostile = client(`${MARKUP}\u202e`);
  await hostile.lock("markup");
  await assert.rejects(hostile.runDue("markup-job", RARELY, {}, () => Promise.reject(MARKUP)));
  const body = JSON.stringify({ namespace: "shop", name: "markup-job", action: "JOB_ACTION_PAUSE", by: "<b>ann</b>" });
  assert.ok((await fetch(`http://${sidecar.httpEndpoint}/v1/JobService/ControlJob`, { method: "POST", body })).ok);
  await shows("#jobs tr", "paused by <b>ann</b>Next step: run job resume");
  await shows("#jobs .error", MARKUP);
  const group = hostile.group("markup-group", { shards: 1 });
  const running = group.run(() => Promise.reject(MARKUP));
  await shows("#groups tr", `(${MARKUP})`);

  for (const id of ["jobs", "groups", "locks", "sessions", "handovers"]) await shows(`#${id}`, `${MARKUP}\ufffd`);
  assert.equal(await page.locator("main img, main b").count(), 0);
  assert.match(await page.title(), /Synod$/);
  await Promise.all([group.leave(), running]);
});

test("the Kubernetes namespace of clients is shown", async () => {
  await addNamespaces(page, (identity) => (identity === "web-1" ? "sales" : ""));

  for (const id of ["locks", "sessions", "handovers"]) await shows(`#${id} .rows`, "sales/web-1");
  await page.unrouteAll({ behavior: "wait" });
});

test("a job has a view with each stored run, and keeps the error of a run after a success", async () => {
  const cron = client("cron-2");
  await assert.rejects(cron.runDue("import", RARELY, {}, () => Promise.reject(new Error("the feed is empty"))));
  for (let run = 0; run < 4; run++) {
    await call("JobService/ControlJob", { name: "import", action: "JOB_ACTION_TRIGGER", by: "ann" });
    await until(() => cron.runDue("import", RARELY, {}, () => {}));
  }

  await page.getByRole("link", { name: "2 earlier runs, 1 with an error" }).click();

  await shows("#item h2", "shop/import");
  await shows("#jobs .run:last-child", /^failed.*cron-2.*Error: the feed is emptystarted .*token \d+$/);
  assert.equal(await page.locator("#jobs .run").count(), 5);
  await page.getByRole("link", { name: "Back to all lists" }).click();
  await filter("feed is empty");
  await shows("#jobs .rows", /^shop\/import/);
  await filter("");
});

test("a job without a replica does not claim to run again, and has its times in its own zone", async () => {
  const options = { zone: "Asia/Kolkata", catchUpMs: 2 * 86_400_000, attempts: 2 };
  await client("cron-3").runDue("nightly", "0 3 * * *", options, async (run) => {
    await call("LockService/BreakLock", { name: "nightly", fencingToken: String(run.token), reason: "a test" });
    if (!run.signal.aborted) await once(run.signal, "abort");
  }).catch(() => {}); // the run is lost

  await shows("#jobs tr", /^shop\/nightly lost.*the last run waits for a replica to repeat it/);
  await shows("#jobs tr", /0 3 \* \* \* \(Asia\/Kolkata\).* 03:00:00 GMT\+5:30/);
});

test("a long age keeps its minutes", async () => {
  const aged = ({ locks }) => locks.forEach(({ holders }) => (holders[0].ageMillis = 179 * 60_000));
  await withChange(aged, () => shows("#locks tr", "(2 h 59 min ago)"));
});

test("each failing shard has its own replica and cause, and the filter finds errors and shards", async () => {
  const groups = ["mailer-0", "mailer-1"].map((pod) => client(pod).group("mail", { shards: 2, maxShards: 1 }));
  const runs = groups.map((group, index) => group.run((shard) =>
    Promise.reject(new Error(`${["bad header", "no route"][shard.number]} at mailer-${index}`))));

  await shows("#groups .item", /^failingshard 0 .*last on (mailer-\d) \(Error: bad header at \1\).*Next step/);
  await shows("#groups .item", /^failingshard 1 .*last on (mailer-\d) \(Error: no route at \1\).*Next step/);
  await shows("#groups .item", new RegExp(`next attempt at ${TIME} GMT-[45] on mailer`));
  for (const [text, count] of [["No Route", 1], ["shard 1", 1], ["shard 2", 0], ["failing", 1], ["", 1]]) {
    await filter(text);
    assert.equal(await rows("groups").filter({ hasText: "shop/mail" }).count(), count, text);
  }
  await page.setViewportSize({ width: 390, height: 800 });
  assert.deepEqual(await unreadable(), []);
  await page.setViewportSize({ width: 1280, height: 720 });
  await Promise.all([...groups.map((group) => group.leave()), ...runs]);
});

test("the keyboard reaches all 19 waiters of a lock, and the session of each", async () => {
  await client(LONG_NAME).lock("busy");
  for (let index = 0; index < 19; index++) {
    const waiter = client(`waiter-${index}`);
    if (index === 18) await waiter.register("pods/last", "address");
    waiter.lock("busy").catch(() => {});
    await until(async () => (await call("LockService/GetLock", { name: "busy" })).lock.queue?.length === index + 1);
  }
  await filter("busy");
  const tabTo = async (text) => {
    for (let presses = 0; await page.evaluate("document.activeElement.textContent") !== text; presses++) {
      assert.ok(presses < 50, `Tab does not reach ${text}`);
      await page.keyboard.press("Tab");
    }
    await page.keyboard.press("Enter");
  };

  await tabTo("and 16 more");
  await shows("#item h2", "shop/busy");
  assert.deepEqual(await page.locator("#locks .queue a").allTextContents(),
    Array.from({ length: 19 }, (_, index) => `waiter-${index}`));
  await tabTo("waiter-18");
  await shows("#item h2", /^Session \d+$/);
  await shows("#sessions .rows", /^waiter-18/);
  await shows("#locks .rows", /^shop\/busy this session waits/);
  await shows("#keys .rows", /^shop\/pods\/last$/);
});

test("after Back, the focus is on the link to the item that was left", async () => {
  await page.goBack();
  await shows("#item h2:focus", "shop/busy");
  await page.goBack();
  await shows("#locks a:focus", "shop/busy");
});

test("names are whole, and rows are readable, on a desktop and on a phone", async () => {
  for (const width of [390, 1280]) {
    await page.setViewportSize({ width, height: 720 });
    for (const [view, selector] of [["name=shop/busy", "main.whole"], ["", "main:not(.whole)"]]) {
      await page.goto(`${served.url}#${view}`);
      await shows(`${selector} #locks a`, LONG_NAME);
      assert.deepEqual(await unreadable(), []);
    }
  }
});

test("a view of something that does not exist says so", async () => {
  for (const [view, selector, text] of [
    ["name=shop/absent", "#item p", "There is no lock, election, job or group with this full name in any namespace."],
    ["name=report", "#item p", "A full name begins with its namespace."],
    ["name=<b>", "#item h2", "<b>"],
    ["session=1234567", "#sessions .note", "There is no session 1234567."],
    ["session=seven", "#problem", "this address names no view"],
    ["", "#state", /^Live$/],
  ]) {
    await page.goto(`${served.url}#${view}`);
    await shows(selector, text);
  }
});

test("the exact match of a filter is first, and the address keeps the view and the secret", async () => {
  const exporter = client("exporter-5c9");
  await Promise.all(Array.from({ length: 15 }, (_, index) => exporter.lock(`a/${index}`)));
  await client("web-2").lock("a/exports");
  await client("web-2").lock("export");

  await filter("export");
  await page.click("#locks button");
  const address = page.url();
  await page.goto("about:blank");
  await page.goto(address);

  assert.equal(address, `${served.url}#filter=export&all=locks`);
  await shows("#locks .count", "17");
  assert.equal(await page.inputValue("#filter"), "export");
  const names = await page.locator("#locks .name").allTextContents();
  assert.deepEqual([names.length, ...names.slice(0, 3)], [17, "shop/export", "shop/a/exports", "shop/a/0"]);
  await filter("");
});

test("a lock beyond the first 2,000 is found by its name, its pod and its session", async () => {
  await Promise.all([0, 1, 2, 3, 4, 5, 6, 7, 8, 9].map(async (worker) => {
    const { sessionId } = await call("SessionService/CreateSession", { identity: `worker-${worker}`, ttl: "3600s" });
    for (let index = 0; index < 200; index++) {
      await call("LockService/AcquireLock", { sessionId, name: `batch/${worker}/${index}`, ownerId: "a" });
    }
  }));
  await client("late-0").lock("zone/last");

  await shows("#locks .count", "2,000+");
  await shows("#locks .note", "The filter also searches the others.");
  assert.equal(await rows("locks").count(), 12);
  for (const text of ["zone/la", "LATE-0"]) {
    await filter(text);
    assert.deepEqual(await page.locator("#locks .name").allTextContents(), ["shop/zone/last"]);
  }
  await shows("#elections .note", "There is no election matching “LATE-0” in any namespace.");
  await page.click("#sessions .name");
  await shows("#locks .rows", /^shop\/zone\/last this session holds it/);

  client("late-1").lock("zone/last").catch(() => {});
  await page.goto(served.url);
  await shows("#locks .note", "Filter for “waiting” to see those with a queue.");
  await filter("waiting");
  await shows("#locks tr", /^shop\/zone\/last.*late-1/);
  assert.equal(await page.locator("#locks .name", { hasText: "batch/" }).count(), 0);
});

test("a refresh keeps selected text, and the focus of a link whose row moves", async () => {
  await filter("worker-7");
  await page.locator("#locks .name").first().selectText();
  await client("worker-7b").lock("later");
  await shows("#locks .count", "202");
  assert.equal(await page.evaluate("String(getSelection())"), "shop/batch/7/0");

  await page.locator("#locks .name").first().focus();
  await client("worker-7b").lock("a/earlier");
  await shows("#locks .count", "203");
  assert.equal(await page.evaluate("document.activeElement.textContent"), "shop/batch/7/0");
});

test("data is not live after a tab returns, or while no answer arrives", async () => {
  const setHidden = (hidden) => page.evaluate((value) => {
    const { document } = globalThis;
    Object.defineProperty(document, "hidden", { value, configurable: true });
    document.dispatchEvent(new Event("visibilitychange"));
    return `${document.querySelector("#state").textContent} ${document.querySelector("main").className}`;
  }, hidden);
  await setHidden(true);
  assert.equal(await setHidden(false), "Updating outdated");
  await shows("#state", /^Live$/);

  const { promise: allowed, resolve: allow } = Promise.withResolvers();
  await page.route("**/overview.json*", (route) => allowed.then(() => route.continue()));
  await shows("main.outdated #locks tr", /since [^(]*token/);
  allow();
  await page.unrouteAll({ behavior: "wait" });
  await shows("#state", /^Live$/);
});

test("the page has no errors, and loads nothing from elsewhere", () => {
  assert.deepEqual(errors, []);
  assert.deepEqual(requests.filter((url) => !url.startsWith(served.url)), []);
});

test("the data needs the secret of the address, which the page sends in no Referer", async () => {
  assert.equal((await fetch(new URL("/overview.json", served.url))).status, 403);
  const request = await page.waitForRequest("**/overview.json*");
  assert.ok(!(await request.allHeaders()).referer);
});

test("the page says when the cluster is unreachable, and when its command has ended", async () => {
  await sidecar.stop();
  await shows("#state", "Not live");
  await shows("#problem", sidecar.endpoint);
  await shows("main.outdated #members", "Leader");

  await served.stop();
  await shows("#problem", "the command that serves this page has ended");
});
