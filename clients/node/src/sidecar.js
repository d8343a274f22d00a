import { readFileSync } from "node:fs";
import { request } from "node:http";
import { json } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { check, fromSidecar, SynodError } from "./errors.js";

export const RETRY_MS = 100;

/** Requests to the HTTP port. Each has its own connection, so no write meets one that was closed as idle. */
export class Sidecar {
  #endpoint;
  #tokenFile;

  /**
   * @param {string} endpoint
   * @param {string | undefined} tokenFile
   * @param {number} timeoutMs
   */
  constructor(endpoint, tokenFile, timeoutMs) {
    const valid = /^[^/@]+:\d+$/.test(endpoint) && URL.canParse(`http://${endpoint}`);
    check(valid, `The endpoint is "${endpoint}". Use host:port, such as 127.0.0.1:7404.`);
    this.#endpoint = endpoint;
    this.#tokenFile = tokenFile;
    this.timeoutMs = timeoutMs;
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
    const advice = "Start one with `synodctl dev`, or set SYNOD_HTTP_ENDPOINT to the HTTP port of yours.";
    const message = `The sidecar at ${this.#endpoint} does not answer (${cause}). ${advice}`;
    return new SynodError(message, "SIDECAR_UNAVAILABLE", { cause, maybeApplied, unavailable: true });
  }

  /**
   * Resolves to a successful response. After an upgrade, its socket is the stream.
   * @param {string} path
   * @param {{ body?: object, headers?: object, signal?: AbortSignal }} options
   * @returns {Promise<import("node:http").IncomingMessage>}
   */
  async request(path, { body, headers, signal }) {
    const token = this.token();
    /** @type {import("node:http").IncomingMessage} */
    const response = await new Promise((resolve, reject) => {
      const sent = request(`http://${this.#endpoint}`, {
        path,
        method: body ? "POST" : "GET",
        headers: { ...headers, ...(token && { authorization: `Bearer ${token}` }) },
        agent: false,
        timeout: this.timeoutMs,
        signal,
      });
      sent.on("response", resolve).on("upgrade", resolve).on("error", reject);
      sent.on("timeout", () => sent.destroy(new Error("timed out"))).end(body && JSON.stringify(body));
    });
    if (response.statusCode === 200 || response.statusCode === 101) return response;
    throw fromSidecar(/** @type {any} */ (await json(response)).error);
  }

  /**
   * Calls a unary method. Waits for a sidecar that does not listen yet.
   * @param {string} method
   * @param {object} body
   * @returns {Promise<any>}
   */
  async call(method, body, writes = false) {
    const deadline = performance.now() + this.timeoutMs;
    for (;;) {
      try {
        return await json(await this.request(`/v1/${method}`, { body }));
      } catch (cause) {
        const refused = /** @type {NodeJS.ErrnoException} */ (cause).code === "ECONNREFUSED";
        if (!refused || performance.now() >= deadline) throw this.failure(cause, writes && !refused);
      }
      await sleep(RETRY_MS);
    }
  }
}

/**
 * Reads one JSON object from each line.
 * @param {import("node:stream").Readable} stream
 * @returns {AsyncGenerator<any, void>}
 */
export async function* messages(stream) {
  let unread = "";
  for await (const text of stream.setEncoding("utf8")) {
    const lines = text.split("\n");
    lines[0] = unread + lines[0];
    unread = lines.pop();
    for (const line of lines) {
      const message = JSON.parse(line);
      if (message.error) throw fromSidecar(message.error);
      yield message;
    }
  }
  throw new Error("the connection was closed");
}
