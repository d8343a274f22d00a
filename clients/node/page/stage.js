import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import { createInterface } from "node:readline";
import { chromium } from "playwright-core";

/** A pattern for a time on the page, without its zone. */
export const TIME = String.raw`\d+ \w+ \d{4}, \d\d:\d\d:\d\d`;

/** Starts the browser that CHROMIUM names, or else chromium on the PATH. */
export function startBrowser() {
  const executablePath = process.env.CHROMIUM ||
    process.env.PATH.split(delimiter).map((folder) => join(folder, "chromium")).find(existsSync);
  if (!executablePath) throw new Error("chromium is not on the PATH. Install it, or set CHROMIUM to its file.");
  return chromium.launch({
    executablePath,
    chromiumSandbox: process.getuid?.() !== 0, // Chromium has no sandbox for root
    args: ["--disable-gpu", "--disable-quic"], // Playwright turns off the background networking
  });
}

/** Starts `synodctl ui`, and returns the address of its page. */
export async function startPage(args, env = process.env) {
  const child = spawn(process.env.SYNODCTL || "synodctl", ["ui", "--timeout", "30s", ...args],
    { env, stdio: ["ignore", "pipe", "inherit"] });
  const closed = once(child, "close");
  const stop = () => (child.kill(), closed);
  for await (const url of createInterface(child.stdout)) return { url, stop };
  throw new Error(`synodctl ui exited with status ${(await closed)[0]}.`);
}

/** Gives clients the Kubernetes namespaces that members take from the certificates of bindings. */
export function addNamespaces(page, namespaceOf) {
  const revive = (_, value) => {
    const namespace = value?.identity && namespaceOf(value.identity);
    if (!namespace) return value;
    return value.labels
      ? { ...value, labels: { ...value.labels, "synod.dev/namespace": namespace } }
      : { ...value, kubernetesNamespace: namespace };
  };
  return page.route("**/overview.json*", async (route) =>
    route.fulfill({ json: JSON.parse(await (await route.fetch()).text(), revive) }));
}
