// holder.js lock|shard NAME: holds a lock or the only shard of a group, and runs the SQL that its parent sends. It
// never looks at its hold again, like work that was frozen right after its last check.
import { Client } from "@synod/client";
import { onMariaDb } from "./mariadb.js";
import { db } from "./store.js";

const [kind, name] = process.argv.slice(2);
const synod = new Client({ ttlMs: 3000, log: () => {} });
const connection = await db.connect(); // always the same one, for transactions
let hasWorked = false;

function work({ token }) {
    if (!hasWorked) process.send({ token: String(token) });
    hasWorked = true;
    return new Promise(() => {});
}

const onPostgres = (query) =>
    connection.query(query).then(({ rows, rowCount }) => ({ rows, rowCount }), ({ code }) => ({ code }));

process.on("message", async (query) => {
    process.send(await (query.socket ? onMariaDb(query.socket, query.text) : onPostgres(query)));
});
await (kind === "lock" ? synod.withLock(name, {}, work) : synod.group(name, { shards: 1 }).run(work));
