// Only its types are checked.
import type { Candidate, Client, Conditions, Hold, PortableFence, Tx } from "@synod/client";

declare const synod: Client;
declare const candidate: Candidate;
declare const hold: Hold;
declare const conditions: Conditions;
declare const maybe: bigint | undefined;

synod.put("k", "v", conditions);
synod.put("k", "v", { whileHeld: [candidate, hold, hold.fence satisfies PortableFence] });
synod.transact((tx: Tx) => tx.get("k"), { whileHeld: candidate }) satisfies Promise<Buffer | undefined>;
synod.batches("", { fromRevision: 1n, signal: undefined });

// @ts-expect-error
synod.put("k", "v", { whileHeld: candidate.hold });
// @ts-expect-error
synod.delete("k", { ifRevision: maybe });
// @ts-expect-error
synod.get("k", { atRevision: maybe });
// @ts-expect-error
synod.transact(() => {}, { whileHeld: candidate.hold });
// @ts-expect-error
synod.batches("", { fromRevision: maybe });
// @ts-expect-error
synod.put("k", "v", { ifRevision: 1n, whileHold: hold });
// @ts-expect-error
synod.commit({ then: [] }, { whileHeld: hold });
// @ts-expect-error
synod.commit({ then: [{ put: "k", value: "v", ifRevision: 1n }] });
