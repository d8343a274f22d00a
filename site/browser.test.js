// Tests the site that site/build has written in Chromium: on loopback, and as the files in the folder of a release.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readdirSync, readFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { after, before, test } from "node:test";
import { fileURLToPath } from "node:url";
import { startBrowser } from "../clients/node/page/stage.js";
import { nameRepository, parsePage } from "./finish.js";

const FILES = new URL("../target/site/html/", import.meta.url).href;
const DOCS = new URL("../docs/", import.meta.url);
const PHONE = { width: 390, height: 844 };
const LAPTOP = { width: 1366, height: 768 };
const QUESTIONS = JSON.parse(readFileSync(new URL("questions.json", import.meta.url), "utf8"));

/** What users type, and the page that answers it. If one fails, improve a heading of that page, or keywords.toml. */
const SEARCHES = {
  "cron": "use/jobs",
  "mutex": "use/clients",
  "fencing": "use/guarantees",
  "QuorumLost": "operate/troubleshooting",
  "leader election": "use/leader-service",
  "sharding": "use/groups",
  "compare and swap": "use/values",
  "backup": "operate/back-up-and-restore",
  "prometheus": "operate/metrics",
  "helm install": "operate/install",
  "how do I restore a backup": "operate/back-up-and-restore",
  "what happens when synod is down": "operate/outages",
  "how to take a lock in go": "use/go-client",
  "sidecar not injected": "operate/injection",
  "cron job": "use/jobs",
  "job timezone": "use/jobs",
  "leader election golang": "use/go-client",
  "hocusp": "use/rooms",
  "promethues": "operate/metrics",
};

let server, served, browser, page;
const problems = [];
let requests = 0;

before(async () => {
  server = spawn("python3", ["-u", "-m", "http.server", "--bind", "127.0.0.1", "-d", fileURLToPath(FILES), "0"],
    { stdio: ["ignore", "pipe", "ignore"] });
  const [line] = await once(createInterface(server.stdout), "line");
  served = line.match(/http:\/\/[\d.:]+\//)[0];
  browser = await startBrowser();
  const context = await browser.newContext({ viewport: LAPTOP });
  context.setDefaultTimeout(60_000);
  await context.grantPermissions(["clipboard-read", "clipboard-write"], { origin: served });
  await context.route((url) => url.protocol !== "file:" && !url.href.startsWith(served), (route) => {
    problems.push(`a request for ${route.request().url()}`);
    return route.abort();
  });
  context.on("request", () => requests++);
  context.on("response", (response) => response.status() >= 400 && !response.url().endsWith("/favicon.ico") &&
    problems.push(`${response.url()} is missing`));
  context.on("weberror", (error) => problems.push(`${error.page()?.url()}: ${error.error().message}`));
  // The theme hides each diagram of Mermaid in a closed shadow tree, where the tests could not measure its text.
  await context.addInitScript(`{
    const attach = Element.prototype.attachShadow;
    Element.prototype.attachShadow = function () { return attach.call(this, { mode: "open" }); };
  }`);
  page = await context.newPage();
});

after(() => {
  server?.kill();
  return browser?.close();
});

async function openSearch(root = served) {
  await page.goto(`${root}index.html`);
  await page.getByRole("button", { name: "Search" }).click();
  await page.getByText("Loading the index").waitFor({ state: "hidden" });
}

/** Returns the addresses of the results in the open search, from the top of the site. */
async function search(words) {
  await page.getByRole("combobox", { name: "Search" }).fill(words);
  const links = await page.locator("[role=option]").evaluateAll((all) => all.map((link) => link.href));
  return links.map((link) => link.replace(served, "").replace(FILES, ""));
}

/** Returns a line for each question that has none of its pages among the first three results. */
async function unanswered(questions) {
  await openSearch();
  const lines = [];
  for (const [words, , ...pages] of questions) {
    const found = (await search(words)).slice(0, 3).map((link) => link.replace(/\.html.*/, ""));
    if (!pages.some((each) => found.includes(each))) lines.push(`"${words}" finds ${found.join(", ")}`);
  }
  return lines;
}

/** Waits until the top of this element is on the screen, below the header. */
async function awaitShown(locator) {
  await page.waitForFunction((element) => {
    const { top } = element.getBoundingClientRect(), { ownerDocument } = element;
    const header = ownerDocument.querySelector("header");
    return top >= header.offsetHeight && top < ownerDocument.defaultView.innerHeight - 20;
  }, await locator.elementHandle());
}

async function copy(block) {
  await block.getByTitle("Copy to clipboard").click();
  await page.getByText("Copied to clipboard").waitFor();
  return page.evaluate(() => navigator.clipboard.readText());
}

test("each common search finds its page among the first three", async () => {
  assert.deepEqual(await unanswered(Object.entries(SEARCHES).map(([words, expected]) => [words, "", expected])), []);
});

test("the search answers 36 of 40 questions that users of similar projects have asked", async (t) => {
  const missed = await unanswered(QUESTIONS.tuned);
  assert.equal(QUESTIONS.tuned.length, 40);
  assert.ok(missed.length <= 4, missed.join("\n"));
  t.diagnostic(`used for tuning: ${40 - missed.length} of 40`);
  // This set only measures. It names no question, so that nobody tunes the search to it.
  const { untuned } = QUESTIONS;
  t.diagnostic(`never used for tuning: ${untuned.length - (await unanswered(untuned)).length} of ${untuned.length}`);
});

test("the reason of an error finds its meaning, and no text that only has its words", async () => {
  await openSearch();
  assert.ok((await search("NO_QUORUM")).slice(0, 3).includes("use/clients.html#NO_QUORUM"));
  for (const text of await page.getByRole("option").allInnerTexts()) assert.match(text, /NO_?QUORUM/i);
  assert.ok((await search("DISK_FULL")).slice(0, 3).includes("use/native-api.html#ERROR_REASON_DISK_FULL"));
});

test("a field and a value of the chart lead to their rows, with the keyboard alone", async () => {
  const pages = { "spec.storage.size": "operate/crd", "webhook.port": "repository/charts/synod/overview" };
  for (const [name, url] of Object.entries(pages)) {
    await page.goto(`${served}index.html`);
    await page.keyboard.press("Control+k");
    await page.keyboard.type(name);
    await page.getByRole("option").first().waitFor();
    for (const key of ["ArrowDown", "ArrowUp", "Enter"]) await page.keyboard.press(key);
    await page.waitForURL(`${served}${url}.html#${name}`);
    assert.equal(await page.locator("tr:target td").first().innerText(), name);
    await awaitShown(page.locator("tr:target"));
  }
});

test("the search finds a method in all four clients, and Go lists it in its contents", async () => {
  await openSearch();
  const languages = (await search("lockAll")).slice(0, 5).map((link) => link.match(/^reference\/(\w+)/)?.[1]);
  assert.deepEqual(["go", "java", "node", "python"].filter((each) => !languages.includes(each)), []);
  assert.equal((await search("Transact"))[0], "reference/go.html#synod.Client.Transact");

  await page.goto(`${served}reference/go.html`);
  await page.locator(".md-sidebar--secondary").getByRole("link", { name: "Client.Transact", exact: true }).click();
  await awaitShown(page.getByRole("heading", { name: "Client.Transact" }));
});

test("the search says when it finds nothing, and takes any text", async () => {
  await openSearch();
  for (const words of ["qqqqzzzz", "how do I", "(*", "日本語"]) {
    assert.deepEqual(await search(words), []);
    await page.getByText("Nothing was found").waitFor();
  }
  for (const words of ["constructor", "__proto__", "<img src=x>"]) await search(words);
});

test("the search also works without a server", async () => {
  await openSearch();
  const expected = await search("fencing");
  await openSearch(FILES);
  assert.ok(expected.length > 0);
  assert.deepEqual(await search("fencing"), expected);
});

test("the first page says how to get Synod, and names the repository only if the build has its address", async () => {
  const advice = page.locator("#get-synod + p"), address = "https://git.example.com/owner/synod.git";
  await page.goto(`${served}index.html`);
  assert.match(await advice.innerText(), /clone the Git repository of Synod\. .*quickstart/);
  assert.equal(await advice.locator("a[href^=http]").count(), 0);

  const document = parsePage(readFileSync(new URL("index.html", FILES), "utf8"));
  nameRepository(document, address);
  const response = { contentType: "text/html", body: document.toString() };
  await page.route("**/index.html", (route) => route.fulfill(response), { times: 1 });
  await page.reload();
  assert.equal(await advice.getByRole("link", { name: "Git repository" }).getAttribute("href"), address);
  await advice.getByText(`git clone ${address}`).waitFor();
});

test("the first page fits on the screen of a laptop", async () => {
  await page.goto(`${served}index.html`);
  const { y, height } = await page.locator("article > :last-child").boundingBox();
  assert.ok(y + height <= page.viewportSize().height, `it ends at ${y + height} pixels`);
});

test("the chosen language is remembered on other pages, and a button copies its code", async () => {
  await page.goto(`${served}use/values.html`);
  const labels = page.locator(".tabbed-labels").first().locator("label");
  assert.deepEqual((await labels.allInnerTexts()).sort(), ["Go", "Java", "Node", "Python"]);
  await labels.getByText("Go", { exact: true }).click();
  await page.waitForFunction(() => Object.values(localStorage).some((value) => value.includes('"Go"')));

  await page.goto(`${served}use/jobs.html`);
  const shown = page.locator(".tabbed-block:visible").first();
  await shown.locator(".language-go").waitFor();
  assert.equal((await copy(shown)).trim(), (await shown.locator("code").textContent()).trim());
});

test("a copied block has no prompt, no output and no signs of a diff, and Go keeps its tabs", async () => {
  const copyFirst = async (url, language) => {
    await page.goto(served + url);
    return copy(page.locator(`.language-${language}`).first());
  };
  assert.match(await copyFirst("use/rooms.html", "console"), /^curl [^\n]*\ncurl [^\n]*$/);
  assert.match(await copyFirst("operate/audit-log.html", "text"), /^kubectl logs [^\n]*$/);
  assert.match(await copyFirst("repository/overview.html", "diff"),
    /^ {2}template:\n {4}metadata:\n {6}labels: [^+]*$/);
  const program = readFileSync(new URL("use/go-client.md", DOCS), "utf8").match(/```go\n(.*?)\n```/s)[1];
  assert.match(program, /\n\t/);
  assert.equal(await copyFirst("use/go-client.html", "go"), program);
});

test("the runbook link of an alert leads to its section, if docsUrl is the site", async () => {
  const rules = readFileSync(new URL("../charts/synod/files/alerts.yaml", import.meta.url), "utf8");
  const [, alert, path] = [...rules.matchAll(/alert: (\w+).*?runbook_url: docs\/(\S+)/gs)].at(9);
  await page.goto(served + path, { waitUntil: "commit" });
  await page.waitForURL(served + path.replace(".md", ".html"));
  await awaitShown(page.getByRole("heading", { name: alert }));
});

test("the reference for Node shows the parameters that a program passes, and each type has a page", async () => {
  await page.goto(`${served}reference/node/classes/index.Client.html`);
  const get = page.locator("#get + ul .tsd-signature");
  assert.match((await get.innerText()).replace(/\s/g, ""), /^get\(key:string,options\?:ReadOptions,?\):Promise/);
  assert.doesNotMatch(await page.locator(".col-content").innerText(), /\.\.\.args|Filled|Connection\b/);
  assert.match(await page.locator("#list + ul .tsd-parameter-list").innerText(), /prefix: string = ""\n/);
  await get.getByRole("link", { name: "ReadOptions" }).click();
  await page.getByRole("heading", { name: "Interface ReadOptions" }).waitFor();

  await page.goto(`${served}reference/python.html`);
  await page.locator(".doc-signature").getByRole("link", { name: "WhileHeld" }).first().click();
  await awaitShown(page.getByRole("heading", { name: "WhileHeld" }));
});

test("the links from the references to the manual stay in this copy of the site", async () => {
  for (const [from, name, to] of [
    ["reference/node/classes/index.Client.html", "Synod manual", "reference/index.html"],
    ["reference/java/index.html", "Synod manual", "reference/index.html"],
    ["reference/go.html", "use/go-client.html", "use/go-client.html"],
    ["repository/charts/synod/overview.html", "The manual", "operate/install.html"],
  ]) {
    await page.goto(FILES + from);
    assert.equal(await page.getByRole("link", { name }).first().evaluate((link) => link.href), FILES + to);
  }
});

test("on a phone, each table fits on the screen, and the search leads to a field with its meaning", async (t) => {
  await page.setViewportSize(PHONE);
  t.after(() => page.setViewportSize(LAPTOP));
  for (const url of ["operate/crd", "repository/charts/synod/overview", "operate/metrics", "performance"]) {
    await page.goto(`${served}${url}.html`);
    await page.locator(".md-typeset__table").first().waitFor();
    const edges = await page.locator("td").evaluateAll((cells) =>
      cells.map((cell) => cell.getBoundingClientRect().left + cell.scrollWidth));
    assert.ok(Math.max(...edges) <= PHONE.width, `a cell of ${url} ends at ${Math.max(...edges)} pixels`);
  }
  await openSearch();
  await search("spec.storage.size");
  await page.getByRole("option").first().click();
  await awaitShown(page.locator("tr:target td").last());
});

test("on a phone, in the dark mode, each diagram fits, and a button makes its text readable", async (t) => {
  await page.setViewportSize(PHONE);
  t.after(() => page.setViewportSize(LAPTOP));
  await page.emulateMedia({ colorScheme: "dark" });
  let drawn = 0;
  const names = readdirSync(DOCS, { recursive: true }).filter((each) => each.endsWith(".md"));
  for (const name of [...names, "../README.md"]) {
    const count = readFileSync(new URL(name, DOCS), "utf8").split(/```mermaid|!\[/).length - 1;
    if (count === 0) continue;
    const place = name.replace("../README", "repository/overview").replace("README", "index");
    await page.goto(served + place.replace(/md$/, "html"));
    await page.locator("body[data-md-color-scheme=slate]").waitFor();
    for (let index = 0; index < count; index++, drawn++) {
      const diagram = page.locator(".site-diagram").nth(index).locator("img, svg").first();
      await diagram.waitFor();
      assert.ok((await diagram.boundingBox()).width <= PHONE.width);
      await page.getByRole("button", { name: "Enlarge" }).first().click();
      // Mermaid writes in 16 pixels, and the pictures in about 12.
      const pixels = await diagram.evaluate((each) =>
        each.getBoundingClientRect().width * (each.viewBox ? 16 / each.viewBox.baseVal.width : 12 / each.naturalWidth));
      assert.ok(pixels >= 11, `a diagram of ${name} has text of ${pixels} pixels`);
    }
  }
  assert.ok(drawn > 0);
});

test("the reference of each client opens from the index", async () => {
  const names = { Java: "dev.synod.client", Python: "lock_all", Node: "testing", Go: "Client.Lock" };
  for (const [language, name] of Object.entries(names)) {
    await page.goto(`${served}reference/index.html`);
    await page.locator("article").getByRole("link", { name: language, exact: true }).click();
    await page.getByRole("heading", { name: `Synod for ${language}` }).waitFor();
    await page.getByText(name).locator("visible=true").first().waitFor();
    await page.waitForLoadState();
  }
});

test("none of these pages has asked another host, missed a file, or had an error in a script", () => {
  assert.ok(requests > 0);
  assert.deepEqual(problems, []);
});
