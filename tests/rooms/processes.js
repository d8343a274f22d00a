// Starts the servers of a test. They all end with the namespace that tests/rooms/run has created for it.
import { execFile, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { chownSync, mkdtempSync, openSync, readdirSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import pg from "pg";

const PATIENCE_MS = 120_000;
const PEER_PORTS = [7401, 7411, 7421]; // those of synodctl dev
const { SYNOD_HOME, ROOMS_WORK } = process.env;

export const APP = `${import.meta.dirname}/app`;
export const DATABASE_URL = "postgres://postgres@127.0.0.1/postgres";

/** Starts a program whose output goes to NAME.log in the current folder. */
export function start(name, command, args, options = {}) {
    const log = openSync(`${name}.log`, "a");
    const child = spawn(command, args, { stdio: ["ignore", log, log], ...options });
    child.ended = once(child, "exit");
    return child;
}

/** Returns the first true result. An error counts as "not yet". */
export async function until(what, condition) {
    let cause;
    for (const end = Date.now() + PATIENCE_MS; Date.now() < end; await sleep(100)) {
        try {
            const result = await condition();
            if (result) return result;
        } catch (error) {
            cause = error;
        }
    }
    throw new Error(`waited in vain for ${what}`, { cause });
}

export const listens = (port) =>
    until(`a server on port ${port}`, async () => {
        const socket = connect(port, "127.0.0.1");
        await once(socket, "connect");
        return socket.destroy();
    });

/** Prints the result of one check in the form that tests/rooms/run counts. */
export async function check(name, test) {
    try {
        await test();
        console.log(`ok      ${name}`);
    } catch (error) {
        console.log(`FAILED  ${name}: ${error.message}`);
        process.exitCode = 1;
    }
}

/** Returns a new data folder of PostgreSQL, its owner, and the folder of the programs. */
export async function createDatabase() {
    const programs = `/usr/lib/postgresql/${Math.max(...readdirSync("/usr/lib/postgresql").map(Number))}/bin`;
    const [uid, gid] = ["-u", "-g"].map((flag) => Number(execFileSync("id", [flag, "postgres"])));
    const cwd = mkdtempSync(`${ROOMS_WORK}/postgres-`);
    chownSync(cwd, uid, gid);
    const options = ["--no-sync", "--auth=trust", "--no-locale", "--encoding=UTF8", "."];
    await start("postgres", `${programs}/initdb`, options, { cwd, uid, gid, env: { TZ: "GMT" } }).ended;
    return { programs, cwd, uid, gid };
}

export async function startPostgres() {
    const { programs, cwd, uid, gid } = await createDatabase();
    let server;
    const postgres = {
        db: new pg.Pool({ connectionString: DATABASE_URL }).on("error", () => {}), // it is stopped on purpose
        async start() {
            server = start("postgres", `${programs}/postgres`, ["-D", ".", "-k", "", "-h", "127.0.0.1", "-F"], {
                cwd,
                uid,
                gid,
            });
            await until("PostgreSQL", () => postgres.db.query("SELECT 1"));
        },
        async stop() {
            server.kill("SIGINT");
            await server.ended;
        },
    };
    await postgres.start();
    return postgres;
}

/** Returns the socket of a new server with the database "test". It has no port, and no users. */
export async function startMariaDb() {
    const folder = mkdtempSync(`${ROOMS_WORK}/mariadb-`);
    const socket = `${folder}/socket`;
    const options = ["--user=root", "--skip-grant-tables", "--skip-networking", "--innodb-log-file-size=8M"];
    start("mariadb", "mariadbd", ["--no-defaults", `--datadir=${folder}`, `--socket=${socket}`, ...options]);
    await until("MariaDB", () =>
        promisify(execFile)("mariadb", ["--no-defaults", `--socket=${socket}`, "--execute=CREATE DATABASE test"]),
    );
    return socket;
}

/** Calls the native API at an HTTP port. */
export async function call(port, method, request) {
    const body = JSON.stringify({ namespace: "default", ...request });
    const response = await fetch(`http://127.0.0.1:${port}/v1/${method}`, { method: "POST", body });
    if (!response.ok) throw new Error(`${method} has failed: ${await response.text()}`);
    return response.json();
}

const serves = (port) => until(`Synod on port ${port}`, () => call(port, "ValueService/GetValue", { key: "ready" }));

export async function startMembers(replicas) {
    const cluster = { apiVersion: "synod.dev/v1alpha1", kind: "CoordinationCluster", spec: { voters: { replicas } } };
    writeFileSync("cluster.yaml", JSON.stringify(cluster));
    const data = `${mkdtempSync(`${ROOMS_WORK}/members-`)}/data`;
    start("members", `${SYNOD_HOME}/bin/synodctl`, ["dev", "-f", "cluster.yaml", "--keep-data", data]);
    await serves(7404);
}

/** Starts the agent of one server. It has its own group id, by which the firewall can cut it off. */
export async function startAgent(number) {
    const [port, gid] = [7500 + 10 * number, 60_000 + number];
    const listeners = ["native", "peers", "admin", "probes", "http"].map(
        (name, i) => `--listen-${name}=127.0.0.1:${port + i}`,
    );
    const members = PEER_PORTS.map((each) => `127.0.0.1:${each}`).join(",");
    const options = ["--form=agent", "--insecure-peers", `--members=${members}`, ...listeners];
    const child = start(`agent-${number}`, `${SYNOD_HOME}/bin/synod`, options, { gid });
    await serves(port + 4);
    const nft = (input) => execFileSync("nft", ["-f", "-"], { input });
    return {
        environment: { SYNOD_HTTP_ENDPOINT: `127.0.0.1:${port + 4}` },
        stop: () => child.kill("SIGTERM"),
        cut: () =>
            nft(`table ip cut { chain output { type filter hook output priority 0
        meta skgid ${gid} tcp dport { ${PEER_PORTS} } ct mark set 1
        ct mark 1 drop; }; }`),
        reconnect: () => nft("delete table ip cut"),
    };
}
