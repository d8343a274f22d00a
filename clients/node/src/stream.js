import { createSocket } from "node:dgram";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { lineParser } from "./sidecar.js";

/**
 * A UDP socket that carries no data. The kernel closes it when the process ends, but no network fault does. So the
 * sidecar can tell a dead process, whose holds it frees before their TTL, from a broken connection.
 */
export class Witness {
  /** @type {import("node:dgram").Socket | undefined} */
  #socket;
  /** @type {Promise<import("node:net").AddressInfo | undefined> | undefined} */
  #bound;

  /**
   * Returns the ClientSocket of a connection. Without a witness it names none, so that only the TTL ends the session.
   * @param {import("node:net").Socket} connection
   */
  async describe({ localAddress = "", localPort }) {
    const isIpv6 = localAddress === "::1";
    if (!isIpv6 && !localAddress.startsWith("127.")) return undefined;
    const bound = await (this.#bound ??= this.#bind(isIpv6 ? "udp6" : "udp4", localAddress));
    if (bound?.address !== localAddress) return undefined;
    const ip = Buffer.from(isIpv6 ? [...Array(15).fill(0), 1] : localAddress.split(".").map(Number));
    return { hostName: hostName(), ip: ip.toString("base64"), port: localPort, witnessPort: bound.port };
  }

  close() {
    this.#bound = Promise.resolve(undefined);
    this.#socket?.close();
    this.#socket = undefined;
  }

  /**
   * @param {"udp4" | "udp6"} type
   * @param {string} address
   */
  async #bind(type, address) {
    try {
      const socket = (this.#socket = createSocket(type).unref().on("error", () => {}));
      // Otherwise a worker of node:cluster would get a socket of the primary, which outlives the worker.
      await once(socket.bind({ address, port: 0, exclusive: true }), "listening");
      return socket.address();
    } catch {
      return undefined;
    }
  }
}

/**
 * @typedef {object} Listener
 * @property {(socket?: object) => void} ready the stream accepts messages; `open` must name this socket
 * @property {(message: any) => void} receive
 * @property {(cause?: unknown) => void} ended has no cause if the sidecar has completed the stream. It is called once
 */

/** One connection of the stream Hold. */
export class Stream {
  #socket;
  #listener;
  #isReady = false;
  #hasEnded = false;

  /**
   * @param {import("./sidecar.js").Sidecar} sidecar
   * @param {Witness} witness
   * @param {Listener} listener
   */
  constructor(sidecar, witness, listener) {
    this.#socket = sidecar.connect();
    this.#listener = listener;
    this.#open(sidecar, witness).catch((cause) => this.end(cause));
  }

  /** @param {object} message */
  send(message) {
    if (this.#isReady && !this.#hasEnded) this.#socket.write(`${JSON.stringify(message)}\n`);
  }

  /** @param {boolean} needed */
  keepProcessAlive(needed) {
    if (this.#socket.destroyed) return; // each call would leave a listener behind
    if (needed) this.#socket.ref();
    else this.#socket.unref();
  }

  /** @param {unknown} [cause] */
  end(cause) {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#socket.destroy();
    this.#listener.ended(cause);
  }

  /**
   * @param {import("./sidecar.js").Sidecar} sidecar
   * @param {Witness} witness
   */
  async #open(sidecar, witness) {
    const socket = this.#socket;
    await sidecar.request(socket, "/v1/hold", { headers: { connection: "Upgrade", upgrade: "synod-hold" } });
    const parse = lineParser();
    socket.setEncoding("utf8").on("data", (text) => {
      try {
        for (const message of parse(`${text}`)) if (!this.#hasEnded) this.#listener.receive(message);
      } catch (cause) {
        this.end(cause);
      }
    });
    socket.on("error", (cause) => this.end(cause)).on("end", () => this.end());
    const described = await witness.describe(socket);
    this.#isReady = true;
    if (!this.#hasEnded) this.#listener.ready(described);
  }
}

function hostName() {
  try {
    return readFileSync("/proc/sys/kernel/hostname", "utf8").trim();
  } catch {
    return ""; // only Linux has this file
  }
}
