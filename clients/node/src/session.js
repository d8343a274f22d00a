import { setTimeout as sleep } from "node:timers/promises";
import { closed, fromSidecar, isTemporary, SynodError } from "./errors.js";
import { Guarantee } from "./guarantee.js";
import { KeptKey } from "./registration.js";
import { Resumption } from "./resumption.js";
import { RETRY_MS, SILENCE_MS } from "./sidecar.js";
import { Stream, Witness } from "./stream.js";
import { reportStuckWork } from "./stuck.js";
import { Alarm, atMost, event } from "./waiting.js";

/** @import { Claim } from "./claim.js" */
/** @typedef {{ ttlMs: number, identity: string, namespace: string, log: (message: string) => void }} Settings */
/**
 * @typedef {object} Listener
 * @property {() => boolean} hasWaits
 * @property {() => void} ready the session accepts more claims
 * @property {(count: number) => void} space the sidecar may have space for this number of refused claims
 * @property {(claim: Claim) => void} granted also at the first answer of a registration
 * @property {(claim: Claim, error: SynodError) => void} refused
 * @property {(error: SynodError, waits: Claim[]) => void} givenUp
 */

/** More claims are sent only after a pong, so that no ping waits behind thousands of them. */
const BURST = 128;
const CLOSE_MS = 2000;
/** A new session waits for the disks of the members. */
const OPEN_MS = 30_000;
/** A key that ends for these reasons had been stored, even if it was not granted. */
const CHANGED = ["REPLACED", "DELETED"];

/**
 * One session on one stream Hold. When the stream fails, the session is given up: its holds are lost, and it is closed
 * when the last one is dropped and no registration pins it. The witness stays open until then, and a further stream
 * renews the session while its work runs.
 */
export class Session {
  #sidecar;
  #listener;
  #settings;
  #witness = new Witness();
  /** @type {Stream} */
  #stream;
  /** @type {Resumption | undefined} */
  #resumption;
  #guarantee;
  #pingMs;
  #pings;
  #expiry = new Alarm();
  /** The secret key, while the session needs to be closed. */
  #key = "0";
  #secret = "";
  #lastId = 0;
  #credit = BURST;
  /** Counted in pings, so that a blocked event loop is not mistaken for a silent sidecar. */
  #silentMs = 0;
  #silentMsMax = SILENCE_MS;
  #closing = false;
  #guaranteed = false;
  /** @type {SynodError | undefined} */
  #failure;
  #emptied = event();
  /** @type {Map<number, Claim>} */
  claims = new Map();
  /**
   * After a loss: the registrations whose keys may still be bound to it.
   * @type {Set<KeptKey>}
   */
  pins = new Set();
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
  constructor(sidecar, settings, listener) {
    const { ttlMs, identity, namespace } = settings;
    this.ttlMs = ttlMs;
    this.#sidecar = sidecar;
    this.#listener = listener;
    this.#settings = settings;
    this.#guarantee = new Guarantee(ttlMs);
    this.#pingMs = Math.min(ttlMs / 10, 1000);
    this.#pings = setInterval(() => this.#tick(), this.#pingMs).unref();
    this.#stream = new Stream(sidecar, this.#witness, {
      ready: (socket) => {
        this.#silentMsMax = OPEN_MS;
        this.#stream.send({ open: { ttl: duration(ttlMs), identity, namespace, socket, answersWake: true } });
        this.#stream.send({ ping: { sequence: this.#guarantee.ping() } });
      },
      receive: (message) => this.#receive(message),
      ended: (cause) => {
        if (this.#closing && !cause) this.#key = "0";
        this.#giveUp(cause ?? "the connection was closed");
      },
    });
    /** Resolves when nothing is left of the session. */
    this.retired = this.#emptied.fired.then(() => this.#retire());
  }

  get acceptsClaims() {
    return this.opened && !this.#failure && this.#credit > 0;
  }

  /** Returns the secret key, to which a put can bind its value. */
  key() {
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
    const bearerToken = this.#sidecar.token();
    const leftMs = Math.max(0, claim.waitsUntil - performance.now());
    const wait = leftMs === Infinity ? undefined : duration(leftMs);
    claim.session = this;
    claim.id = ++this.#lastId;
    claim.asked++;
    this.claims.set(claim.id, claim);
    const request = claim instanceof KeptKey ? claim.newRequest() : claim.request;
    this.#sendFor(claim, { hold: { id: claim.id, ...request, wait, bearerToken, jobControl: claim.isJob || undefined } });
    if (!--this.#credit) this.#ping();
  }

  /** @param {KeptKey} claim */
  set(claim) {
    const { id, value, version } = claim;
    this.#sendFor(claim, { set: { id, value, version } });
  }

  /** @param {Claim} claim */
  drop(claim) {
    const outcome = claim.isJob || claim.place ? `JOB_OUTCOME_${claim.outcome}` : undefined;
    const graceful = claim.outcome === "LOST" && claim.error?.reason === "CLIENT_CLOSED";
    const report = outcome ? { error: claim.failure, graceful } : {};
    if (!claim.revoked) this.#sendFor(claim, { drop: { id: claim.id, outcome, ...report } });
    // The grant of a job may be on its way, so its drop is always awaited. A group can be joined again only after it.
    const isPlace = claim.target === "group";
    const awaited = claim.isJob || isPlace ? !this.#failure : (claim.granted || claim instanceof KeptKey) && this.#guaranteed;
    if (!awaited || claim.revoked) return this.#forget(claim);
    const leaveMs = isPlace ? Math.max(this.ttlMs, claim.finishWithinMs) : 0;
    claim.alarm.set(this.#sidecar.timeoutMs + leaveMs, () => this.#forget(claim), false);
    this.adjustRef();
  }

  /** @param {KeptKey} claim */
  unpin(claim) {
    this.pins.delete(claim);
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

  /** Keeps the process alive only while the application waits, or while a claim needs it. */
  adjustRef() {
    if (this.#failure) return;
    let needed = this.#listener.hasWaits();
    for (const claim of this.claims.values()) if ((needed ||= keepsProcessAlive(claim))) break;
    this.#stream.keepProcessAlive(needed);
  }

  /** Closes the session when all its claims are dropped. */
  async close() {
    // The end of the session would discard the outcome of a run.
    await Promise.all([...this.claims.values()].map((claim) => (claim.isJob ? claim.freed : claim.left).fired));
    this.#send({ close: {} });
    this.#closing = true;
    if (this.opened) await atMost(CLOSE_MS, this.retired);
    this.#stream.end(closed());
  }

  #tick() {
    void reportStuckWork(this.claims.values(), this.#sidecar, this.#settings, this.#key);
    if (this.#failure) return this.#resumption?.tick();
    this.leftMs();
    this.#silentMs += this.#pingMs;
    if (this.#silentMs > this.#silentMsMax && ![...this.claims.values()].some((claim) => claim.leftMs())) {
      return this.#stream.end("timed out");
    }
    this.#ping();
    this.#listener.space(BURST);
  }

  #ping() {
    if (this.opened) this.#send({ ping: { sequence: this.#guarantee.ping() } });
  }

  /** @param {any} message */
  #receive({ opened, pong, granted, ended, stop, warning, wake, registered }) {
    this.#silentMs = 0;
    this.leftMs(); // first, so that a late pong cannot revive a hold
    const known = this.claims.get(Number((granted ?? ended ?? stop ?? registered)?.id));
    if (opened) {
      this.opened = true;
      this.#silentMsMax = SILENCE_MS;
      this.number = opened.sessionNumber;
      this.#key = opened.sessionId;
      this.#secret = opened.secret;
      this.#listener.ready();
    } else if (pong) {
      this.#guarantee.pong(Number(pong.sequence), parseFloat(pong.guaranteedFor) * 1000);
      this.#guaranteed = true;
      this.#awaitExpiry();
      for (const claim of this.claims.values()) this.#handOut(claim);
      this.#credit = BURST;
      this.#listener.ready();
    } else if (granted && known) {
      known.token = BigInt(granted.fencingToken);
      known.grant = granted;
      this.#handOut(known);
    } else if (registered && known instanceof KeptKey) {
      known.report(registered.stored, Number(registered.version), registered.error && fromSidecar(registered.error));
      this.#handOut(known);
    } else if (stop && known?.place) {
      known.move();
    } else if (stop && known && !known.ended) {
      const error = new SynodError(`The ${known.isJob ? "run" : "work"} must end: ${stop.message}.`, stop.reason);
      if (known.granted) this.#lose(known, error);
      else this.#listener.refused(known, error);
    } else if (wake) {
      this.#send({ awake: {} });
    } else if (warning) {
      this.#settings.log(warning.message);
    } else if (ended && known?.dropped) {
      if (known.isJob && known.granted && ended.reason !== "DROPPED") {
        this.#settings.log(`The outcome of a run of the job "${known.name}" was not recorded. ${ended.message}`);
      }
      this.#forget(known);
      this.#listener.space(1);
    } else if (ended && known?.granted) {
      known.revoke();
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
    const isKey = claim instanceof KeptKey;
    if (!(isKey ? claim.answered && !claim.isConfirmed : claim.token) || claim.granted || !this.leftMs() || claim.ended) return;
    if (isKey) claim.isConfirmed = true;
    else claim.granted = true;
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
    this.loss = error;
    for (const claim of [...this.claims.values()]) {
      if (claim.dropped) this.#forget(claim);
      else if (claim.granted) this.#lose(claim, error);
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
    // One line is enough for all shards of a replica.
    if (!claim.place?.error) this.#settings.log(`${claim.error?.message}`);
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
    this.#resumption?.workEnded();
    this.#retireIfEmpty();
  }

  #retireIfEmpty() {
    if (!this.#failure) return;
    if (!this.#hasWork()) this.#resumption?.stop();
    if (!this.claims.size && !this.pins.size) this.#emptied.fire();
  }

  #hasWork() {
    for (const claim of this.claims.values()) if (isKept(claim)) return true;
    return false;
  }

  /** @param {object} message */
  #send(message) {
    if (this.opened && !this.#closing) this.#stream.send(message);
  }

  /**
   * The change of a bound key is a write, which a new watch must not miss.
   * @param {Claim} claim
   * @param {object} message
   */
  #sendFor(claim, message) {
    if (claim.target === "key" || claim instanceof KeptKey) this.#sidecar.afterBeginnings(() => this.#send(message));
    else this.#send(message);
  }

  /** @param {unknown} cause */
  #giveUp(cause) {
    this.#failure = this.#sidecar.failure(cause);
    this.#expiry.clear();
    const waits = [...this.claims.values()].filter((claim) => !claim.granted && !claim.dropped);
    for (const claim of waits) if (claim instanceof KeptKey) claim.lose(this);
    for (const claim of waits) this.#detach(claim);
    this.#listener.givenUp(this.#failure, waits);
    this.#loseAll(this.#failure);
    if (this.#hasWork()) this.#resume();
    this.#retireIfEmpty();
  }

  #resume() {
    const kept = () => [...this.claims.values()].filter(isKept);
    this.#resumption = new Resumption(this.#sidecar, {
      open: { namespace: this.#settings.namespace, resume: { sessionId: this.#key, secret: this.#secret } },
      ttlMs: this.ttlMs,
      pingMs: this.#pingMs,
      witness: this.#witness,
      tokens: () => kept().flatMap((claim) => claim.fences.map(({ fencingToken }) => fencingToken)),
      expired: () => kept().forEach((claim) => claim.revoke()),
    });
  }

  /** No time limit applies, because a session does not expire while the cluster has no leader. */
  async #retire() {
    clearInterval(this.#pings);
    this.#witness.close();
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

/**
 * Whether the session must stay for this claim.
 * @param {Claim} claim
 */
function isKept({ guardsWork, granted, dropped, revoked }) {
  return guardsWork && granted && !dropped && !revoked;
}

/**
 * A forgotten release must not keep the process alive, and neither must work that ignores its signal. The drop of a
 * place in a group is confirmed only after such work.
 * @param {Claim} claim
 */
function keepsProcessAlive({ dropped, ended, isPlain, target }) {
  return dropped ? target !== "group" : !ended && !isPlain;
}

/** @param {number} ms */
export function duration(ms) {
  return `${(ms / 1000).toFixed(3)}s`;
}
