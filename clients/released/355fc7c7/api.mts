// Uses all that release 0.9.0 added to the Node client. TypeScript must accept it with every later client.
import { BoundKey, Grant, Hold, LockSet, RevisionCompacted, SynodError, Values } from "@synod/client";
import type {
  Change, Client, CommitResult, Condition, Conditions, Entry, Fence, Fences, GroupOptions, Listing, Operation, Result,
  Transaction, Value,
} from "@synod/client";

declare const client: Client;
declare const compacted: RevisionCompacted;
declare const hold: Hold;
declare const locks: LockSet;
declare const bound: BoundKey;
declare const entry: Entry;
declare const listing: Listing;
declare const change: Change;
declare const committed: CommitResult;
declare const result: Result;
declare const value: string | Uint8Array;
const signal = AbortSignal.abort();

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
