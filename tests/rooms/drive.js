// drive.js SETUP [--short]: takes one setup through all events, and leaves its journal in the current folder.
import { setTimeout as sleep } from "node:timers/promises";
import { note, readJournal } from "./app/journal.js";
import { loadedRooms } from "./figures.js";
import { checkGuards } from "./guards.js";
import {
    APP,
    call,
    DATABASE_URL,
    listens,
    start,
    startAgent,
    startMembers,
    startPostgres,
    until,
} from "./processes.js";
import { portOf, PROXY_PORTS, startProxies } from "./proxies.js";
import { editsOf, startUsers } from "./users.js";

const [name, short] = process.argv.slice(2);
const setup = Object.fromEntries(name.split("-").map((word) => [word, true]));
const GRACE_PERIOD_MS = 30_000;
const PRE_STOP_MS = short ? 1000 : 3000;

/** The running servers by their number, which stands for a pod. */
const servers = new Map();
let starts = 0;

async function startServer(number, agent) {
    agent ??= setup.synod ? await startAgent(number) : undefined;
    const id = `server-${number}.${++starts}`;
    const variables = { DATABASE_URL, PORT: portOf(number), MERGE: setup.merge ? "1" : "", ROOMS_SERVER: id };
    const args = ["--import", `${APP}/probe.js`, `${APP}/${setup.synod ? "server" : "plain"}.js`];
    const child = start(id, process.execPath, args, { env: { ...process.env, ...variables, ...agent?.environment } });
    servers.set(number, { number, id, child, agent });
    void child.ended.then(() => note("end", { server: id }));
    await listens(portOf(number));
}

async function stopServer(number) {
    const { child, agent } = servers.get(number);
    servers.delete(number);
    child.kill("SIGTERM");
    const timer = setTimeout(() => child.kill("SIGKILL"), GRACE_PERIOD_MS);
    await child.ended;
    clearTimeout(timer);
    agent?.stop();
}

async function addPod(number) {
    await startServer(number);
    await proxies.add(number);
}

async function deletePods(...numbers) {
    await Promise.all([proxies.remove(...numbers), sleep(PRE_STOP_MS)]);
    await Promise.all(numbers.map(stopServer));
}

function busiest() {
    const rooms = loadedRooms(readJournal("."));
    return [...servers.values()].sort((a, b) => (rooms.get(b.id) ?? 0) - (rooms.get(a.id) ?? 0))[0];
}

/** The number of shards of each replica, by its port. */
async function shares() {
    if (!setup.synod) return new Map();
    const { group } = await call(7404, "GroupService/GetGroup", { name: "rooms" });
    return new Map(group.replicas.map(({ value, shards }) => [JSON.parse(atob(value)).port, shards.length]));
}

/** A fault lasts for some time, and on a slow machine until the server has really lost its shards. */
async function faultLasts(ms, { number }) {
    await sleep(ms);
    await until("the loss of the shards", async () => !(await shares()).get(portOf(number)));
}

const EVENTS = {
    async up() {
        await Promise.all([4, 5].map((number) => startServer(number)));
        await Promise.all([proxies.add(4, 5), sleep(30_000)]);
        const loaded = loadedRooms(readJournal("."));
        const rooms = [...servers.values()].map(({ id }) => loaded.get(id) ?? 0);
        note("shares", { rooms, shards: [...(await shares()).values()] });
    },
    down: () => deletePods(4, 5),
    // With a surge of one pod, and minReadySeconds: 5.
    async rollout() {
        const deletions = [];
        for (const number of short ? [1] : [1, 2, 3]) {
            await addPod(number + 5);
            await sleep(short ? 0 : 4000);
            deletions.push(deletePods(number));
        }
        await Promise.all(deletions);
    },
    // The container returns after 5 s, beside the same agent.
    async kill() {
        const { number, id, child, agent } = busiest();
        child.kill("SIGKILL");
        note("kill", { server: id });
        await sleep(1000);
        await Promise.all([proxies.remove(number), sleep(4000)]);
        await startServer(number, agent);
        await proxies.add(number);
    },
    // This also separates the kill from the freeze. After two quick deaths of its owners, a shard has a backoff.
    async outage() {
        await postgres.stop();
        await sleep(10_000);
        await postgres.start();
    },
    // For 15 s. Its readiness probe fails after 5 s.
    async freeze() {
        const server = busiest();
        server.child.kill("SIGUSR2"); // see probe.js
        await sleep(5000);
        await Promise.all([proxies.remove(server.number), faultLasts(short ? 6000 : 10_000, server)]);
        server.child.kill("SIGCONT");
        await proxies.add(server.number);
    },
    // The agent reaches no member for 15 s. The server still has the database, and the proxies still send it clients.
    async cut() {
        const server = busiest();
        server.agent.cut();
        await faultLasts(short ? 11_000 : 15_000, server);
        server.agent.reconnect();
    },
    // A pod is deleted while it cannot store its rooms.
    async "move in an outage"() {
        const deletion = deletePods(busiest().number);
        await postgres.stop();
        await sleep(PRE_STOP_MS + 1500);
        await Promise.all([postgres.start(), deletion]);
    },
};

const onlyWithSynod = ["cut", "move in an outage"];
const events = short ? ["rollout", "freeze", "cut", "move in an outage"] : Object.keys(EVENTS);

const [postgres] = await Promise.all([startPostgres(), setup.synod && startMembers(3)]);
await Promise.all([1, 2, 3].map((number) => startServer(number)));
const proxies = await startProxies(setup, [1, 2, 3]);
note("event", { name: "start" });
const users = startUsers(
    short ? 12 : 40,
    PROXY_PORTS.map((port) => `127.0.0.1:${port}`),
);
await Promise.all([users.areServed(), sleep(short ? 0 : 12_000)]);

for (const event of events.filter((each) => setup.synod || !onlyWithSynod.includes(each))) {
    note("event", { name: event });
    await EVENTS[event]();
    // Each user of a split room has left after 24 s. With Synod, a server that has returned has its share by then.
    await Promise.all([users.areServed(), sleep(short || event === "up" ? 0 : 22_000)]);
}

note("event", { name: "end" });
await users.stop();
if (setup.synod) await checkGuards(name, setup.merge ? undefined : postgres.db, [...servers.keys()].map(portOf));
await Promise.all([...servers.keys()].map(stopServer));
const { rows } = await postgres.db.query("SELECT state FROM rooms");
note("stored", { edits: rows.flatMap(({ state }) => editsOf(state)) });
process.exit();
