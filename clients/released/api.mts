// Uses all that the released Node client exports. TypeScript must accept it with every later client.
import {
  BoundKey, Cache, Candidate, Client, Grant, Hold, LocateTimeout, LockLost, LockSet, LockTimeout, Registration,
  RevisionCompacted, Run, SynodError, Values, escape,
} from "@synod/client";
import type {
  Batch, Change, ClientOptions, CommitResult, Condition, Conditions, Entry, Fence, Fences, Group, GroupOptions,
  GroupView, JobOptions, Leader, Listing, LocateOptions, Location, LockOptions, Operation, PortableFence, Replica,
  Result, Shard, Transaction, Tx, Value, WaitOptions, WatchOptions,
} from "@synod/client";
import { startSidecar } from "@synod/client/testing";

declare const signal: AbortSignal;
declare const value: string | Uint8Array;
declare const hold: Hold;
declare const run: Run;
declare const replica: Replica;
declare const shard: Shard;
declare const view: GroupView;
declare const compacted: RevisionCompacted;
declare const locks: LockSet;
declare const bound: BoundKey;
declare const entry: Entry;
declare const listing: Listing;
declare const change: Change;
declare const committed: CommitResult;
declare const result: Result;
declare const batch: Batch;

const options: ClientOptions = { endpoint: "", namespace: "", tokenFile: "", identity: "", ttlMs: 1, timeoutMs: 1 };
const waiting: WaitOptions = { waitMs: 1, signal };
const locking: LockOptions = { waitMs: 1, signal, shared: true, permits: 1 };
const conditions: Conditions = { ifRevision: 1n, whileHeld: hold };

await using client = new Client(options);
new Client().close() satisfies Promise<unknown>;

[client.lock("a"), client.lock("a", locking)] satisfies Promise<Hold>[];
client.withLock("a", locking, (held) => held.token) satisfies Promise<bigint>;
client.withLock("a", {}, async (held) => held) satisfies Promise<Hold>;
hold satisfies AsyncDisposable & { name: string; kind: string; token: bigint; signal: AbortSignal; held: boolean };
hold instanceof Hold && hold.ensureHeld();
hold.release() satisfies Promise<unknown>;

[client.lead("a"), client.lead("a", waiting), client.lead("a", { value })] satisfies Promise<Hold>[];
client.leader("a") satisfies Promise<{ identity: string; value: Buffer; token: bigint } | undefined>;
await using candidate: Candidate = client.candidate("a", { value, onError: (error) => error satisfies Error });
candidate instanceof Candidate && (candidate satisfies { hold: Hold | undefined; isLeader: boolean });
client.candidate("a").close() satisfies Promise<unknown>;

client.get("a") satisfies Promise<(Value & { data: Buffer; revision: bigint }) | undefined>;
[client.put("a", value), client.put("a", value, conditions)] satisfies Promise<bigint>[];
[client.delete("a"), client.delete("a", conditions)] satisfies Promise<boolean>[];
[client.watch(), client.watch("a", { signal })] satisfies AsyncGenerator<Map<string, Value>, void>[];

const error = new SynodError("a", "A", { maybeApplied: true, unavailable: true, cause: 1 });
error satisfies Error & { reason: string; code: string; maybeApplied: boolean; unavailable: boolean };
[new LockLost("a", "A"), new LockTimeout("a", "A")] satisfies SynodError[];

await using sidecar = await startSidecar();
sidecar satisfies { endpoint: string; httpEndpoint: string; stop(): Promise<void> };
[sidecar.client(), sidecar.client(options)] satisfies Client[];

const logging: ClientOptions = { log: (message) => message satisfies string };
new Client(logging);

escape("a") satisfies string;
hold.guaranteedForMs satisfies number;
[client.keys(), client.keys("a")] satisfies Promise<string[]>[];
[client.observe("a"), client.observe("a", { signal })] satisfies AsyncGenerator<Leader | undefined, void>[];

[candidate.waitUntilElected(), candidate.waitUntilElected({ waitMs: 1, signal })] satisfies Promise<Hold>[];
candidate.whileLeading({ waitMs: 1, signal }, (held) => held.token) satisfies Promise<bigint>;
candidate.ifLeader(async (held) => held.token) satisfies Promise<bigint | undefined>;

const job: JobOptions = { zone: "", catchUpMs: 1, attempts: 1, signal };
client.runJob("a", "@daily", job, (due) => due satisfies Run) satisfies Promise<unknown>;
client.runDue("a", "@daily", {}, async (due) => due satisfies Run) satisfies Promise<boolean>;
run instanceof Run && (run satisfies Hold & { planned: Date; attempt: number });

const limited: JobOptions = { retries: 1, timeLimitMs: 1, finishWithinMs: 1 };
client.runJob("a", "@daily", limited, () => {}) satisfies Promise<unknown>;
client.runDue("a", "@daily", { timeLimitMs: 1, finishWithinMs: 1 }, () => {}) satisfies Promise<boolean>;
run.triggered satisfies boolean;

const watching: WatchOptions = { signal: AbortSignal.abort(), onCurrent: (current: boolean) => void current };
client.watch("a", watching) satisfies AsyncIterable<unknown>;
client.observe("a", watching) satisfies AsyncIterable<unknown>;

const sharded: GroupOptions = { shards: 1, value: "a", maxShards: 1 };
const group: Group = client.group("a", sharded);
client.group("a", { value: new Uint8Array() });
client.group("a") satisfies AsyncDisposable;
group satisfies { name: string; shards: number };
group.run((each: Shard) => each) satisfies Promise<void>;
group.join() satisfies Promise<void>;
group.leave() satisfies Promise<void>;
[group.shardOf("a"), group.shardOf(new Uint8Array())] satisfies number[];
group.owner(0) satisfies Promise<Replica | undefined>;
group.replicas() satisfies Promise<Replica[]>;
[group.watch(), group.watch(watching)] satisfies AsyncGenerator<GroupView, void>[];

shard satisfies Hold & { number: number; moving: boolean };
replica satisfies { identity: string; value: Buffer; shards: number[]; shardCount: number; leaving: boolean; id: string };
view satisfies { shards: number; replicas: Replica[] };
[view.owner(0), view.ownerOf("a"), view.ownerOf(new Uint8Array())] satisfies (Replica | undefined)[];

client satisfies Values;
compacted satisfies SynodError;
[BoundKey, Grant, LockSet, RevisionCompacted, Values].map((each) => client instanceof each);

const times: GroupOptions = { finishWithinMs: 1, settleAfterMs: 1, returnWithinMs: 1 };
client.group("a", times);

client.lockAll(["a"] as const) satisfies Promise<LockSet>;
client.lockAll(new Set(["a"]), { waitMs: 1, signal, shared: true });
client.withLocks(["a"], {}, (held: LockSet) => held.tokens.size) satisfies Promise<number>;
client.withLocks(new Set(["a"]), { waitMs: 1, signal, shared: true }, async () => "a") satisfies Promise<string>;
[client.bind("a", value), client.bind("a", value, { waitMs: 1, signal })] satisfies Promise<BoundKey>[];
[hold, locks, bound] satisfies (Grant & AsyncDisposable & { signal: AbortSignal; ensureHeld(): void; release(): Promise<void> })[];
locks.tokens satisfies ReadonlyMap<string, bigint>;
bound satisfies { key: string; revision: bigint };

client.get("a", { atRevision: 1n });
[client.list(), client.list("a", { atRevision: 1n })] satisfies Promise<Listing>[];
[client.pages(), client.pages("a", { size: 1, atRevision: 1n })] satisfies AsyncGenerator<Listing, void>[];
[client.changes(), client.changes("a", { fromRevision: 1n, signal })] satisfies AsyncGenerator<Change, void>[];

const fences: Fence[] = [hold, { name: "a", token: 1n }, { name: "a", token: 1n, kind: "election" }];
for (const whileHeld of [hold, locks, fences[0], [hold, locks, ...fences]] satisfies Fences[]) {
  const conditions: Conditions = { ifRevision: 1n, whileHeld };
  client.put("a", value, conditions);
  client.delete("a", conditions);
  client.update("a", async () => value, { whileHeld });
  client.deletePrefix("a", { whileHeld });
  client.commit({ whileHeld });
}
client.update("a", (data: Buffer | undefined) => data ?? value) satisfies Promise<Value>;
client.deletePrefix("a") satisfies Promise<number>;

const when: Condition[] = [
  { key: "a", exists: true },
  { key: "a", revision: 1n },
  { key: "a", is: "==", revision: 1n },
  { key: "a", is: "!=", createRevision: 1n },
  { key: "a", is: "<", version: 1n },
  { key: "a", is: ">", value },
];
const then: Operation[] = [
  { put: "a", value },
  { put: "a", value, boundTo: bound },
  { delete: "a" },
  { deletePrefix: "a" },
  { get: "a" },
  { list: "a" },
  { list: "a", limit: 1 },
];
const transaction: Transaction = { when, then, otherwise: then };
client.commit(transaction) satisfies Promise<CommitResult>;

entry satisfies Value & { key: string; createRevision: bigint; version: bigint; bound: boolean };
listing satisfies { entries: Entry[]; revision: bigint };
change satisfies { key: string; revision: bigint; entry: Entry | undefined };
committed satisfies { succeeded: boolean; results: Result[]; revision: bigint };
result satisfies { entries: Entry[]; count: number; more: boolean };

const locating: LocateOptions = { waitMs: 1, localOnly: true, signal };
[group.locate("a"), group.locate(new Uint8Array(), locating)] satisfies Promise<Location>[];
const { shard: local, owner, signal: moved } = await group.locate("a");
if (local) local satisfies Shard;
else [owner, moved] satisfies [Replica, AbortSignal];
new LocateTimeout("a", "A") satisfies SynodError;

hold.fence satisfies PortableFence & { name: string; token: string; kind: "lock" | "election" };
locks.fence satisfies PortableFence[];
for (const whileHeld of [candidate, hold.fence, locks.fence, [candidate, hold, hold.fence]]) {
  client.put("a", value, { whileHeld });
  client.transact(() => {}, { whileHeld }) satisfies Promise<void>;
}

client.transact(async (tx: Tx) => {
  tx.put("a", value);
  tx.delete("a");
  return tx.get("a");
}) satisfies Promise<Buffer | undefined>;

[client.batches(), client.batches("a", { fromRevision: 1n, signal })] satisfies AsyncGenerator<Batch, void>[];
batch satisfies { revision: bigint; changes: Change[] };

await using registration: Registration = await client.register("a", value);
client.register("a", value, { waitMs: 1, signal });
registration instanceof Registration && (registration satisfies { key: string; isRegistered: boolean });
[registration.set(value), registration.close()] satisfies Promise<void>[];

await using cache: Cache = await client.cache();
client.cache("a", { onChange: async (values) => values satisfies ReadonlyMap<string, Value> });
cache instanceof Cache && (cache satisfies { values: ReadonlyMap<string, Value>; isCurrent: boolean });
cache.get("a") satisfies Value | undefined;
cache.close() satisfies Promise<void>;

client.close({ force: true }) satisfies Promise<unknown>;
run.markFinished();
client.register("a", value, { whileReady: true });
[client.cache("a", { initial: { a: value } }), client.cache("a", { initial: new Map([["a", value]]) })];
[cache.waitFor(1n), cache.catchUp()] satisfies Promise<void>[];
client.transact((tx: Tx) => tx.list("a")) satisfies Promise<Map<string, Buffer>>;
