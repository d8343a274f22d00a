export { Candidate } from "./candidate.js";
export * from "./client.js";
export { LockLost, LockTimeout, RevisionCompacted, SynodError } from "./errors.js";
export * from "./group.js";
export { BoundKey, Grant, Hold, LockSet } from "./hold.js";
/** @typedef {import("./hold.js").PortableFence} PortableFence */
export { Run } from "./job.js";
export { Shard } from "./membership.js";
export { escape } from "./names.js";
export * from "./values.js";
