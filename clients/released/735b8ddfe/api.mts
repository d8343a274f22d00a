// Uses all that release 0.10.0 added to the Node client. TypeScript must accept it with every later client.
import { Cache, LocateTimeout, Registration, SynodError } from "@synod/client";
import type {
  Batch, Candidate, Change, Client, Group, Hold, LocateOptions, Location, LockSet, PortableFence, Replica, Shard, Tx, Value,
} from "@synod/client";

declare const client: Client;
declare const candidate: Candidate;
declare const group: Group;
declare const hold: Hold;
declare const locks: LockSet;
declare const batch: Batch;
declare const value: string | Uint8Array;
const signal = AbortSignal.abort();

const locating: LocateOptions = { waitMs: 1, localOnly: true, signal };
[group.locate("a"), group.locate(new Uint8Array(), locating)] satisfies Promise<Location>[];
const { shard, owner, signal: moved } = await group.locate("a");
if (shard) shard satisfies Shard;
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
