// Runs the SQL of the manual on PostgreSQL and MariaDB, with real tokens and an owner that is frozen until it has lost
// its hold.
import assert from "node:assert/strict";
import { fork } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { onMariaDb } from "./app/mariadb.js";
import { APP, check, DATABASE_URL, startMariaDb, startMembers, startPostgres } from "./processes.js";

/** Returns the statements in the blocks of SQL on a page that begin with this comment. */
function statementsOf(page, comment = "") {
    const blocks = readFileSync(`${process.env.ROOMS_TREE}/docs/use/${page}`, "utf8").matchAll(/```sql\n(.*?)```/gs);
    const wanted = [...blocks].map((block) => block[1]).filter((block) => block.startsWith(comment));
    const sql = wanted.join("").replace(/--.*/g, "");
    return sql.split(";").filter((statement) => statement.trim());
}

/** Replaces names such as :token by the numbered parameters of PostgreSQL. */
function bind(sql, parameters) {
    const values = [];
    return { text: sql.replace(/:(\w+)/g, (_, name) => `$${values.push(parameters[name])}`), values };
}

async function holder(kind, name) {
    const child = fork(`${APP}/holder.js`, [kind, name], { env: { ...process.env, DATABASE_URL } });
    const answer = async () => (await once(child, "message", { signal: AbortSignal.timeout(120_000) }))[0];
    const { token } = await answer();
    return {
        child,
        run(sql, parameters = {}, toQuery = bind) {
            child.send(toQuery(sql, { ...parameters, token }));
            return answer();
        },
    };
}

/** The first owner runs `before`, and is frozen. It continues in `after`, when a second owner has the hold. */
async function afterFreeze(kind, name, before, after) {
    const old = await holder(kind, name);
    await before(old);
    old.child.kill("SIGSTOP");
    const next = await holder(kind, name);
    old.child.kill("SIGCONT");
    await after(old, next);
}

const [{ db }, socket] = await Promise.all([startPostgres(), startMariaDb(), startMembers(1)]);
const [createReport, writeReport, readReport, ...otherReports] = statementsOf("guarantees.md", "-- PostgreSQL\n");
const [createMaria, writeMaria, claimMaria, readMaria, ...otherMaria] = statementsOf("guarantees.md", "-- MySQL");
const [createPositions, claimPositions, readPositions, advance, ...otherPositions] = statementsOf("groups.md");
assert.deepEqual([...otherReports, ...otherMaria, ...otherPositions], [], "the manual has SQL without a test");
assert.equal(statementsOf("guarantees.md").length, 7, "guarantees.md has SQL that does not name its database");
await db.query(createReport);
await db.query(createPositions);
await onMariaDb(socket, createMaria);

const SELECT = "SELECT body FROM report WHERE id = :id";

const postgres = {
    name: "PostgreSQL",
    select: async (owner, id) => (await owner.run(SELECT, { id })).rows[0].body,
    write: async (owner, id, body) => (await owner.run(writeReport, { id, body })).rowCount,
    read: async (owner, id) => (await owner.run(readReport, { id })).rows,
};

const mariaDb = {
    name: "MariaDB",
    select: async (owner, id) => (await owner.run(SELECT, { id }, inline)).rows[0].body,
    async write(owner, id, body) {
        const { found, changed } = await owner.run(writeMaria, { id, body }, inline);
        assert.equal(changed, found, "the result depends on the rows that the driver counts");
        return found;
    },
    async read(owner, id) {
        await owner.run(claimMaria, { id }, inline);
        return (await owner.run(readMaria, { id }, inline)).rows;
    },
};

/** Replaces names such as :token by their values for MariaDB. No value of these tests has a quote. */
function inline(sql, parameters) {
    const literal = (name) => (name === "body" ? `'${parameters.body}'` : parameters[name]);
    return { socket, text: sql.replace(/:(\w+)/g, (_, name) => literal(name)) };
}

function checkReport({ name: database, read, write }, name, id, after) {
    async function before(old) {
        assert.deepEqual(await read(old, id), [{ body: null }]);
        assert.equal(await write(old, id, "first"), 1);
        assert.equal(await write(old, id, "first"), 1, "a holder can repeat a write");
        assert.deepEqual(await read(old, id), [{ body: "first" }], "a holder can repeat a read");
    }
    return check(`guarantees.md, ${database}: ${name}`, () => afterFreeze("lock", `${database}-${id}`, before, after));
}

function checkReports(store) {
    const { select, write, read } = store;
    return [
        checkReport(store, "a write of the new holder refuses the late write", 1, async (old, next) => {
            assert.equal(await write(next, 1, "new"), 1);
            assert.equal(await write(old, 1, "late"), 0);
            assert.equal(await select(next, 1), "new");
        }),
        checkReport(store, "a read that stores the token refuses the late write and read", 2, async (old, next) => {
            assert.deepEqual(await read(next, 2), [{ body: "first" }]);
            assert.equal(await write(old, 2, "late"), 0);
            assert.deepEqual(await read(old, 2), []);
            assert.equal(await write(old, 2, "late"), 0);
            assert.equal(await write(next, 2, "first, new"), 1);
            assert.equal(await select(next, 2), "first, new");
        }),
        checkReport(store, "the new holder reads a late write that comes first", 3, async (old, next) => {
            assert.equal(await write(old, 3, "late"), 1);
            assert.deepEqual(await read(next, 3), [{ body: "late" }]);
        }),
        checkReport(store, "after a plain SELECT, the late write succeeds and is then lost", 4, async (old, next) => {
            const body = await select(next, 4);
            assert.equal(await write(old, 4, "first, late"), 1);
            assert.equal(await write(next, 4, `${body}, new`), 1);
            assert.equal(await select(next, 4), "first, new");
        }),
    ];
}

/** Each check has one tenant, which is alone in its shard. */
function checkPositions(name, shard, after) {
    const key = { tenant: `tenant-${shard}`, shards: 64, shard };
    const steps = {
        claim: (owner) => owner.run(claimPositions, key),
        read: async (owner) => (await owner.run(readPositions, key)).rows.map((row) => Number(row.position)),
        advance: async (owner, position) => (await owner.run(advance, { ...key, position })).rowCount,
    };
    async function before(old) {
        await db.query("INSERT INTO positions VALUES ($1, $2)", [key.tenant, shard]);
        await steps.claim(old);
        assert.equal(await steps.advance(old, 0), 1);
    }
    return check(`groups.md: ${name}`, () =>
        afterFreeze("shard", key.tenant, before, (...both) => after(steps, ...both)),
    );
}

await Promise.all([
    ...checkReports(postgres),
    ...checkReports(mariaDb),
    checkReport(postgres, "the new holder gets the error 40001, and succeeds when it repeats", 5, async (old, next) => {
        await next.run("BEGIN ISOLATION LEVEL REPEATABLE READ");
        await postgres.select(next, 5);
        assert.equal(await postgres.write(old, 5, "late"), 1);
        assert.deepEqual(await next.run(readReport, { id: 5 }), { code: "40001" });
        await next.run("ROLLBACK");
        await next.run("BEGIN ISOLATION LEVEL REPEATABLE READ");
        assert.deepEqual(await postgres.read(next, 5), [{ body: "late" }]);
        await next.run("COMMIT");
        assert.equal(await postgres.write(old, 5, "later"), 0);
    }),
    checkPositions("a block that stores its token first refuses the late write", 1, async (steps, old, next) => {
        await steps.claim(next);
        assert.deepEqual(await steps.read(next), [1]);
        await steps.claim(old);
        assert.equal(await steps.advance(old, 1), 0);
        assert.equal(await steps.advance(next, 1), 1);
    }),
    checkPositions("without that, the late write succeeds and the new owner fails", 2, async (steps, old, next) => {
        assert.deepEqual(await steps.read(next), [1]);
        assert.equal(await steps.advance(old, 1), 1);
        assert.equal(await steps.advance(next, 1), 0);
    }),
]);
process.exit();
