export { Candidate } from "./candidate.js";
export * from "./client.js";
export { LockLost, LockTimeout, SynodError } from "./errors.js";
export { Hold } from "./hold.js";
export { Run } from "./job.js";
export { escape } from "./names.js";
