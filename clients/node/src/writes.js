import { SynodError } from "./errors.js";

/** The writes of a block or a hold, as far as the error of a loss must report them. */
export class Writes {
  #signal;
  #underWay = 0;
  #isUncertain = false;

  /** @param {AbortSignal} signal aborts at the loss */
  constructor(signal) {
    this.#signal = signal;
  }

  /** @param {Promise<unknown>} write */
  add(write) {
    this.#underWay++;
    const end = (/** @type {boolean} */ isUncertain) => {
      this.#underWay--;
      this.#isUncertain ||= isUncertain;
    };
    // After the signal, the work may no longer wait for the answer.
    write.then(() => end(this.#signal.aborted), (error) => end(error.maybeApplied === true));
  }

  /**
   * Changes the error itself, because programs compare it with the reason of their signal.
   * @param {unknown} error
   */
  report(error) {
    if (error instanceof SynodError && (this.#underWay || this.#isUncertain)) error.maybeApplied = true;
    return error;
  }
}
