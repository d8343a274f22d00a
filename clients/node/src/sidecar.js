import { readFileSync } from "node:fs";
import { ClientRequest, OutgoingMessage } from "node:http";
import { connect } from "node:net";
import { json } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { BUSY, check, fromSidecar, isTemporary, SynodError } from "./errors.js";
import { Startup } from "./startup.js";
import { Alarm, atMost, CALLS_MAX, event, tooManyCalls, Turns } from "./waiting.js";

export const RETRY_MS = 100;
/** A stream is given up after this time without a message. */
export const SILENCE_MS = 10_000;
/** All processes of a pod share the 128 open calls of the port. */
const CONNECTIONS_MAX = 16;
const DirectRequest = original(ClientRequest.prototype);

/**
 * Finds Node's own class. Packages such as nock replace it with one that ignores the given socket.
 * @param {any} prototype
 * @returns {typeof ClientRequest}
 */
function original(prototype) {
  const parent = Object.getPrototypeOf(prototype);
  if (!parent) return ClientRequest;
  return parent === OutgoingMessage.prototype ? prototype.constructor : original(parent);
}

/** Requests to the HTTP port. Each has its own connection, so no write meets one that was closed as idle. */
export class Sidecar {
  #endpoint;
  #tokenFile;
  /** @type {Turns<() => void>} */
  #turns = new Turns(CONNECTIONS_MAX, (proceed) => proceed());
  /**
   * Why the latest call did not get through.
   * @type {SynodError | undefined}
   */
  #obstacle;
  /**
   * The watches that have not begun yet. Writes wait for them.
   * @type {Set<Promise<unknown>>}
   */
  #beginnings = new Set();
  /**
   * The last write of the session that waits for them.
   * @type {Promise<void> | undefined}
   */
  #heldBack;
  /** Whether a sidecar has ever answered. */
  reached = false;

  /**
   * @param {string} endpoint
   * @param {string | undefined} tokenFile
   * @param {number} timeoutMs
   * @param {(message: string) => void} log
   */
  constructor(endpoint, tokenFile, timeoutMs, log) {
    const valid = /^[^/@]+:\d+$/.test(endpoint) && URL.canParse(`http://${endpoint}`);
    check(valid, `The endpoint is "${endpoint}". Use host:port, such as 127.0.0.1:7404.`);
    this.#endpoint = endpoint;
    this.#tokenFile = tokenFile;
    this.timeoutMs = timeoutMs;
    this.startup = new Startup(endpoint, log);
  }

  /** Reads the file each time, because the token may be replaced. */
  token() {
    try {
      return this.#tokenFile ? readFileSync(this.#tokenFile, "utf8").trim() : "";
    } catch (cause) {
      const message = `The token cannot be read (${cause}). Correct SYNOD_TOKEN_FILE or tokenFile.`;
      throw new SynodError(message, "UNAUTHENTICATED", { cause });
    }
  }

  /**
   * Turns the error of a connection into one of the client.
   * @param {unknown} cause
   */
  failure(cause, maybeApplied = false) {
    if (cause instanceof SynodError) return cause;
    const code = /** @type {NodeJS.ErrnoException} */ (cause).code ?? "";
    let message = `The sidecar at ${this.#endpoint} does not answer (${cause}). Try again later, and check its log.`;
    if (code === "ECONNREFUSED" && !this.reached) {
      message = `Nothing listens at ${this.#endpoint}. Start a sidecar with \`synodctl dev\`, or set SYNOD_HTTP_ENDPOINT to the HTTP port of yours.`;
    } else if (!this.reached) {
      message = `No sidecar has answered at ${this.#endpoint} (${cause}). Try again, and check that SYNOD_HTTP_ENDPOINT or endpoint is its HTTP port.`;
    }
    return new SynodError(message, "SIDECAR_UNAVAILABLE", { cause, maybeApplied, unavailable: true });
  }

  /** Returns a socket for one request. It stays open until it is destroyed, which also ends the request. */
  connect() {
    const colon = this.#endpoint.lastIndexOf(":");
    const host = this.#endpoint.slice(0, colon).replace(/^\[|\]$/g, "");
    const socket = connect({ host, port: Number(this.#endpoint.slice(colon + 1)), noDelay: true, allowHalfOpen: true });
    return socket.on("error", () => {}); // the request reports errors, but does not listen from the start
  }

  /**
   * Resolves to a successful response. After an upgrade, the socket is the stream.
   * @param {import("node:net").Socket} socket
   * @param {string} path
   * @param {{ body?: string, headers?: object }} [options]
   * @returns {Promise<import("node:http").IncomingMessage>}
   */
  async request(socket, path, { body, headers } = {}) {
    const token = this.token();
    /** @type {import("node:http").IncomingMessage} */
    const response = await new Promise((resolve, reject) => {
      // Packages such as global-agent replace http.request() and its agent, and would send the token to a proxy.
      const sent = new DirectRequest({
        createConnection: () => socket,
        path,
        method: body ? "POST" : "GET",
        headers: {
          host: this.#endpoint,
          "synod-resumes": "true", // an agent may interrupt a watch to move to a nearer member
          ...headers,
          ...(token && { authorization: `Bearer ${token}` }),
        },
      });
      sent.on("response", resolve).on("upgrade", resolve).on("error", reject).end(body);
    });
    if (response.statusCode === (headers ? 101 : 200)) {
      this.reached = true;
      return response;
    }
    const answer = /** @type {any} */ (await json(response).catch(() => undefined));
    if (!answer?.error?.reason) throw new Error(`unexpected response with the status ${response.statusCode}`);
    this.reached = true;
    throw fromSidecar(answer.error);
  }

  /**
   * Holds writes back until a watch has begun, so that it reports them. A sidecar that is too busy for the watch may
   * still accept writes, so they do not wait for that.
   * @param {(onRetry: (error: SynodError) => void) => Promise<unknown>} begin
   */
  async beforeWrites(begin) {
    const over = event();
    const end = () => {
      this.#beginnings.delete(over.fired);
      over.fire();
    };
    this.#beginnings.add(over.fired);
    await begin((error) => BUSY.includes(error.reason) && end()).finally(end);
  }

  /**
   * Runs a write of the session when the earlier watches have begun, and in the order of the calls. The wait is limited,
   * because a release must be sent before its caller gives up.
   * @param {() => void} write
   */
  afterBeginnings(write) {
    if (!this.#beginnings.size && !this.#heldBack) return write();
    const sent = Promise.all([this.#heldBack, atMost(this.timeoutMs / 2, Promise.all(this.#beginnings))]).then(() => {
      if (this.#heldBack === sent) this.#heldBack = undefined;
      write();
    });
    this.#heldBack = sent;
  }

  /**
   * Calls a unary method when it is its turn. Repeats it after temporary errors, unless it may have written something.
   * @param {string} method
   * @param {object} request
   */
  async call(method, request, { writes = false, deadline = performance.now() + this.timeoutMs } = {}) {
    if (this.startup.lasts) await this.startup.wait();
    const leftMs = () => this.startup.since(deadline - this.timeoutMs) + this.timeoutMs - performance.now();
    if (writes && this.#beginnings.size) {
      let haveBegun = false;
      await atMost(leftMs(), Promise.all(this.#beginnings).then(() => (haveBegun = true)));
      if (!haveBegun) throw this.failure("a watch of this client has not begun in time");
    }
    const turn = event();
    if (this.#turns.queued.size >= CALLS_MAX) throw tooManyCalls();
    this.#turns.enter(turn.fire);
    try {
      await atMost(leftMs(), turn.fired);
      while (leftMs() > 0 && !this.#turns.queued.has(turn.fire)) {
        try {
          const response = await this.callOnce(method, request, leftMs(), writes);
          this.#obstacle = undefined;
          return response;
        } catch (cause) {
          const error = this.failure(cause);
          // An attempt that the deadline cut short says less about the cause than the previous one.
          if (isTemporary(error) && (leftMs() > RETRY_MS || !this.#obstacle)) this.#obstacle = error;
          if (!isTemporary(error) || (writes && error.maybeApplied)) throw error;
        }
        await sleep(Math.max(0, Math.min(RETRY_MS, leftMs() + 1)));
      }
    } finally {
      this.#turns.leave(turn.fire);
    }
    const crowded = `The call waited behind others for ${this.timeoutMs} ms. Start fewer at the same time, or raise timeoutMs.`;
    const { message = crowded, reason = "OVERLOADED", unavailable, cause } = this.#obstacle ?? {};
    throw new SynodError(message, reason, { unavailable, cause });
  }

  /**
   * @param {string} method
   * @param {object} request
   * @param {number} timeoutMs
   * @returns {Promise<any>}
   */
  async callOnce(method, request, timeoutMs, writes = false) {
    const body = JSON.stringify(request);
    let connected = false;
    const socket = this.connect().once("connect", () => (connected = true));
    const alarm = new Alarm().set(timeoutMs, () => socket.destroy(new Error("timed out")));
    try {
      return await json(await this.request(socket, `/v1/${method}`, { body }));
    } catch (cause) {
      throw this.failure(cause, writes && connected);
    } finally {
      alarm.clear();
      socket.destroy();
    }
  }

  /**
   * Yields the messages of one stream, until it fails or the signal aborts.
   * @param {string} path
   * @param {number} timeoutMs the limit for the first message
   * @param {AbortSignal} signal
   */
  async *stream(path, timeoutMs, signal) {
    const socket = this.connect();
    const end = () => socket.destroy(new Error("timed out"));
    socket.setTimeout(Math.min(timeoutMs, SILENCE_MS), end);
    signal.addEventListener("abort", end);
    try {
      const parse = lineParser();
      for await (const text of (await this.request(socket, path)).setEncoding("utf8")) {
        socket.setTimeout(SILENCE_MS);
        yield* parse(text);
      }
      throw new Error("the connection was closed");
    } finally {
      signal.removeEventListener("abort", end);
      socket.destroy();
    }
  }
}

/**
 * Returns a function that takes the next piece of a stream, and yields the JSON object of each complete line.
 * @returns {(text: string) => Generator<any, void>}
 */
export function lineParser() {
  let unread = "";
  return function* (text) {
    const lines = text.split("\n");
    lines[0] = unread + lines[0];
    unread = lines.pop() ?? "";
    for (const line of lines) {
      const message = JSON.parse(line);
      if (message.error) throw fromSidecar(message.error);
      yield message;
    }
  };
}
