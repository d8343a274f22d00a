// The commands of the driver for values and sets of locks (tests/clients/README.md).
import { setTimeout as sleep } from "node:timers/promises";

const VIEW_KEYS_MAX = 100;
export const grants = new Map();
const ends = new Map();

const text = (word) => (word.startsWith("*") ? "x".repeat(word.slice(1)) : word === "-" ? "" : word);
const camel = (word) => word.replace(/-(.)/, (_, letter) => letter.toUpperCase());
const increment = (data) => `${Number(data ?? 0) + 1}`;
const show = ({ key, data, revision, createRevision, version, bound }) =>
  `${key}=${data}@${revision}/${createRevision}/${version}${bound ? "/bound" : ""}`;
const showListing = ({ entries, revision }) => `[${entries.map(show)}]@${revision}`;
const showChange = ({ key, revision, entry }) => (entry ? show(entry) : `${key}@${revision}`);

function fence(word = "-") {
  if (word === "-") return {};
  const [name, token] = word.split("@");
  return { whileHeld: token ? { name, token: BigInt(token) } : grants.get(word) };
}

function condition(kind, key, is, given) {
  if (kind === "exists" || kind === "missing") return { key, exists: kind === "exists" };
  return { key, is, [camel(kind)]: kind === "value" ? text(given) : BigInt(given) };
}

function operation(held, kind, key, given) {
  if (kind === "put" || kind === "bind") return { put: key, value: text(given), ...(kind === "bind" && { boundTo: held }) };
  return kind === "list" ? { list: text(key), limit: Number(given) } : { [camel(kind)]: text(key) };
}

function transfer(client, held, from, to, amount) {
  return client.transact(async (tx) => {
    const balances = () => Promise.all([from, to].map(async (key) => Number((await tx.get(key)) ?? 0)));
    const [source, target] = await balances();
    for (const [key, balance] of [[from, source - Number(amount)], [to, target + Number(amount)]]) {
      if (balance) tx.put(key, `${balance}`);
      else tx.delete(key);
    }
    return balances();
  }, fence(held));
}

/** Runs a transaction with these steps. Returns the number of runs, and what the last one has read. */
async function script(client, ...steps) {
  let [runs, shown] = [0, []];
  const refusal = new Error("refused");
  await client.transact(async (tx) => {
    [runs, shown] = [runs + 1, []];
    for (const [kind, ...fields] of steps.map((step) => step.split(":"))) {
      if (kind === "get") shown.push(`[${(await tx.get(fields[0])) ?? ""}]`);
      if (kind === "list") shown.push(`[${[...(await tx.list(text(fields[0])))].map((entry) => entry.join("="))}]`);
      if (kind === "put" || kind === "delete") tx[kind](...fields);
      if (kind === "fail") throw refusal;
      if (kind === "meanwhile" && runs === 1) await client.commit({ then: [operation(undefined, ...fields)] });
    }
  }).catch((error) => (error === refusal ? shown.push("failed") : Promise.reject(error)));
  return `${runs}: ${shown.join(" ")}`;
}

async function successes(count, call) {
  const results = await Promise.allSettled(Array.from({ length: Number(count) }, (_, i) => call(i)));
  return results.filter(({ status }) => status === "fulfilled").length;
}

async function first(count, items) {
  const taken = [];
  for await (const item of items) if (taken.push(item) === count) break;
  return taken;
}

const calls = {
  async get(client, key, at) {
    const found = await client.get(text(key), { atRevision: BigInt(at) });
    return found ? `${found.data}@${found.revision}` : "none";
  },
  put: (client, key, data, revision) =>
    client.put(text(key), text(data), revision === "-" ? {} : { ifRevision: BigInt(revision) }),
  deletePrefix: (client, prefix) => client.deletePrefix(text(prefix)),
  list: async (client, prefix, at) => showListing(await client.list(text(prefix), { atRevision: BigInt(at) })),
  pages: async (client, prefix, size) =>
    (await first(Infinity, client.pages(text(prefix), { size: Number(size) }))).map(showListing).join(" "),
  changes: async (client, prefix, start, count) =>
    (await first(Number(count), client.changes(text(prefix), { fromRevision: BigInt(start) }))).map(showChange).join(" "),
  increment: async (client, key, held) => (await client.update(text(key), increment, fence(held))).data,
  increments: (client, key, count) => successes(count, () => client.update(key, increment)),
  async slowIncrements(client, key, count, ms) {
    let runs = 0;
    return `${await successes(count, () => client.update(key, (data) => (runs++, sleep(Number(ms), increment(data)))))} in ${runs}`;
  },
  script,
  async repeat(client, count, verb, ...words) {
    for (let i = 0; i < count; i++) await calls[camel(verb)](client, ...words);
    return "";
  },
  async reach(_, id, revision, key) {
    await (revision === "latest" ? grants.get(id).catchUp() : grants.get(id).waitFor(BigInt(revision)));
    return grants.get(id).get(key)?.data ?? "none";
  },
  transfer,
  transfers: (client, a, b, count) => successes(count, (i) => transfer(client, "-", ...(i % 2 ? [b, a] : [a, b]), 1)),
  async batches(client, prefix, start, count) {
    const batches = await first(Number(count), client.batches(text(prefix), { fromRevision: BigInt(start) }));
    return batches.map(({ changes, revision }) => `[${changes.map(showChange)}]@${revision}`).join(" ");
  },
  set: (_, id, data) => grants.get(id).set(text(data)).then(() => ""),
  async registrations(client, prefix, count) {
    await using all = new AsyncDisposableStack();
    for (let i = 0; i < Number(count); i++) all.use(await client.register(`${prefix}${i}`, ""));
    return "";
  },
  registered: (_, id) => grants.get(id).isRegistered,
  cached(_, id) {
    const { values, isCurrent } = grants.get(id);
    return `[${[...values.keys()].sort().map((key) => `${key}=${values.get(key).data}`)}] ${isCurrent ? "current" : "stale"}`;
  },
  async commit(client, held, ...items) {
    const transaction = fence(held);
    for (const [part, ...fields] of items.map((item) => item.split(":"))) {
      (transaction[part] ??= []).push(part === "when" ? condition(...fields) : operation(transaction.whileHeld, ...fields));
    }
    const { succeeded, revision, results } = await client.commit(transaction);
    const shown = results.map(({ count, more, entries }) => `${count}${more ? "+" : ""}[${entries.map(show)}]`);
    return [`${succeeded}@${revision}`, ...shown].join(" ");
  },
};

export function valueCommands(clients, emit) {
  function untilEnd(id) {
    const cancel = new AbortController();
    ends.set(id, cancel);
    return { signal: cancel.signal, ended: new Promise((resolve) => cancel.signal.addEventListener("abort", resolve)) };
  }

  function keep(id, grant, ended) {
    grants.set(id, grant);
    const tokens = Object.fromEntries([...(grant.tokens ?? [])].map(([name, token]) => [name, Number(token)]));
    emit(id, "granted", { tokens });
    grant.signal.addEventListener("abort", () => emit(id, "lost"));
    return ended;
  }

  async function keepOpen(id, open) {
    const { signal, ended } = untilEnd(id);
    grants.set(id, await open(signal));
    emit(id, "granted", { tokens: {} });
    await ended;
    await grants.get(id).close();
    emit(id, "done");
  }

  return {
    async value(id, client, verb, ...words) {
      emit(id, "done", { text: `${await calls[camel(verb)](clients.get(client), ...words)}` });
    },
    async locks(id, client, names, ms, mode) {
      const { signal, ended } = untilEnd(id);
      const options = { signal, waitMs: ms === "-1" ? Infinity : Number(ms), shared: mode === "shared" };
      await clients.get(client).withLocks(names === "-" ? [] : names.split(","), options, (set) => keep(id, set, ended));
      emit(id, "done");
    },
    async bind(id, client, key, data) {
      const { signal, ended } = untilEnd(id);
      const bound = await clients.get(client).bind(key, text(data), { signal });
      await keep(id, bound, ended);
      await bound.release();
      emit(id, "done");
    },
    candidate: (id, client, name) => keepOpen(id, () => clients.get(client).candidate(name)),
    register: (id, client, key, data, form) => keepOpen(id, (signal) => clients.get(client).register(key, text(data), { signal, whileReady: form === "ready" })),
    cache(id, client, prefix, entry) {
      const texts = (view) => Object.fromEntries([...view].map(([key, { data }]) => [key, `${data}`]));
      const onChange = (view) => view.size <= VIEW_KEYS_MAX && emit(id, "view", { values: texts(view) });
      return keepOpen(id, () => clients.get(client).cache(text(prefix), { onChange, initial: entry && new Map([entry.split("=")]) }));
    },
    async update(id, client, key) {
      const { ended } = untilEnd(id);
      const stored = await clients.get(client).update(key, (data) => {
        emit(id, "granted", { tokens: {} });
        return ended.then(() => increment(data));
      });
      emit(id, "done", { text: `${stored.data}` });
    },
    end: (id) => ends.get(id).abort(),
  };
}
