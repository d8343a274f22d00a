// Checks the stores and the rooms of the example without Synod.
import assert from "node:assert/strict";
import { mock } from "node:test";
import { applyUpdate, Doc, encodeStateAsUpdate } from "yjs";
import { check, DATABASE_URL, startPostgres, until } from "../processes.js";

const WAITING = "SELECT FROM pg_locks WHERE NOT granted";

const { db } = await startPostgres();
process.env.DATABASE_URL = DATABASE_URL; // store.js reads it when it is loaded
const { createTable, fencedStore, mergingStore } = await import("./store.js");
const { serveRooms } = await import("./rooms.js");
await createTable();

function documentOf(state) {
    const document = new Doc();
    applyUpdate(document, state);
    return document;
}

await check("the merging store keeps the edits of two owners, but no deleted text", async () => {
    const first = new Doc();
    first.getText().insert(0, "kept secret");
    await mergingStore.save("merged", encodeStateAsUpdate(first));
    const second = documentOf(await mergingStore.load("merged"));
    first.getText().delete(4, 7);
    second.getText().insert(0, "also ");
    for (const owner of [first, second]) await mergingStore.save("merged", encodeStateAsUpdate(owner));

    const stored = await mergingStore.load("merged");
    assert.equal(documentOf(stored).getText().toString(), "also kept");
    assert.ok(!stored.includes("secret"), "the row contains deleted text");
});

await check("a statement that waits for a locked table does not stay in the database", async () => {
    const migration = await db.connect();
    try {
        await migration.query("BEGIN; LOCK TABLE rooms");
        await Promise.all([fencedStore(1n), mergingStore].map((store) => assert.rejects(store.load("locked"))));
        await until("the statements to end", async () => !(await db.query(WAITING)).rowCount);
    } finally {
        migration.release(true);
    }
});

await check("the rooms of a shard that has ended leave no timer", async () => {
    const [started, stopped] = ["setInterval", "clearInterval"].map((name) => mock.method(globalThis, name).mock);
    const shard = new AbortController();
    const rooms = serveRooms({ signal: shard.signal }, mergingStore);
    shard.abort();
    await rooms.ended;

    const running = started.calls.filter(({ result }) => !stopped.calls.some((call) => call.arguments[0] === result));
    assert.equal(running.length, 0, "a timer still runs");
});
process.exit();
