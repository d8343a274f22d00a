import { setTimeout as sleep } from "node:timers/promises";
import { Claim } from "./claim.js";
import { CLAIM_BYTES_MAX, toBase64 } from "./data.js";
import { asMaybeApplied, closed, keepsTrying, SynodError } from "./errors.js";
import { readOptions } from "./options.js";
import { CHANGED } from "./session.js";
import { atMost } from "./waiting.js";

const PAUSE_MS = 1000;
/** The pause after a loss that follows another one. */
const REPEAT_MS = 250;
/** A read of a standby cannot be cancelled, so it keeps the process alive for this time at most. */
const READ_MS = 5000;

/**
 * Keeps a key bound until it or its client is closed. It always binds again before it releases the previous hold, and its
 * sessions stay open until then, so that no reader misses the key.
 */
export class Registration {
  #claims;
  #sidecar;
  #request;
  /** The latest claim that was sent. */
  #claim;
  /**
   * The latest claim that has stored the key.
   * @type {Claim | undefined}
   */
  #stored;
  /**
   * The claim for which calls of `set` wait. Only one is sent at a time, so that the last value wins.
   * @type {Claim | undefined}
   */
  #next;
  /** Aborts at a `set` or the end, and is replaced with each claim. */
  #interruption = new AbortController();
  /** @type {SynodError | undefined} */
  #closed;
  #logged = "";
  #lostMs = -Infinity;

  /**
   * Only the client creates registrations.
   * @param {import("./claims.js").Claims} claims
   * @param {import("./sidecar.js").Sidecar} sidecar
   * @param {Claim} claim the first one
   */
  constructor(claims, sidecar, claim) {
    this.#claims = claims;
    this.#sidecar = sidecar;
    this.#request = claim.request;
    this.#claim = claim;
    claim.keeper = this;
    /** @readonly */
    this.key = claim.name;
    claims.onClose.add(this.#stop);
    void this.#run();
  }

  /** Whether the key is bound and guaranteed at this moment. */
  get isRegistered() {
    const [stored, { session, ended }] = [this.#stored, this.#claim];
    if (stored?.leftMs()) return true;
    // The put of `set` may end the previous hold before its own is granted.
    return stored?.error?.reason === "REPLACED" && !ended && session === stored.session && Boolean(session?.leftMs());
  }

  /**
   * Changes the value without a deletion, and resolves when it or a later one is stored. It also takes the key back from
   * another process. After a timeout or a refusal, the registration still tries to store the new value.
   * @param {string | Uint8Array} value at most 4 KiB
   */
  async set(value) {
    readOptions("set", undefined, arguments[1]);
    const request = { key: this.key, value: toBase64(value, CLAIM_BYTES_MAX) };
    if (this.#closed) throw this.#closed;
    const claim = (this.#next ??= this.#newClaim());
    claim.request = this.#request = request;
    this.#interruption.abort();
    await atMost(this.#sidecar.timeoutMs, claim.decided.fired);
    if (hasStored(claim)) return;
    const late = new SynodError(`The value of "${this.key}" is not stored yet, and the client keeps trying.`, "UNAVAILABLE", { unavailable: true });
    throw asMaybeApplied(claim.error ?? this.#claims.obstacle ?? late);
  }

  /** Deletes the key, unless another process has replaced it. It does not wait for the end of an outage, and never rejects. */
  async close() {
    this.#stop();
    await Promise.all([this.#claim.freed.fired, this.#stored?.freed.fired]);
  }

  [Symbol.asyncDispose]() {
    return this.close();
  }

  #stop = () => {
    if (this.#closed) return;
    this.#closed = this.#claims.closed ? closed() : new SynodError("The registration is closed. Register again.", "CLIENT_CLOSED");
    this.#claims.onClose.delete(this.#stop);
    this.#interruption.abort();
    this.#next?.end(this.#closed);
    this.#claims.cancel(this.#claim, this.#closed);
    this.#stored?.drop();
    this.#claims.unpin(this);
  };

  #newClaim() {
    return Object.assign(new Claim(this.key, this.#request, Infinity), { keeper: this });
  }

  async #run() {
    for (;;) {
      const claim = this.#claim;
      await claim.decided.fired;
      if (this.#closed) return;
      if (hasStored(claim)) await this.#keep(claim);
      else if (this.#stored) await this.#pauseAfter(claim);
      else return this.#stop(); // `register` reports the error
      if (this.#closed) return;
      this.#interruption = new AbortController();
      this.#claim = this.#next ?? this.#newClaim();
      this.#next = undefined;
      this.#claims.add(this.#claim);
    }
  }

  /**
   * Returns when the key must be bound again.
   * @param {Claim} claim
   */
  async #keep(claim) {
    const { signal } = this.#interruption;
    this.#stored?.drop(); // this deletes nothing, because the key has another revision now
    this.#stored = claim;
    this.#claims.unpin(this, claim.session);
    this.#logged = "";
    await new Promise((resolve) => {
      if (signal.aborted) resolve(undefined);
      signal.addEventListener("abort", resolve);
      void claim.over.fired.then(resolve);
    });
    if (signal.aborted) return;
    const reason = claim.error?.reason ?? "";
    if (CHANGED.includes(reason)) {
      claim.drop();
      this.#claims.unpin(this);
    }
    if (reason === "REPLACED") return this.#standBy(signal);
    const repeats = performance.now() - this.#lostMs < PAUSE_MS;
    this.#lostMs = performance.now();
    if (repeats) await this.#pause(REPEAT_MS);
    else this.#claims.settings.log(`The key "${this.key}" may be gone (${reason}), so the client binds it again.`);
  }

  /**
   * Returns when no process has the key. Two that keep binding one key would replace each other without end.
   * @param {AbortSignal} signal
   */
  async #standBy(signal) {
    const { namespace, log } = this.#claims.settings;
    log(`Another write has replaced the key "${this.key}". The client binds it again when no other process has it.`);
    for (await this.#pause(PAUSE_MS); !signal.aborted; await this.#pause(PAUSE_MS)) {
      try {
        const { found, value } = await this.#sidecar.callOnce("ValueService/GetValue", { namespace, key: this.key }, READ_MS);
        if (!found || value.boundSessionId === "0") return;
      } catch (cause) {
        if (!signal.aborted) this.#report(this.#sidecar.failure(cause));
      }
    }
  }

  /** @param {Claim} claim a refused one */
  async #pauseAfter(claim) {
    this.#claims.unpin(this, this.#claims.session);
    this.#report(/** @type {SynodError} */ (claim.error));
    await this.#pause(PAUSE_MS);
  }

  /** @param {SynodError} error */
  #report(error) {
    if (error.reason !== this.#logged) this.#claims.settings.log(keepsTrying(this.#claim, error));
    this.#logged = error.reason;
  }

  /** @param {number} ms */
  #pause(ms) {
    return sleep(ms, undefined, { signal: this.#interruption.signal }).catch(() => {});
  }
}

/**
 * A sidecar of release 0.9.0 sends no grant for a key that is changed at once.
 * @param {Claim} claim
 */
export function hasStored({ granted, error }) {
  return granted || CHANGED.includes(error?.reason ?? "");
}
