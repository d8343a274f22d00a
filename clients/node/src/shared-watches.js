import { fromSidecar } from "./errors.js";
import { SILENCE_MS } from "./sidecar.js";
import { Alarm } from "./waiting.js";

/** The limit of the sidecar for one connection. */
const WATCHES_MAX = 256;
const UNREAD_LENGTH_MAX = 4 << 20;

/** @typedef {{ lines: string[], wake: () => void }} Watch */

/** One connection of /v1/watches. It passes each line to its watch. */
class Connection {
  /** @type {Map<string, Watch>} */
  watches = new Map();
  acceptsWatches = true;
  /** @type {unknown} */
  failure;
  #socket;
  /**
   * What waits for the upgrade.
   * @type {string | undefined}
   */
  #unsent = "";
  #partial = "";
  #unreadLength = 0;

  /**
   * @param {import("./sidecar.js").Sidecar} sidecar
   * @param {string} token
   */
  constructor(sidecar, token) {
    this.token = token;
    this.#socket = sidecar.connect();
    this.#open(sidecar).catch((cause) => this.end(cause));
  }

  /** @param {string} line */
  send(line) {
    if (this.#unsent !== undefined) this.#unsent += `${line}\n`;
    else if (!this.failure) this.#socket.write(`${line}\n`);
  }

  /** @param {number} length of lines that their watch has taken */
  took(length) {
    this.#unreadLength -= length;
    if (this.#unsent === undefined && this.#unreadLength <= UNREAD_LENGTH_MAX) this.#socket.resume();
  }

  /** @param {unknown} cause */
  end(cause) {
    this.failure ??= cause;
    this.acceptsWatches = false;
    this.#socket.destroy();
    for (const { wake } of this.watches.values()) wake();
  }

  /** @param {import("./sidecar.js").Sidecar} sidecar */
  async #open(sidecar) {
    await sidecar.request(this.#socket, "/v1/watches", { headers: { connection: "Upgrade", upgrade: "synod-watches" } });
    this.#socket.setEncoding("utf8").on("data", (text) => this.#receive(`${text}`));
    this.#socket.on("error", (cause) => this.end(cause)).on("end", () => this.end(new Error("the connection was closed")));
    this.#socket.write(this.#unsent ?? "");
    this.#unsent = undefined;
  }

  /** @param {string} text */
  #receive(text) {
    const lines = text.split("\n");
    lines[0] = this.#partial + lines[0];
    this.#partial = lines.pop() ?? "";
    for (const line of lines) {
      const space = line.indexOf(" ");
      const watch = this.watches.get(line.slice(0, space));
      if (!watch) continue;
      watch.lines.push(line.slice(space + 1));
      this.#unreadLength += line.length - space - 1;
      watch.wake();
    }
    if (this.#unreadLength > UNREAD_LENGTH_MAX) this.#socket.pause();
  }
}

/** The watches of caches and located groups. They share connections, because their loops never stop reading. */
export class SharedWatches {
  #sidecar;
  /** @type {Set<Connection>} */
  #connections = new Set();
  #lastId = 0;

  /** @param {import("./sidecar.js").Sidecar} sidecar */
  constructor(sidecar) {
    this.#sidecar = sidecar;
  }

  /**
   * Yields the messages of one watch, until it fails or the signal aborts.
   * @param {string} path
   * @param {number} timeoutMs the limit for the first message
   * @param {AbortSignal} signal
   */
  async *stream(path, timeoutMs, signal) {
    const [id, connection, alarm] = [`${++this.#lastId}`, this.#connection(), new Alarm()];
    /** @type {Watch} */
    const watch = { lines: [], wake() {} };
    const wake = () => watch.wake();
    connection.watches.set(id, watch);
    connection.send(`${id} ${path}`);
    signal.addEventListener("abort", wake);
    try {
      for (let limitMs = Math.min(timeoutMs, SILENCE_MS); ; limitMs = SILENCE_MS) {
        if (!watch.lines.length && !connection.failure && !signal.aborted) {
          await new Promise((resolve) => {
            watch.wake = () => resolve(undefined);
            // After a blocked event loop, the lines that have arrived meanwhile come first.
            alarm.set(limitMs, () => setImmediate(resolve));
          });
        }
        signal.throwIfAborted();
        const line = watch.lines.shift();
        if (line === undefined) {
          connection.acceptsWatches = false;
          throw connection.failure ?? new Error("timed out");
        }
        connection.took(line.length);
        const message = JSON.parse(line);
        if (message.error) throw fromSidecar(message.error);
        yield message;
      }
    } finally {
      alarm.clear();
      signal.removeEventListener("abort", wake);
      connection.watches.delete(id);
      connection.took(watch.lines.reduce((sum, { length }) => sum + length, 0));
      connection.send(id);
      if (!connection.watches.size) {
        this.#connections.delete(connection);
        connection.end(new Error("the connection was closed"));
      }
    }
  }

  #connection() {
    const token = this.#sidecar.token();
    for (const each of this.#connections) {
      if (each.acceptsWatches && each.token === token && each.watches.size < WATCHES_MAX) return each;
    }
    const connection = new Connection(this.#sidecar, token);
    this.#connections.add(connection);
    return connection;
  }
}
