// Knows which code runs inside the function of `update` or `transact`.
import { AsyncLocalStorage } from "node:async_hooks";
import { promiseHooks } from "node:v8";
import { check } from "./errors.js";

/** @type {AsyncLocalStorage<Scope[]>} */
const enclosing = new AsyncLocalStorage();
/** @type {Set<Scope>} */
const running = new Set();
/** @type {Function | undefined} */
let stopHooks;

/** One call of such a function. */
export class Scope {
  #client;
  /**
   * Each `await` and `then` of a transaction that has not continued yet, with the place where it was written.
   * @type {Map<Promise<unknown>, { stack?: string }> | undefined}
   */
  #pending;

  /** @param {object} client */
  constructor(client, { tracksTasks = false } = {}) {
    this.#client = client;
    if (tracksTasks) this.#pending = new Map();
  }

  /**
   * An inner call would store its result at once, and again with each attempt of the outer one.
   * @param {string} call
   * @param {object} client
   */
  static checkOutside(call, client) {
    const isInside = current().some((scope) => scope.#client === client);
    check(!isInside, `${call} was called inside the function of update or transact. Use one transact for all keys, and pass its tx on.`);
  }

  /**
   * @template T
   * @param {() => T | Promise<T>} work
   */
  async run(work) {
    running.add(this);
    if (this.#pending) stopHooks ??= promiseHooks.createHook({ init: Scope.#begun, settled: Scope.#settled });
    try {
      return await enclosing.run([...current(), this], work);
    } finally {
      running.delete(this);
      if (!running.size) {
        // The hooks slow down all promises of the process.
        stopHooks?.();
        stopHooks = undefined;
      }
    }
  }

  /** Returns a place where the program still waited when the function ended. */
  unfinishedTask() {
    for (const { stack = "" } of this.#pending?.values() ?? []) {
      const place = placeInProgram(stack);
      if (place) return place;
    }
    return undefined;
  }

  /** @type {WeakMap<Promise<unknown>, Scope>} */
  static #owners = new WeakMap();

  /**
   * @param {Promise<unknown>} promise
   * @param {Promise<unknown>} [awaited]
   */
  static #begun(promise, awaited) {
    const scope = awaited && current().findLast((each) => each.#pending);
    if (!scope) return;
    const place = {};
    Error.captureStackTrace(place);
    scope.#pending?.set(promise, place);
    Scope.#owners.set(promise, scope);
  }

  /** @param {Promise<unknown>} promise */
  static #settled(promise) {
    const scope = Scope.#owners.get(promise);
    if (scope && running.has(scope)) scope.#pending?.delete(promise);
  }
}

function current() {
  return enclosing.getStore()?.filter((scope) => running.has(scope)) ?? [];
}

/**
 * Node, libraries, this package and Promise.race leave promises pending after calls that were awaited, so only the
 * program's own count. The first frame is in this file.
 * @param {string} stack
 */
function placeInProgram(stack) {
  const [own = "", ...frames] = stack.split("\n").slice(1);
  const folder = own.match(/\((.*[/\\])/)?.[1] ?? "";
  const frame = frames.find((each) => !/node:internal\/promise_hooks|\.(then|catch|finally) \(<anonymous>/.test(each)) ?? "";
  const isOfProgram = /:\d+:\d+\)?$/.test(frame) && !/[( ]node:|[/\\]node_modules[/\\]/.test(frame) && !frame.includes(folder);
  return isOfProgram ? frame.trim() : undefined;
}
