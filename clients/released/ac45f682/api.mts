// Uses all that the Node client of release 0.3.0 exports. TypeScript must accept it with every later client.
import { Candidate, Client, Hold, LockLost, LockTimeout, SynodError } from "@synod/client";
import type { ClientOptions, Conditions, LockOptions, Value, WaitOptions } from "@synod/client";
import { startSidecar } from "@synod/client/testing";

declare const signal: AbortSignal;
declare const value: string | Uint8Array;
declare const hold: Hold;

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
