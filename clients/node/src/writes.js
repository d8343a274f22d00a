import { SynodError } from "./errors.js";

/** The writes of a block or a hold, as far as the error of a loss must report them. */
export class Writes {
  /** A write counts from its start, unless it has certainly failed. */
  #count = 0;

  /** @param {Promise<unknown>} write */
  add(write) {
    this.#count++;
    write.catch((error) => error.maybeApplied || this.#count--);
  }

  /** @param {import("./claim.js").Claim} claim of a key, which stores its value when it is asked for */
  addKey(claim) {
    this.#count++;
    void claim.decided.fired.then(() => claim.asked || this.#count--);
  }

  /**
   * Changes the error itself, because programs compare it with the reason of their signal.
   * @param {unknown} error
   */
  report(error) {
    if (error instanceof SynodError && this.#count) error.maybeApplied = true;
    return error;
  }
}
