// Uses all that release 0.4.0 added to the Node client. TypeScript must accept it with every later client.
import { Client, Hold, Run, escape } from "@synod/client";
import type { Candidate, ClientOptions, JobOptions, Leader } from "@synod/client";

declare const signal: AbortSignal;
declare const hold: Hold;
declare const run: Run;
declare const candidate: Candidate;

const options: ClientOptions = { log: (message) => message satisfies string };
const client = new Client(options);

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
