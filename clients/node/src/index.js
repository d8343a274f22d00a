export { Candidate } from "./candidate.js";
export * from "./client.js";
export { LockLost, LockTimeout, SynodError } from "./errors.js";
export * from "./group.js";
export { Hold } from "./hold.js";
export { Run } from "./job.js";
export { Shard } from "./membership.js";
export { escape } from "./names.js";
