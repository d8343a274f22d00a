// Uses all that release 0.8.0 added to the Node client. TypeScript must accept it with every later client.
import type { Client, Group, GroupOptions, GroupView, Hold, Replica, Shard, WatchOptions } from "@synod/client";

declare const client: Client;
declare const replica: Replica;
declare const shard: Shard;
declare const view: GroupView;

const watching: WatchOptions = { signal: AbortSignal.abort(), onCurrent: (current: boolean) => void current };
client.watch("a", watching) satisfies AsyncIterable<unknown>;
client.observe("a", watching) satisfies AsyncIterable<unknown>;

const options: GroupOptions = { shards: 1, value: "a", maxShards: 1 };
const group: Group = client.group("a", options);
client.group("a", { value: new Uint8Array() });
client.group("a") satisfies AsyncDisposable;
group satisfies { name: string; shards: number };
group.run((each: Shard) => each) satisfies Promise<void>;
group.join() satisfies Promise<void>;
group.leave() satisfies Promise<void>;
[group.shardOf("a"), group.shardOf(new Uint8Array())] satisfies number[];
group.owner(0) satisfies Promise<Replica | undefined>;
group.replicas() satisfies Promise<Replica[]>;
[group.watch(), group.watch(watching)] satisfies AsyncGenerator<GroupView, void>[];

shard satisfies Hold & { number: number; moving: boolean };
replica satisfies { identity: string; value: Buffer; shards: number[]; shardCount: number; leaving: boolean; id: string };
view satisfies { shards: number; replicas: Replica[] };
[view.owner(0), view.ownerOf("a"), view.ownerOf(new Uint8Array())] satisfies (Replica | undefined)[];
