import { enclosingBlocks } from "./block.js";
import { Claim } from "./claim.js";
import { CLAIM_BYTES_MAX, toBase64 } from "./data.js";
import { asMaybeApplied, closed, SynodError } from "./errors.js";
import { readOptions } from "./options.js";
import { Alarm } from "./waiting.js";

/** Even earlier sessions have probably expired. */
const SESSIONS_MAX = 8;

/** The claim of a registration. It is never granted, so it moves to each new session like a wait. */
export class KeptKey extends Claim {
  version = 1;
  /** The latest version that has an answer. */
  answered = 0;
  /** Whether `register` has returned it. No error ends it after that. */
  isConfirmed = false;
  isStored = false;
  #wasStored = false;
  /**
   * Why the latest attempt has failed.
   * @type {SynodError | undefined}
   */
  obstacle;
  /**
   * The calls of `set` that wait, with their versions.
   * @type {Map<(error?: SynodError) => void, number>}
   */
  calls = new Map();
  /**
   * The lost sessions that may have the key. Their end would delete it, so they stay until the next one has answered.
   * @type {import("./session.js").Session[]}
   */
  #previous = [];
  /** Whether the current session has answered, and not stored the key. */
  #lacksKey = false;

  /**
   * @param {string} key
   * @param {string} value in Base64
   * @param {number} waitMs
   * @param {boolean} whileReady
   */
  constructor(key, value, waitMs, whileReady) {
    super(key, { registration: {} }, waitMs);
    this.value = value;
    this.whileReady = whileReady;
  }

  newRequest() {
    this.#lacksKey = false;
    const { name: key, value, version, whileReady } = this;
    const previousSessions = this.#previous.flatMap((session) => [session.number, session.key()]);
    return { registration: { key, whileReady, version, continues: this.#wasStored, previousSessions }, value };
  }

  /**
   * @param {boolean} isStored
   * @param {number} version
   * @param {SynodError | undefined} error
   */
  report(isStored, version, error) {
    this.isStored = isStored;
    this.#wasStored ||= isStored;
    this.obstacle = error;
    if (!version) return;
    this.answered = version;
    this.#lacksKey = !isStored;
    this.#release(0);
    for (const [answer, own] of this.calls) if (own <= version) answer(error);
  }

  /** @param {import("./session.js").Session} session */
  lose(session) {
    this.isStored = false;
    if (this.#lacksKey) return;
    session.pins.add(this);
    this.#previous.push(session);
    this.#release(SESSIONS_MAX);
  }

  /** @param {SynodError} [error] */
  end(error) {
    super.end(error);
    for (const answer of this.calls.keys()) answer(this.error);
    this.#release(0);
  }

  /** @param {number} kept */
  #release(kept) {
    while (this.#previous.length > kept) this.#previous.shift()?.unpin(this);
  }
}

/** A key that the sidecar keeps bound, until the registration or its client is closed. */
export class Registration {
  #claims;
  #sidecar;
  #claim;

  /**
   * Only the client creates registrations.
   * @param {import("./claims.js").Claims} claims
   * @param {import("./sidecar.js").Sidecar} sidecar
   * @param {KeptKey} claim
   */
  constructor(claims, sidecar, claim) {
    this.#claims = claims;
    this.#sidecar = sidecar;
    this.#claim = claim;
    /** @readonly */
    this.key = claim.name;
  }

  /** Whether the key is bound and guaranteed at this moment. */
  get isRegistered() {
    const { isStored, ended, session } = this.#claim;
    return isStored && !ended && Boolean(session?.leftMs());
  }

  /**
   * Changes the value without a deletion, and resolves when it or a later one is stored. After a timeout or a refusal,
   * the registration still tries to store the new value. While another process has the key, or the key waits for the
   * readiness of the pod, this only records the value for later.
   * @param {string | Uint8Array} value at most 4 KiB
   */
  async set(value) {
    readOptions("set", undefined, arguments[1]);
    const [claim, text] = [this.#claim, toBase64(value, CLAIM_BYTES_MAX)];
    if (claim.ended) throw claim.error ?? closed();
    claim.value = text;
    claim.version++;
    const write = this.#answer();
    claim.session?.set(claim);
    for (const { writes } of enclosingBlocks()) writes.add(write);
    await write;
  }

  /** Deletes the key, unless another process has replaced it. It does not wait for the end of an outage, and never rejects. */
  async close() {
    this.#claims.cancel(this.#claim, registrationClosed());
    await this.#claim.freed.fired;
  }

  [Symbol.asyncDispose]() {
    return this.close();
  }

  /** @returns {Promise<void>} */
  #answer() {
    const claim = this.#claim;
    return new Promise((resolve, reject) => {
      const answer = (/** @type {SynodError | undefined} */ error) => {
        alarm.clear();
        claim.calls.delete(answer);
        if (error) reject(asMaybeApplied(error));
        else resolve();
      };
      const alarm = new Alarm().set(this.#sidecar.timeoutMs, () => {
        const late = new SynodError(`The value of "${this.key}" is not stored yet, and the client keeps trying.`, "UNAVAILABLE", { unavailable: true });
        answer(this.#claims.obstacle ?? claim.obstacle ?? late);
      });
      claim.calls.set(answer, claim.version);
    });
  }
}

export function registrationClosed() {
  return new SynodError("The registration is closed. Register again.", "CLIENT_CLOSED");
}
