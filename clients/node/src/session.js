import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { check, closed, fromSidecar, isTemporary, SynodError } from "./errors.js";
import { Guarantee } from "./guarantee.js";
import { lineParser, RETRY_MS, SILENCE_MS } from "./sidecar.js";
import { Alarm, atMost, event } from "./waiting.js";

/** @import { Claim } from "./claim.js" */
/** @typedef {{ ttlMs: number, identity: string, namespace: string, log: (message: string) => void }} Settings */
/**
 * @typedef {object} Listener
 * @property {() => boolean} hasWaits
 * @property {() => void} ready the session accepts more claims
 * @property {(count: number) => void} space the sidecar may have space for this number of refused claims
 * @property {() => void} steady the session has been guaranteed for one TTL
 * @property {(claim: Claim) => void} granted
 * @property {(claim: Claim, error: SynodError) => void} refused
 * @property {(error: SynodError, waits: Claim[]) => void} givenUp
 */

/** More claims are sent only after a pong, so that no ping waits behind thousands of them. */
const BURST = 128;
const CLOSE_MS = 2000;
/** A new session waits for the disks of the members. */
const OPEN_MS = 30_000;
/** Two for each session. Even earlier sessions have probably expired. */
const SESSION_IDS_MAX = 128;
/** A key that ends for these reasons had been stored, even if it was not granted. */
export const CHANGED = ["REPLACED", "DELETED"];

/**
 * One session on one stream Hold. When the stream fails, the session is given up: its holds are lost, and it is closed
 * when the last one is dropped and no registration pins it. The socket stays open until then, because its end would free
 * the locks and delete the keys.
 */
export class Session {
  #sidecar;
  #listener;
  #log;
  #socket;
  #guarantee;
  #pings;
  #expiry = new Alarm();
  #steadiness = new Alarm();
  /**
   * The registrations whose keys may be bound to this session.
   * @type {Set<object>}
   */
  #pins = new Set();
  /** The secret key, while the session needs to be closed. Sidecars before 0.4.0 send none. */
  #key = "0";
  #lastId = 0;
  #credit = BURST;
  /** Counted in pings, so that a blocked event loop is not mistaken for a silent sidecar. */
  #silentMs = 0;
  #silentMsMax = SILENCE_MS;
  #hasJobs = false;
  #hasJobControl = false;
  #hasGroups = false;
  #hasLockSets = false;
  #hasBoundKeys = false;
  #hasGroupTimes = false;
  #closing = false;
  #guaranteed = false;
  /** @type {SynodError | undefined} */
  #failure;
  #emptied = event();
  /** @type {Map<number, Claim>} */
  claims = new Map();
  opened = false;
  number = "";
  /**
   * Why the guarantee last ended.
   * @type {SynodError | undefined}
   */
  loss;

  /**
   * @param {import("./sidecar.js").Sidecar} sidecar
   * @param {Settings} settings
   * @param {Listener} listener
   */
  constructor(sidecar, { ttlMs, identity, namespace, log }, listener) {
    this.ttlMs = ttlMs;
    this.#sidecar = sidecar;
    this.#listener = listener;
    this.#log = log;
    this.#guarantee = new Guarantee(ttlMs);
    this.#socket = sidecar.connect();
    const pingMs = Math.min(ttlMs / 10, 1000);
    this.#pings = setInterval(() => this.#tick(pingMs), pingMs).unref();
    this.#open({ ttl: duration(ttlMs), identity, namespace }).catch((cause) => this.#giveUp(cause));
    /** Resolves when nothing is left of the session. */
    this.retired = this.#emptied.fired.then(() => this.#retire());
  }

  get acceptsClaims() {
    return this.opened && !this.#failure && this.#credit > 0;
  }

  /** Returns the secret key, to which a put can bind its value. */
  key() {
    check(this.#key !== "0", "The sidecar is too old for boundTo. Upgrade it.", "UNIMPLEMENTED");
    return this.#key;
  }

  /** The reason why an answer is overdue. */
  delay() {
    if (!this.opened || this.#silentMs > 1000) return this.#sidecar.failure("timed out");
    const message = "The cluster did not answer in time. Try again later, and check with `synodctl members` that it has a quorum.";
    return new SynodError(message, "NO_LEADER", { unavailable: true });
  }

  /** @param {Claim} claim */
  ask(claim) {
    check(this.#hasJobs || !claim.isJob, "The sidecar is too old for jobs. Upgrade it to 0.4.0 or later.", "UNIMPLEMENTED");
    const { timeLimit, retries } = Reflect.get(claim.request, "job") ?? {};
    const tooOld = "The sidecar is too old for timeLimitMs and retries. Upgrade it to 0.5.0 or later.";
    check(this.#hasJobControl || !(timeLimit || retries), tooOld, "UNIMPLEMENTED");
    const lacksGroups = claim.target === "group" && !this.#hasGroups;
    check(!lacksGroups, "The sidecar is too old for groups. Upgrade it to 0.8.0 or later.", "UNIMPLEMENTED");
    const lacksSets = claim.target === "locks" && !this.#hasLockSets;
    check(!lacksSets, "The sidecar is too old for sets of locks. Upgrade it to 0.9.0 or later.", "UNIMPLEMENTED");
    const lacksKeys = claim.target === "key" && !this.#hasBoundKeys;
    check(!lacksKeys, "The sidecar is too old for bind. Upgrade it to 0.9.0 or later.", "UNIMPLEMENTED");
    const jobControl = (claim.isJob && this.#hasJobControl) || undefined;
    const bearerToken = this.#sidecar.token();
    const leftMs = Math.max(0, claim.waitsUntil - performance.now());
    const wait = leftMs === Infinity ? undefined : duration(leftMs);
    claim.session = this;
    claim.id = ++this.#lastId;
    claim.asked++;
    if (claim.keeper) {
      this.#pins.add(claim.keeper);
      claim.keeper.sessionIds = [...new Set([...claim.keeper.sessionIds, this.number, this.#key])].slice(-SESSION_IDS_MAX);
    }
    this.claims.set(claim.id, claim);
    const request = claim.target === "group" && !this.#hasGroupTimes ? withoutTimes(claim.request) : claim.request;
    this.#send({ hold: { id: claim.id, ...request, wait, bearerToken, jobControl } });
    if (!--this.#credit) this.#ping();
  }

  /** @param {Claim} claim */
  drop(claim) {
    const outcome = claim.isJob || claim.place ? `JOB_OUTCOME_${claim.outcome}` : undefined;
    const graceful = claim.outcome === "LOST" && claim.error?.reason === "CLIENT_CLOSED";
    const report = outcome && this.#hasJobControl ? { error: claim.failure, graceful } : {};
    if (!claim.revoked) this.#send({ drop: { id: claim.id, outcome, ...report } });
    // The grant of a job may be on its way, so its drop is always awaited. A group can be joined again only after it.
    const isPlace = claim.target === "group";
    const awaited = claim.isJob || isPlace ? !this.#failure : (claim.granted || claim.keeper) && this.#guaranteed;
    if (!awaited || claim.revoked) return this.#forget(claim);
    const leaveMs = isPlace ? Math.max(this.ttlMs, claim.finishWithinMs) : 0;
    claim.alarm.set(this.#sidecar.timeoutMs + leaveMs, () => this.#forget(claim));
  }

  /** @param {object} [keeper] by default, all */
  unpin(keeper) {
    if (keeper) this.#pins.delete(keeper);
    else this.#pins.clear();
    this.#retireIfEmpty();
  }

  /** Returns the remaining guarantee. If it has ended, all holds are lost before this returns. */
  leftMs() {
    if (!this.#guaranteed) return 0;
    const leftMs = this.#guarantee.leftMs();
    if (leftMs) return leftMs;
    const message = "The session was not renewed in time: the sidecar or its quorum did not answer, the clock jumped, or the event loop was blocked, which needs a longer ttlMs.";
    this.#loseAll(new SynodError(message, "GUARANTEE_ENDED"));
    return 0;
  }

  /** Keeps the process alive only while the application holds or waits. */
  adjustRef() {
    if (this.#socket.destroyed) return; // each call would leave a listener behind
    let needed = !this.#failure && this.#listener.hasWaits();
    for (const claim of this.claims.values()) if ((needed ||= !claim.ended || claim.dropped)) break;
    if (needed) this.#socket.ref();
    else this.#socket.unref();
  }

  /** Call this only when all claims are dropped. */
  async close() {
    this.#send({ close: {} });
    this.#closing = true;
    if (this.opened) await atMost(CLOSE_MS, this.retired);
    this.#giveUp(closed());
  }

  /** @param {object} open */
  async #open(open) {
    const socket = this.#socket;
    await this.#sidecar.request(socket, "/v1/hold", { headers: { connection: "Upgrade", upgrade: "synod-hold" } });
    this.#silentMsMax = OPEN_MS;
    const parse = lineParser();
    socket.setEncoding("utf8").on("data", (text) => {
      try {
        for (const message of parse(`${text}`)) this.#receive(message);
      } catch (cause) {
        this.#giveUp(cause);
      }
    });
    socket.on("error", (cause) => this.#giveUp(cause)).on("end", () => {
      if (this.#closing && !this.#failure) this.#key = "0";
      this.#giveUp("the connection was closed");
    });
    const first = [{ open: { ...open, socket: describe(socket) } }, { ping: { sequence: this.#guarantee.ping() } }];
    socket.write(first.map(line).join(""));
  }

  /** @param {number} pingMs */
  #tick(pingMs) {
    this.leftMs();
    this.#silentMs += pingMs;
    if (this.#silentMs > this.#silentMsMax && ![...this.claims.values()].some((claim) => claim.leftMs())) {
      return this.#giveUp("timed out");
    }
    this.#ping();
    this.#listener.space(BURST);
  }

  #ping() {
    if (this.opened) this.#send({ ping: { sequence: this.#guarantee.ping() } });
  }

  /** @param {any} message */
  #receive({ opened, pong, granted, ended, stop, warning }) {
    if (this.#failure) return;
    this.#silentMs = 0;
    this.leftMs(); // first, so that a late pong cannot revive a hold
    const known = this.claims.get(Number((granted ?? ended ?? stop)?.id));
    if (opened) {
      this.opened = true;
      this.#silentMsMax = SILENCE_MS;
      this.number = opened.sessionNumber;
      this.#hasJobs = opened.jobs ?? false;
      this.#hasJobControl = opened.jobControl ?? false;
      this.#hasGroups = opened.groups ?? false;
      this.#hasLockSets = opened.lockSets ?? false;
      this.#hasBoundKeys = opened.boundKeys ?? false;
      this.#hasGroupTimes = opened.groupTimes ?? false;
      this.#key = opened.sessionId ?? "0";
      this.#listener.ready();
    } else if (pong) {
      this.#guarantee.pong(Number(pong.sequence), parseFloat(pong.guaranteedFor) * 1000);
      if (!this.#guaranteed) this.#steadiness.set(this.ttlMs, this.#listener.steady, false);
      this.#guaranteed = true;
      this.#awaitExpiry();
      for (const claim of this.claims.values()) this.#handOut(claim);
      this.#credit = BURST;
      this.#listener.ready();
    } else if (granted && known) {
      known.token = BigInt(granted.fencingToken);
      known.grant = granted;
      this.#handOut(known);
    } else if (stop && known?.place) {
      known.move();
    } else if (stop && known && !known.ended) {
      const error = new SynodError(`The ${known.isJob ? "run" : "work"} must end: ${stop.message}.`, stop.reason);
      if (known.granted) this.#lose(known, error);
      else this.#listener.refused(known, error);
    } else if (warning) {
      this.#log(warning.message);
    } else if (ended && known?.dropped) {
      if (known.isJob && known.granted && ended.reason !== "DROPPED") {
        this.#log(`The outcome of a run of the job "${known.name}" was not recorded. ${ended.message}`);
      }
      this.#forget(known);
      this.#listener.space(1);
    } else if (ended && known?.granted) {
      known.revoked = true;
      this.#lose(known, fromSidecar(ended));
      this.adjustRef();
    } else if (ended && known) {
      if (!CHANGED.includes(ended.reason)) known.asked--;
      this.#detach(known);
      this.#listener.refused(known, fromSidecar(ended));
    }
  }

  /** @param {Claim} claim */
  #handOut(claim) {
    if (!claim.token || claim.granted || !this.leftMs() || claim.ended) return;
    claim.granted = true;
    claim.alarm.clear();
    claim.decided.fire();
    this.#listener.granted(claim);
  }

  /** A timer may fire early, so it is set again until the guarantee has ended. */
  #awaitExpiry() {
    const leftMs = this.leftMs();
    if (leftMs) this.#expiry.set(leftMs, () => this.#awaitExpiry(), false);
  }

  /** @param {SynodError} error */
  #loseAll(error) {
    this.#guaranteed = false;
    this.#steadiness.clear();
    this.loss = error;
    for (const claim of [...this.claims.values()]) {
      if (claim.dropped) this.#forget(claim);
      else if (claim.granted) this.#lose(claim, error);
      if (claim.keeper && this.#failure) claim.drop(); // only its pin keeps the session now
    }
    this.adjustRef();
  }

  /**
   * @param {Claim} claim
   * @param {SynodError} error
   */
  #lose(claim, error) {
    if (claim.ended) return;
    claim.end(error);
    // One line is enough for all shards of a replica, and a registration writes its own.
    if (!claim.place?.error && !claim.keeper) this.#log(`${claim.error?.message}`);
  }

  /** @param {Claim} claim a wait, which may be sent again */
  #detach(claim) {
    this.claims.delete(claim.id);
    claim.session = undefined;
    claim.token = 0n;
  }

  /** @param {Claim} claim */
  #forget(claim) {
    this.claims.delete(claim.id);
    claim.free();
    this.adjustRef();
    this.#retireIfEmpty();
  }

  #retireIfEmpty() {
    if (this.#failure && !this.claims.size && !this.#pins.size) this.#emptied.fire();
  }

  /** @param {object} message */
  #send(message) {
    if (this.opened && !this.#closing && !this.#failure) this.#socket.write(line(message));
  }

  /** @param {unknown} cause */
  #giveUp(cause) {
    if (this.#failure) return;
    this.#failure = this.#sidecar.failure(cause);
    clearInterval(this.#pings);
    this.#expiry.clear();
    const waits = [...this.claims.values()].filter((claim) => !claim.granted && !claim.dropped);
    for (const claim of waits) this.#detach(claim);
    this.#listener.givenUp(this.#failure, waits);
    this.#loseAll(this.#failure);
    this.#retireIfEmpty();
  }

  /** No time limit applies, because a session does not expire while the cluster has no leader. */
  async #retire() {
    this.#socket.destroy();
    while (this.#key !== "0") {
      try {
        await this.#sidecar.callOnce("SessionService/CloseSession", { sessionId: this.#key }, CLOSE_MS);
        return;
      } catch (cause) {
        if (this.#closing || !isTemporary(this.#sidecar.failure(cause))) return; // the session ends after its TTL
      }
      await sleep(RETRY_MS, undefined, { ref: false });
    }
  }
}

/** @param {object} message */
function line(message) {
  return `${JSON.stringify(message)}\n`;
}

/** @param {number} ms */
export function duration(ms) {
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

/**
 * A sidecar before release 0.9.0 would refuse the whole stream because of these fields of a group.
 * @param {any} request
 */
function withoutTimes(request) {
  const times = { finishWithin: undefined, settleAfter: undefined, returnWithin: undefined };
  return { ...request, group: { ...request.group, ...times } };
}
