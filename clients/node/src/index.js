export * from "./client.js";
export { LockLost, LockTimeout, SynodError } from "./errors.js";
export { Candidate, Hold } from "./hold.js";
