import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { createInterface } from "node:readline";
import { Client } from "./client.js";
import { readOptions } from "./options.js";

/**
 * Starts a real member for tests. It ends with `stop()`, or with this process. The program is `SYNODCTL`, or else
 * `synodctl` on the PATH.
 */
export async function startSidecar() {
  readOptions("startSidecar", arguments[0]);
  const program = process.env.SYNODCTL || "synodctl";
  const child = spawn(program, ["dev", "--for-test"], { stdio: ["pipe", "pipe", "inherit"] });
  const exited = new Promise((resolve) => child.on("close", resolve));
  /** @type {{ endpoint: string, httpEndpoint: string }} */
  const { endpoint, httpEndpoint } = JSON.parse(
    await new Promise((resolve, reject) => {
      createInterface(child.stdout).once("line", resolve);
      child.on("error", (cause) => {
        reject(new Error(`${cause.message}. Put synodctl on the PATH, or set SYNODCTL to its file.`, { cause }));
      });
      exited.then((status) => reject(new Error(`${program} dev --for-test exited with status ${status}.`)));
    }),
  );
  /** @type {Client[]} */
  const clients = [];
  const stop = async () => {
    await Promise.all(clients.map((client) => client.close({ force: true })));
    child.stdin.end();
    await exited;
  };
  return {
    /** The address for gRPC. */
    endpoint,
    /** The address for this package. */
    httpEndpoint,
    /**
     * Returns a client that `stop()` closes by force. By default, each has a new namespace.
     * @param {import("./client.js").ClientOptions} [options]
     */
    client(options) {
      const given = readOptions("new Client", options, arguments[1]);
      const client = new Client({ endpoint: httpEndpoint, namespace: `test-${randomUUID()}`, ...given });
      clients.push(client);
      return client;
    },
    stop,
    [Symbol.asyncDispose]: stop,
  };
}
