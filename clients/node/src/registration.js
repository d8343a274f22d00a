import { setTimeout as sleep } from "node:timers/promises";
import { enclosingBlocks } from "./block.js";
import { Claim } from "./claim.js";
import { CLAIM_BYTES_MAX, toBase64 } from "./data.js";
import { asMaybeApplied, closed, isTemporary, keepsTrying, SynodError } from "./errors.js";
import { readOptions } from "./options.js";
import { CHANGED } from "./session.js";
import { Alarm } from "./waiting.js";

const PAUSE_MS = 1000;
/** The pause after a loss that follows another one, and between the reads after a loss. */
const REPEAT_MS = 250;
/** A read cannot be cancelled, so it keeps the process alive for this time at most. */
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
   * The answers to the calls of `set` that wait. Only one claim is sent at a time, so that the last value wins.
   * @type {Set<(error?: SynodError) => void>}
   */
  #calls = new Set();
  /**
   * The latest temporary reason for which the value is not stored.
   * @type {SynodError | undefined}
   */
  #obstacle;
  /** Aborts at a `set` or the end, and is replaced with each claim. */
  #interruption = new AbortController();
  #closing = new AbortController();
  /** @type {SynodError | undefined} */
  #closed;
  /** @type {NonNullable<Claim["keeper"]>} */
  #keeper = { sessionIds: [], hasStored: false };
  #isStandingBy = false;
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
    claim.keeper = this.#keeper;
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
   * Changes the value without a deletion, and resolves when it or a later one is stored. After a timeout or a refusal,
   * the registration still tries to store the new value. While another process has the key, this only records the value,
   * which is stored when the key is free.
   * @param {string | Uint8Array} value at most 4 KiB
   */
  async set(value) {
    readOptions("set", undefined, arguments[1]);
    const request = { key: this.key, value: toBase64(value, CLAIM_BYTES_MAX) };
    if (this.#closed) throw this.#closed;
    this.#request = request;
    const write = this.#isStandingBy ? Promise.resolve() : this.#store();
    for (const { writes } of enclosingBlocks()) writes.add(write);
    await write;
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
    this.#closing.abort();
    for (const answer of this.#calls) answer(this.#closed);
    this.#claims.cancel(this.#claim, this.#closed);
    this.#stored?.drop();
    this.#claims.unpin(this.#keeper);
  };

  /** @returns {Promise<void>} */
  #store() {
    return new Promise((resolve, reject) => {
      const answer = (/** @type {SynodError | undefined} */ error) => {
        alarm.clear();
        this.#calls.delete(answer);
        if (error) reject(asMaybeApplied(error));
        else resolve();
      };
      const alarm = new Alarm().set(this.#sidecar.timeoutMs, () => {
        const late = new SynodError(`The value of "${this.key}" is not stored yet, and the client keeps trying.`, "UNAVAILABLE", { unavailable: true });
        answer(this.#claims.obstacle ?? this.#obstacle ?? late);
      });
      this.#calls.add(answer);
      this.#interruption.abort();
    });
  }

  async #run() {
    for (;;) {
      const [claim, calls] = [this.#claim, [...this.#calls]];
      await claim.decided.fired;
      if (this.#closed) return;
      if (!claim.postponed) for (const answer of calls) answer(hasStored(claim) ? undefined : claim.error);
      if (hasStored(claim)) await this.#keep(claim);
      else if (this.#stored) await this.#pauseAfter(claim);
      else return this.#stop(); // `register` reports the error
      await this.#awaitFreeKey();
      if (this.#closed) return;
      this.#isStandingBy = false;
      this.#interruption = new AbortController();
      this.#claim = Object.assign(new Claim(this.key, this.#request, Infinity), { keeper: this.#keeper });
      this.#claims.add(this.#claim);
    }
  }

  /**
   * Returns when the claim has ended, or a new value must be stored.
   * @param {Claim} claim
   */
  async #keep(claim) {
    const { signal } = this.#interruption;
    this.#stored?.drop(); // this deletes nothing, because the key has another revision now
    this.#stored = claim;
    this.#keeper.hasStored = true;
    this.#obstacle = undefined;
    this.#claims.unpin(this.#keeper, claim.session);
    this.#logged = "";
    await new Promise((resolve) => {
      if (signal.aborted) resolve(undefined);
      signal.addEventListener("abort", resolve);
      void claim.over.fired.then(resolve);
    });
    if (this.#closed || claim.leftMs()) return;
    const reason = claim.error?.reason ?? "";
    if (CHANGED.includes(reason)) {
      claim.drop();
      this.#claims.unpin(this.#keeper);
    }
    if (reason === "REPLACED") return this.#standBy();
    const repeats = performance.now() - this.#lostMs < PAUSE_MS;
    this.#lostMs = performance.now();
    if (repeats) await this.#pause(REPEAT_MS);
    else this.#claims.settings.log(`The key "${this.key}" may be gone (${reason}), so the client binds it again.`);
  }

  /** Two processes that keep binding one key would replace each other without end. */
  #standBy() {
    if (this.#isStandingBy || this.#closed) return;
    this.#isStandingBy = true;
    this.#claims.settings.log(`Another write has replaced the key "${this.key}". The client binds it again when no other process has it.`);
    this.#stored?.drop();
    this.#claims.unpin(this.#keeper);
    for (const answer of this.#calls) answer();
  }

  /**
   * Returns when no other process has the key, or the registration is closed. A hold that looks valid proves nothing,
   * because the notice of its end may be under way.
   */
  async #awaitFreeKey() {
    const request = { namespace: this.#claims.settings.namespace, key: this.key };
    for (let pauseMs = 0; ; ) {
      await this.#pause(this.#isStandingBy ? PAUSE_MS : pauseMs, this.#closing);
      if (this.#closed) return;
      try {
        const hadEnded = this.#stored?.ended;
        const { found, value } = await this.#sidecar.callOnce("ValueService/GetValue", request, READ_MS);
        if (this.#stored?.ended !== hadEnded) continue; // the answer may be older than that change
        if (!found || value.boundSessionId === "0") return;
        // A standby leaves the key even to its own session, in which another registration may have it.
        if (!this.#isStandingBy && this.#keeper.sessionIds.includes(value.boundSessionId)) return;
        this.#standBy();
      } catch (cause) {
        const error = this.#sidecar.failure(cause);
        // A client that may only write must stay registered too. The put reports any other refusal.
        if (this.#closed || (!this.#isStandingBy && !isTemporary(error))) return;
        if (this.#isStandingBy) this.#report(error);
        else this.#obstacle = error;
        pauseMs = isTemporary(error) ? REPEAT_MS : PAUSE_MS;
      }
    }
  }

  /** @param {Claim} claim a refused or postponed one */
  async #pauseAfter(claim) {
    const error = /** @type {SynodError} */ (claim.error);
    if (claim.postponed) {
      // All its sessions stay pinned, because any of them may have the key.
      this.#obstacle = error;
      if (isTemporary(error) && !error.unavailable) this.#report(error);
      return this.#pause(REPEAT_MS, this.#closing);
    }
    this.#claims.unpin(this.#keeper, this.#claims.session);
    this.#report(error);
    await this.#pause(PAUSE_MS);
  }

  /** @param {SynodError} error */
  #report(error) {
    if (error.reason !== this.#logged) this.#claims.settings.log(keepsTrying(this.#claim, error));
    this.#logged = error.reason;
  }

  /** @param {number} ms */
  #pause(ms, { signal } = this.#interruption) {
    return sleep(ms, undefined, { signal }).catch(() => {});
  }
}

/**
 * A grant waits for a guarantee, so the change of a stored key can be reported first.
 * @param {Claim} claim
 */
export function hasStored({ granted, error }) {
  return granted || CHANGED.includes(error?.reason ?? "");
}
