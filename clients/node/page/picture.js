// Draws the picture of the README from the real page. After "tests/clients/run --language node tests", run:
//   SYNODCTL=sidecar/cli/synodctl sidecar/cli/synodctl dev -f deploy/examples/minimal.yaml -- \
//     node clients/node/page/picture.js docs/operate/live-page.svg
import { writeFile } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { Client } from "../src/index.js";
import { addNamespaces, startBrowser, startPage } from "./stage.js";

/** Runs in the browser, and returns its boxes and texts as SVG. */
function draw() {
  const { document, getComputedStyle, innerWidth, Text } = globalThis;
  const parts = [];
  const round = (number) => Math.round(number * 10) / 10;
  const box = ({ x, y, width, height }, rest) =>
    parts.push(`<rect x="${round(x)}" y="${round(y)}" width="${round(width)}" height="${round(height)}" ${rest}/>`);
  const write = (text, { x, y, height }, style, rest) => parts.push(
    `<text x="${round(x)}" y="${round(y + height / 2 + parseFloat(style.fontSize) * 0.35)}" fill="${style.color}" ` +
    `font-size="${style.fontSize}" font-weight="${style.fontWeight}"${rest}>` +
    `${text.trim().replaceAll("&", "&amp;").replaceAll("<", "&lt;")}</text>`);

  function drawText(node, style) {
    const lines = new Map();
    const range = document.createRange();
    for (const word of node.data.matchAll(/[^\s-]+-?|-/g)) {
      range.setStart(node, word.index);
      range.setEnd(node, word.index + word[0].length);
      const { x, y, right, height } = range.getBoundingClientRect();
      const line = lines.get(y) ?? { x, y, height, from: word.index };
      lines.set(y, { ...line, right, to: range.endOffset });
    }
    // With its length, a text keeps its place in another font.
    lines.forEach((line) =>
      write(node.data.slice(line.from, line.to), line, style, ` textLength="${round(line.right - line.x)}"`));
  }

  function drawElement(element) {
    if (!element.checkVisibility()) return;
    const style = getComputedStyle(element);
    const { x, y, width, height, bottom } = element.getBoundingClientRect();
    if (style.backgroundColor !== "rgba(0, 0, 0, 0)") {
      const stroke = style.borderLeftWidth === "0px" ? "" : ` stroke="${style.borderLeftColor}"`;
      box({ x, y, width, height }, `rx="${parseFloat(style.borderRadius)}" fill="${style.backgroundColor}"${stroke}`);
    }
    for (const [side, at] of style.borderLeftWidth === "0px" ? [["Top", y], ["Bottom", bottom - 1]] : []) {
      const fill = `fill="${style[`border${side}Color`]}"`;
      if (style[`border${side}Width`] !== "0px") box({ x, y: at, width, height: 1 }, fill);
    }
    if (element.placeholder) {
      write(element.placeholder, { x: x + 13, y, height }, getComputedStyle(element, "::placeholder"), "");
    }
    element.childNodes.forEach((node) => (node instanceof Text ? drawText(node, style) : drawElement(node)));
  }

  drawElement(document.body);
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${innerWidth} ${document.body.offsetHeight}" ` +
    `font-family="Arial, 'Liberation Sans', Helvetica, sans-serif">\n${parts.join("\n")}\n</svg>\n`;
}

const clients = [];
const client = (identity) => clients[clients.push(new Client({ identity })) - 1];
const queue = (waiting) => (waiting.catch(() => {}), sleep(300)); // it fails when its client closes

const [file, screenshot] = process.argv.slice(2);
const [served, browser] = await Promise.all([startPage([]), startBrowser()]);
try {
  const shop = [0, 1, 2].map((index) => client(`checkout-${index}`));
  const billing = [0, 1].map((index) => client(`invoicer-${index}`));
  await billing[1].runDue("report", "0 3 * * *", { zone: "Europe/Berlin", catchUpMs: 86_400_000 }, () => sleep(1400));
  const exported = billing[0].runDue("export-ledger", "@monthly", { catchUpMs: 31 * 86_400_000 }, () =>
    Promise.reject(new Error("the archive is read-only")));
  await exported.catch(() => {});
  await fetch(`http://${process.env.SYNOD_HTTP_ENDPOINT ?? "127.0.0.1:7404"}/v1/JobService/ControlJob`, {
    method: "POST", body: JSON.stringify({ name: "export-ledger", action: "JOB_ACTION_PAUSE", by: "ann" }) });
  for (const each of shop) each.runJob("sync-stock", "@every 2s", {}, () => sleep(200 + Math.random() * 300));
  for (const each of shop) {
    each.group("orders", { shards: 12 }).run((shard) => sleep(60_000, undefined, { signal: shard.signal }));
  }
  const order = await shop[2].lock("orders/1042");
  const leader = await billing[1].lead("scheduler");
  await queue(billing[0].lead("scheduler"));
  await billing[0].lock("export", { permits: 4 });
  await sleep(3000);
  await queue(shop[0].lock("orders/1042"));
  await queue(shop[1].lock("orders/1042"));
  await order.release();
  await queue(shop[2].lock("orders/1042"));
  await sleep(2000);
  await billing[1].lock("export", { permits: 4 });
  await leader.release();
  await queue(billing[1].lead("scheduler"));
  await shop[1].lock("stock/sku-778");
  await sleep(1000);

  const page = await browser.newPage({ viewport: { width: 1200, height: 700 }, timezoneId: "Europe/Berlin" });
  await addNamespaces(page, (identity) => (identity.startsWith("checkout") ? "shop" : "billing"));
  await page.goto(served.url);
  await page.locator("#handovers li").first().waitFor();
  await page.evaluate("document.body.style.fontFamily = 'Arial'");
  await writeFile(file, await page.evaluate(draw));
  if (screenshot) await page.screenshot({ path: screenshot, fullPage: true });
  await page.unrouteAll({ behavior: "wait" });
} finally {
  await Promise.all([browser.close(), served.stop(), ...clients.map((each) => each.close({ force: true }))]);
}
