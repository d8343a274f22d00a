import { isTemporary } from "./errors.js";
import { RETRY_MS, SILENCE_MS } from "./sidecar.js";
import { Stream } from "./stream.js";
import { Alarm } from "./waiting.js";

const TOKENS_MAX = 1024;
/** A silent stream is replaced after a third of the TTL, but a busy sidecar gets at least this time. */
const SILENCE_MS_MIN = 2000;

/**
 * @typedef {object} Resumed
 * @property {object} open the fields of the first message
 * @property {number} ttlMs
 * @property {number} pingMs
 * @property {import("./stream.js").Witness} witness
 * @property {() => string[]} tokens of the work that still runs
 * @property {() => void} expired
 */

/** Renews a session whose stream has ended, so that work that still runs keeps its locks. It guarantees nothing. */
export class Resumption {
  #sidecar;
  #session;
  /** @type {Stream | undefined} */
  #stream;
  #reconnection = new Alarm();
  #promptPing = new Alarm();
  #sequence = 0;
  #silentMs = 0;
  #hasStopped = false;

  /**
   * @param {import("./sidecar.js").Sidecar} sidecar
   * @param {Resumed} session
   */
  constructor(sidecar, session) {
    this.#sidecar = sidecar;
    this.#session = session;
    this.#connect();
  }

  /** The session calls this at each time for a ping. */
  tick() {
    const { ttlMs, pingMs } = this.#session;
    this.#silentMs += pingMs;
    if (this.#silentMs > Math.min(Math.max(ttlMs / 3, SILENCE_MS_MIN), SILENCE_MS)) this.#stream?.end("timed out");
    else this.#ping();
  }

  /** Lets the sidecar release what has ended. Many shards end together, and share one ping. */
  workEnded() {
    this.#promptPing.set(0, () => this.#ping(), false);
  }

  stop() {
    this.#hasStopped = true;
    this.#reconnection.clear();
    this.#stream?.end();
  }

  #connect() {
    const { open, witness } = this.#session;
    this.#silentMs = 0;
    this.#stream = new Stream(this.#sidecar, witness, {
      ready: (socket) => {
        this.#stream?.send({ open: { ...open, socket } });
        this.#ping();
      },
      receive: () => (this.#silentMs = 0),
      ended: (cause) => this.#ended(this.#sidecar.failure(cause ?? "the connection was closed")),
    });
    this.#stream.keepProcessAlive(false);
  }

  #ping() {
    const tokens = this.#session.tokens();
    // Without tokens, the sidecar keeps everything.
    this.#stream?.send({ ping: { sequence: ++this.#sequence, keptTokens: tokens.length > TOKENS_MAX ? [] : tokens } });
  }

  /** @param {import("./errors.js").SynodError} error */
  #ended(error) {
    if (this.#hasStopped) return;
    if (error.reason === "SESSION_EXPIRED") return this.#session.expired();
    this.#reconnection.set(isTemporary(error) ? RETRY_MS : this.#session.pingMs, () => this.#connect(), false);
  }
}
