import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { closed, fromSidecar, LockLost, SynodError } from "./errors.js";
import { Guarantee } from "./guarantee.js";
import { messages, RETRY_MS } from "./sidecar.js";

const SILENCE_MS = 10_000;

function event() {
  let fire = () => {};
  /** @type {Promise<void>} */
  const fired = new Promise((resolve) => (fire = resolve));
  return { fire, fired };
}

/** The state of one hold. Only its session changes it. */
export class Claim {
  id = 0;
  token = 0n;
  deadline = 0;
  /** Whether the application got the token. */
  granted = false;
  ended = false;
  /** @type {SynodError | undefined} */
  error;
  /** @type {AbortController} */
  lost = new AbortController();
  /** It was granted or has ended. */
  decided = event();
  /** The sidecar confirmed the end, or is not expected to. */
  freed = event();

  /**
   * @param {string} name
   * @param {object} request
   * @param {number} waitMs
   */
  constructor(name, request, waitMs) {
    this.name = name;
    this.request = request;
    this.waitsUntil = performance.now() + waitMs;
  }

  /** @param {SynodError} [error] */
  end(error) {
    if (this.ended) return;
    this.ended = true;
    this.error = error;
    this.decided.fire();
    if (error && this.granted) {
      const message = `"${this.name}" was lost, so stop the work that depends on it. ${error.message}`;
      this.error = new LockLost(message, error.reason);
      this.lost.abort(this.error);
    }
  }
}

/** The stream Hold: one connection with all holds of a client. It keeps the process alive only while it has holds. */
export class Session {
  #sidecar;
  #ttlMs;
  #pingMs;
  #open;
  #guarantee;
  #lastId = 0;
  /** @type {Map<number, Claim>} */
  #claims = new Map();
  /** @type {import("node:net").Socket | undefined} */
  #socket;
  #opened = false;
  /** @type {Promise<void> | undefined} */
  #running;
  /** @type {NodeJS.Timeout | undefined} */
  #expiry;
  /** Ends a connection that is not yet upgraded. */
  #connecting = new AbortController();
  closed = false;

  /**
   * @param {import("./sidecar.js").Sidecar} sidecar
   * @param {{ ttlMs: number, identity: string, namespace: string }} settings
   */
  constructor(sidecar, { ttlMs, identity, namespace }) {
    this.#sidecar = sidecar;
    this.#ttlMs = ttlMs;
    this.#pingMs = Math.min(ttlMs / 10, 1000);
    this.#open = { ttl: duration(ttlMs), identity, namespace };
    this.#guarantee = new Guarantee(ttlMs);
  }

  /** @param {Claim} claim */
  add(claim) {
    if (this.closed) throw closed();
    claim.id = ++this.#lastId;
    claim.deadline = performance.now() + this.#sidecar.timeoutMs;
    this.#claims.set(claim.id, claim);
    this.#socket?.ref();
    if (this.#opened) this.#ask(claim);
    this.#running ??= this.#run();
  }

  /** @param {Claim} claim */
  holds(claim) {
    this.#checkGuarantee();
    return claim.granted && !claim.ended;
  }

  /**
   * Releases a hold or ends its wait.
   * @param {Claim} claim
   * @param {SynodError} [error]
   */
  drop(claim, error) {
    this.#checkGuarantee();
    if (claim.ended) return;
    claim.end(error);
    if (!claim.granted) this.#forget(claim);
    if (this.#opened) this.#send({ drop: { id: claim.id } });
  }

  async close() {
    this.closed = true;
    for (const claim of this.#claims.values()) this.#forget(claim, closed());
    if (!this.#socket) this.#connecting.abort();
    this.#send({ close: {} });
    const impatient = setTimeout(() => this.#socket?.destroy(), this.#pingMs + 1000);
    await this.#running; // until the sidecar has closed the connection
    clearTimeout(impatient);
  }

  async #run() {
    do {
      await this.#serve().catch((cause) => this.#disconnect(this.#sidecar.failure(cause)));
      if (this.#claims.size) await sleep(RETRY_MS);
    } while (this.#claims.size);
    this.#running = undefined;
  }

  async #serve() {
    const headers = { connection: "Upgrade", upgrade: "synod-hold" };
    const { socket } = await this.#sidecar.request("/v1/hold", { headers, signal: this.#connecting.signal });
    this.#socket = socket.setTimeout(0).setNoDelay();
    if (!this.#claims.size) socket.unref();
    this.#send({ open: { ...this.#open, socket: describe(socket) } });
    this.#ping();
    // Counted in pings, so that a blocked event loop is not mistaken for a silent sidecar.
    let silentMs = 0;
    const pings = setInterval(() => {
      silentMs += this.#pingMs;
      if (silentMs > this.#ttlMs + SILENCE_MS) socket.destroy(new Error("timed out"));
      else this.#ping();
    }, this.#pingMs).unref();
    try {
      for await (const message of messages(socket)) {
        silentMs = 0;
        this.#receive(message);
      }
    } finally {
      clearInterval(pings);
    }
  }

  #ping() {
    this.#checkGuarantee();
    if (!this.closed) this.#send({ ping: { sequence: this.#guarantee.ping() } });
    for (const claim of this.#claims.values()) {
      if (!claim.granted && performance.now() >= claim.deadline) this.drop(claim, this.#sidecar.failure("timed out"));
    }
  }

  /** @param {any} message */
  #receive({ opened, pong, granted, ended }) {
    this.#checkGuarantee(); // first, so that a late pong cannot revive a hold
    const known = this.#claims.get(Number((granted ?? ended)?.id));
    if (opened) {
      this.#opened = true;
      for (const claim of this.#claims.values()) this.#ask(claim);
    } else if (pong) {
      this.#guarantee.pong(Number(pong.sequence), parseFloat(pong.guaranteedFor) * 1000);
      this.#awaitExpiry();
      for (const claim of this.#claims.values()) this.#handOut(claim);
    } else if (granted && known) {
      known.token = BigInt(granted.fencingToken);
      this.#handOut(known);
    } else if (ended && known) {
      this.#forget(known, known.ended ? undefined : fromSidecar(ended));
    }
  }

  /** @param {Claim} claim */
  #ask(claim) {
    const now = performance.now();
    const leftMs = Math.max(0, claim.waitsUntil - now);
    claim.deadline = now + leftMs + this.#sidecar.timeoutMs;
    const wait = leftMs === Infinity ? undefined : duration(leftMs);
    try {
      this.#send({ hold: { id: claim.id, ...claim.request, wait, bearerToken: this.#sidecar.token() } });
    } catch (cause) {
      this.#forget(claim, this.#sidecar.failure(cause));
    }
  }

  /** @param {Claim} claim */
  #handOut(claim) {
    if (!claim.token || claim.ended || !this.#guarantee.leftMs()) return;
    claim.granted = true;
    claim.decided.fire();
  }

  /** A timer may fire early, so it is set again until the guarantee has ended. */
  #awaitExpiry() {
    clearTimeout(this.#expiry);
    const leftMs = this.#guarantee.leftMs();
    if (leftMs) this.#expiry = setTimeout(() => this.#awaitExpiry(), leftMs).unref();
    else this.#checkGuarantee();
  }

  #checkGuarantee() {
    if (this.#guarantee.leftMs()) return;
    for (const claim of this.#claims.values()) {
      if (!claim.granted) continue;
      const message = "The session was not renewed in time. If the event loop was blocked, use a longer ttlMs.";
      this.#forget(claim, new SynodError(message, "GUARANTEE_ENDED"));
      this.#send({ drop: { id: claim.id } });
    }
  }

  /**
   * @param {Claim} claim
   * @param {SynodError} [error]
   */
  #forget(claim, error) {
    this.#claims.delete(claim.id);
    if (!this.#claims.size) this.#socket?.unref();
    claim.end(error);
    claim.freed.fire();
  }

  /** @param {object} message */
  #send(message) {
    if (this.#socket?.writable) this.#socket.write(`${JSON.stringify(message)}\n`);
  }

  /**
   * Runs in the same turn of the event loop in which the connection ends, so no work relies on a hold in between.
   * @param {SynodError} error
   */
  #disconnect(error) {
    const now = performance.now();
    const passing = error.unavailable || error.reason === "SESSION_EXPIRED";
    const wasOpen = this.#opened;
    this.#socket?.destroy();
    this.#socket = undefined;
    this.#opened = false;
    for (const claim of [...this.#claims.values()]) {
      if (wasOpen) claim.deadline = now >= claim.waitsUntil ? now : now + this.#sidecar.timeoutMs;
      if (claim.granted || !passing || now >= claim.deadline) this.#forget(claim, error);
      else claim.token = 0n; // the wait continues on the next connection
    }
    this.#guarantee = new Guarantee(this.#ttlMs);
    clearTimeout(this.#expiry);
  }
}

/** @param {number} ms */
function duration(ms) {
  return `${(ms / 1000).toFixed(3)}s`;
}

/**
 * Lets the sidecar see that no proxy lies between. It then frees the holds of a dead process before their TTL.
 * @param {import("node:net").Socket} socket
 */
function describe({ localAddress = "", localPort }) {
  let hostName = "";
  try {
    hostName = readFileSync("/proc/sys/kernel/hostname", "utf8").trim();
  } catch {
    // Only Linux has this file.
  }
  // A sidecar listens only on loopback, so no other IPv6 address can match.
  const ip = localAddress === "::1" ? [...Array(15).fill(0), 1] : localAddress.split(".").map(Number);
  return { hostName, ip: Buffer.from(ip).toString("base64"), port: localPort };
}
