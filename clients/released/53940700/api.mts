// Uses all that release 0.5.0 added to the Node client. TypeScript must accept it with every later client.
import type { Client, JobOptions, Run } from "@synod/client";

declare const client: Client;
declare const run: Run;

const job: JobOptions = { retries: 1, timeLimitMs: 1, finishWithinMs: 1 };
client.runJob("a", "@daily", job, () => {}) satisfies Promise<unknown>;
client.runDue("a", "@daily", { timeLimitMs: 1, finishWithinMs: 1 }, () => {}) satisfies Promise<boolean>;
run.triggered satisfies boolean;
