// The live page. Clients choose the names that it shows, so all of them become text nodes, and never markup.
// OverviewViews.java, JobViews.java, GroupViews.java and StuckViews.java write these types.

/**
 * @typedef {{ pod: string, kubernetesNamespace: string, identity: string, sessionId: number,
 *   ownerId: string }} Client
 */
/** @typedef {{ ageMillis: number, ageIsMinimum: boolean }} Aged */
/** @typedef {Client & Aged & { fencingToken: number }} Grant */
/**
 * @typedef {{ name: string, mode: string, holders: Grant[], holderCount: number, queue: Client[],
 *   queueLength: number }} Entry
 * @typedef {{ address: string, voter: boolean, leader: boolean, answering: boolean, connected: boolean,
 *   slowness: string }} Member
 * @typedef {{ sessionId: number, identity: string, ttlMillis: number, labels: Record<string, string> }} Session
 * @typedef {Aged & { name: string, kind: string, previous: Client | null, cause: string, next: Client | null,
 *   fencingToken: number }} Handover
 * @typedef {{ planned: string, lastMissed: string | null, outcome: string, identity: string, started: string | null,
 *   durationMillis: number | null, attempt: number, fencingToken: number, triggeredBy: string | null,
 *   error: string }} Run
 * @typedef {{ name: string, schedule: string, zone: string, state: string, next: string | null, runs: Run[],
 *   pausedBy: string | null, triggeredBy: string | null, repeat: string | null, reason: string,
 *   nextStep: string }} Job
 * @typedef {{ id: string, identity: string, state: string, shards: number[], shardCount: number,
 *   shardCountInForce: boolean, stuckShards: number[], obstacle: string, error: string, hasTwin: boolean }} Replica
 * @typedef {{ name: string, shards: number, replicas: Replica[],
 *   exceptions: { state: string, shards: number[], recoveredShards: number[], reason: string, nextStep: string }[],
 *   moves: { from: string | null, to: string, shards: number[] }[] }} Group
 * @typedef {{ kind: string, namespace: string, name: string, shard: number | null, since: string, forceCommand: string,
 *   claimant: { identity: string, sessionId: number, labels: Record<string, string> } }} StuckWork
 * @typedef {{ clusterName: string, revision: number, confirmed: boolean, members: Member[], locks: Entry[],
 *   moreLocks: boolean, elections: Entry[], moreElections: boolean, sessions: Session[], moreSessions: boolean,
 *   sessionsDenied: boolean, handovers: Handover[], jobs: Job[], moreJobs: boolean, groups: Group[],
 *   moreGroups: boolean, stuckWork: StuckWork[], moreStuckWork: boolean }} Overview
 */

const REFRESH_MS = 1000;
const PATIENCE_MS = 10_000;
const ROWS_FOLDED = 12;
const WAITERS_NAMED = 3;
const RUNS_SHOWN = 3;
/** Of the replicas and of the moves of a group, unless the filter is in use. */
const LINES_SHOWN = 6;
const NAMESPACE_LABEL = "synod.dev/namespace";

/** @type {Record<string, string>} */
const CAUSES = {
  released: "released it",
  cancelled: "gave it up",
  resigned: "resigned",
  transferred: "was replaced by a transfer",
  broken: "lost it, because it was broken",
  "session-closed": "closed its session",
  "session-expired": "lost it, because its session expired",
};

/** Other outcomes of runs, and states of jobs and shards, are red. @type {Record<string, string>} */
const COLOURS = { succeeded: "green", running: "blue", missed: "amber", paused: "amber", stopped: "amber",
  skipped: "amber", moving: "blue", starting: "blue", resharding: "amber", "no-capacity": "amber", recovered: "green",
  waiting: "blue" };
const CLOCK = new Intl.DateTimeFormat("en-GB", {
  day: "numeric", month: "short", hour: "2-digit", minute: "2-digit", second: "2-digit" });

/** @type {Overview | undefined} */
let overview;
let problem = "";
let updatedAt = "";
/** The ids of the sections that show all their rows. */
const unfolded = new Set();

const find = (/** @type {string} */ selector) => /** @type {HTMLElement} */ (document.querySelector(selector));
const filter = /** @type {HTMLInputElement} */ (find("#filter"));

/** Hides characters that could change the direction of the surrounding text. @param {string} text */
const printable = (text) => text.replace(/[\p{Cc}\p{Bidi_Control}]/gu, "\ufffd");

/** @param {string} tag @param {string} classes @param {(Node | string | number)[]} content */
function element(tag, classes, ...content) {
  const node = document.createElement(tag);
  if (classes) node.className = classes;
  node.append(...content.map((part) => (part instanceof Node ? part : printable(String(part)))));
  return node;
}

/**
 * Gives `parent` these children, but keeps the nodes that are equal, so that a refresh keeps selected text.
 * @param {Element} parent @param {Node[]} wanted
 */
function update(parent, wanted) {
  const present = [...parent.childNodes];
  present.slice(wanted.length).forEach((node) => node.remove());
  wanted.forEach((node, index) => {
    const old = present[index];
    if (!old) parent.append(node);
    else if (old.isEqualNode(node)) return;
    else if (old instanceof Element && old.cloneNode().isEqualNode(node.cloneNode())) update(old, [...node.childNodes]);
    else old.replaceWith(node);
  });
}

/** @param {string} selector @param {string} text */
const write = (selector, text) => update(find(selector), [document.createTextNode(printable(text))]);

/** @param {number} millis */
function duration(millis) {
  const seconds = Math.floor(millis / 1000);
  if (seconds < 120) return `${seconds} s`;
  if (seconds < 7200) return `${Math.floor(seconds / 60)} min`;
  return seconds < 172_800 ? `${Math.floor(seconds / 3600)} h` : `${Math.floor(seconds / 86_400)} d`;
}

const age = (/** @type {Aged} */ aged) => (aged.ageIsMinimum ? "≥ " : "") + duration(aged.ageMillis);
const number = (/** @type {number} */ count) => count.toLocaleString("en");

/** @param {string} stored a name with its namespace */
function name(stored) {
  const end = stored.indexOf("/") + 1;
  return element("span", "name", element("span", "faint", stored.slice(0, end)), stored.slice(end));
}

/** @param {string | undefined} namespace of Kubernetes @param {string} text */
const within = (namespace, text) => (namespace ? `${namespace}/${text}` : text);
const podName = (/** @type {Client} */ client) => within(client.kubernetesNamespace, client.pod);

/** @param {string} tag @param {string} classes @param {Client} client */
function pod(tag, classes, client) {
  const node = element(tag, classes, podName(client));
  const identity = within(client.kubernetesNamespace, client.identity);
  node.title = printable(`${identity}, session ${client.sessionId}, owner ${client.ownerId}`);
  return node;
}

/** The name of the pod, if the address has one. @param {Member} member */
const memberName = (member) => /^([a-z][^.:]*)\./i.exec(member.address)?.[1] ?? member.address;

/** @param {Member} member @param {Member | undefined} answering */
function memberCard(member, answering) {
  const from = answering ? memberName(answering) : "the answering member";
  const role = member.leader ? "Leader" : member.voter ? "Voter" : "Observer";
  let link = member.connected ? `Connected to ${from}` : `No connection from ${from}`;
  if (member.answering) link = "Provides the data of this page";
  return element("li", member.leader ? "leader" : "",
    element("span", "name", memberName(member)),
    member.connected
      ? element("span", member.leader ? "chip blue" : "chip", role)
      : element("span", "chip red", `${role}, unreachable`),
    element("span", "faint", link),
    ...(member.slowness ? [element("span", "slowness amber", `${member.slowness}.`)] : []));
}

/** @param {Entry} entry */
function entryRow(entry) {
  const others = entry.holderCount - entry.holders.length;
  const named = entry.queue.slice(0, WAITERS_NAMED);
  const rest = element("span", "chip amber", `+${number(entry.queueLength - named.length)}`);
  rest.title = entry.queue.slice(WAITERS_NAMED).map((client) => printable(podName(client))).join("\n");
  return element("tr", "",
    element("td", "", name(entry.name), ...(entry.mode ? [" ", element("span", "chip blue", entry.mode)] : [])),
    element("td", "", ...entry.holders.map((holder) => pod("div", "", holder)),
      ...(others > 0 ? [element("div", "faint", `and ${number(others)} more`)] : [])),
    element("td", "", ...entry.holders.map((holder) => element("div", "", age(holder)))),
    element("td", "faint", ...entry.holders.map((holder) => element("div", "", holder.fencingToken))),
    element("td", "", ...named.map((client, index) => pod("span", index ? "chip" : "chip amber", client)),
      ...(entry.queueLength > named.length ? [rest] : [])));
}

/** A time in the zone of the browser. @param {string} time */
function moment(time) {
  const node = element("div", "", CLOCK.format(new Date(time)));
  node.title = time;
  return node;
}

const badge = (/** @type {string} */ word) => element("span", `chip ${COLOURS[word] ?? "red"}`, word);

/** @param {Run} run */
function outcome(run) {
  const node = element("div", "", badge(run.outcome), ...(run.attempt > 1 ? [` #${run.attempt}`] : []),
    ...(run.triggeredBy ? [" triggered"] : []));
  node.title = run.lastMissed
    ? `all times from ${run.planned} to ${run.lastMissed}`
    : `attempt ${run.attempt}, started ${run.started}, token ${run.fencingToken}`;
  if (run.triggeredBy) node.title += `, triggered by ${printable(run.triggeredBy)}`;
  return node;
}

/** A line that is cut if it is long, and whole in its tooltip. @param {string} text */
const remark = (text) => Object.assign(element("div", "faint remark", text), { title: printable(text) });

/** Why a job or a shard does not run, and what to do. @param {{ reason: string, nextStep: string }} problem */
const diagnosis = ({ reason, nextStep }) =>
  [reason, nextStep && `Next step: ${nextStep}`].flatMap((text) => (text ? [element("div", "faint", text)] : []));

/** What people have asked for, and why the last run did not succeed. @param {Job} job */
function jobNotes({ triggeredBy, repeat, runs, reason }) {
  const error = runs[0]?.error ?? "";
  return [triggeredBy && `triggered by ${triggeredBy}, not started yet`, reason.includes(error) ? "" : error,
    repeat && `runs again at ${CLOCK.format(new Date(repeat))}`].flatMap((note) => (note ? [remark(note)] : []));
}

/** @param {Run} run */
function runTime({ durationMillis }) {
  if (durationMillis === null) return "–";
  return durationMillis < 1000 ? `${durationMillis} ms` : duration(durationMillis);
}

/** @param {string} time */
function distance(time) {
  const millis = Date.parse(time) - Date.now();
  return millis < 0 ? `due for ${duration(-millis)}` : `in ${duration(millis)}`;
}

/** @param {Job} job */
function jobRow(job) {
  const runs = job.runs.slice(0, RUNS_SHOWN);
  return element("tr", "",
    element("td", "", element("div", "", name(job.name), ...(job.state === "ok" ? [] : [" ", badge(job.state)])),
      element("div", "faint", job.schedule, ["", "UTC"].includes(job.zone) ? "" : ` (${job.zone})`),
      ...diagnosis(job), ...jobNotes(job)),
    element("td", "",
      ...(job.next && !job.pausedBy ? [moment(job.next), element("div", "faint", distance(job.next))] : [])),
    element("td", "faint", ...(runs.length ? runs.map((run) => moment(run.planned)) : ["none yet"])),
    element("td", "", ...runs.map(outcome)),
    element("td", "", ...runs.map((run) =>
      Object.assign(element("div", "", run.identity || "–"), { title: printable(run.identity) }))),
    element("td", "", ...runs.map((run) => element("div", "", runTime(run)))));
}

/** @param {StuckWork} work */
const holderOf = ({ claimant: { identity, sessionId, labels } }) =>
  within(labels[NAMESPACE_LABEL], labels["pod"] || identity || `session ${sessionId}`);

/** @param {StuckWork} work */
const stuckRow = (work) => element("tr", "",
  element("td", "", name(`${work.namespace}/${work.name}`), " ",
    badge(work.shard === null ? work.kind : `shard ${work.shard}`)),
  element("td", "", holderOf(work)),
  element("td", "", moment(work.since)),
  element("td", "", element("code", "", work.forceCommand)));

/** Ascending numbers, as in "0–3, 7". @param {number[]} numbers */
const ranges = (numbers) => numbers.map((shard, index) => {
  if (numbers[index - 1] !== shard - 1) return `${index ? ", " : ""}${shard}`;
  return numbers[index + 1] === shard + 1 ? "" : `–${shard}`;
}).join("");

/** @template T @param {T[]} items @param {(item: T) => Node[]} lines */
function firstLines(items, lines) {
  const shown = filter.value.trim() ? items : items.slice(0, LINES_SHOWN);
  const others = items.length - shown.length;
  return [...shown.flatMap(lines), ...(others ? [remark(`and ${number(others)} more; filter to see all`)] : [])];
}

/** @param {Replica} replica */
const replicaNotes = ({ shardCount, shardCountInForce, stuckShards, obstacle, error, hasTwin }) => [
  shardCountInForce ? "" : `is set to ${shardCount} shards, but the group uses a different number`,
  stuckShards.length ? `was asked to stop, but still runs: ${ranges(stuckShards)}` : "", obstacle, error,
  hasTwin ? "another replica has the same identity and value" : "",
].filter(Boolean);

/** @param {Replica} replica */
function replicaLines(replica) {
  const { id, identity, state, shards } = replica;
  const line = element("div", "remark", identity || id, " ",
    ...(state === "settled" ? [] : [element("span", "chip", state)]),
    ...(shards.length ? [element("span", "chip blue", shards.length), element("span", "faint", ranges(shards))] : []));
  line.title = ranges(shards);
  return [line, ...replicaNotes(replica).map(remark)];
}

/** @param {number} count @param {string} word */
const counted = (count, word) => `${number(count)} ${word}${count === 1 ? "" : "s"}`;

/** Shards keep the state "failing" for a minute after they work again. @param {Group["exceptions"][0]} set */
const stateOf = ({ state, shards, recoveredShards }) =>
  (recoveredShards.length === shards.length ? "recovered" : state);

/** @param {Group} group */
function groupRow({ name: stored, shards, replicas, exceptions, moves }) {
  const running = exceptions.reduce((rest, set) => rest - set.shards.length, shards);
  const noted = (/** @type {Replica} */ replica) => Math.sign(replicaNotes(replica).length);
  return element("tr", "",
    element("td", "", element("div", "", name(stored)),
      element("div", "faint", `${counted(replicas.length, "replica")}, ${counted(shards, "shard")}`)),
    element("td", "", ...(running ? [element("div", "", element("span", "chip green", `${running} running`))] : []),
      ...exceptions.flatMap((set) => [
        Object.assign(element("div", "remark", badge(stateOf(set)), ranges(set.shards)), { title: ranges(set.shards) }),
        ...diagnosis(set)]),
      ...firstLines(moves, (move) =>
        [remark(`${ranges(move.shards)}: ${move.from === null ? "" : `from ${move.from} `}to ${move.to}`)])),
    element("td", "", ...firstLines(replicas.toSorted((one, other) => noted(other) - noted(one)), replicaLines)));
}

const isWell = (/** @type {Group} */ group) => group.exceptions.every((set) => stateOf(set) in COLOURS);

/** @param {Session} session @param {Map<number, number>} holds @param {Map<number, number>} waits */
function sessionRow({ sessionId, identity, ttlMillis, labels }, holds, waits) {
  const { [NAMESPACE_LABEL]: namespace, ...own } = labels;
  return element("tr", "",
    element("td", "name", within(namespace, identity)),
    element("td", "faint", sessionId),
    element("td", "faint", duration(ttlMillis)),
    ...[holds, waits].map((counts) => element("td", "", counts.get(sessionId) ?? "–")),
    element("td", "", ...Object.entries(own).map(([key, value]) => element("span", "chip", `${key}=${value}`))));
}

const isLoss = (/** @type {Handover} */ { cause }) => cause === "session-expired" || cause === "broken";

/** @param {Handover} handover */
function handoverItem(handover) {
  const { previous, next, cause } = handover;
  const steps = [];
  if (previous) steps.push(`${podName(previous)} ${CAUSES[cause] ?? "lost it"}`);
  if (next) steps.push(`${podName(next)} ${handover.kind === "lock" ? "acquired it" : "was elected"}`);
  const colour = isLoss(handover) ? "red" : handover.kind === "election" ? "blue" : next ? "green" : "faint";
  const item = element("li", "", element("span", `dot ${colour}`), name(handover.name),
    element("span", "when faint", `${age(handover)} ago`), element("span", "what faint", steps.join("; ")));
  item.title = `${handover.kind}, token ${handover.fencingToken}`;
  return item;
}

/** @param {Client | null} client */
const wordsOf = (client) => (client ? `${podName(client)}\n${client.identity}\nsession ${client.sessionId}.` : "");

/**
 * Shows the items of a section that match the filter.
 * @template T
 * @param {string} id
 * @param {T[]} items
 * @param {{ words: (item: T) => string[], row: (item: T) => Node, empty: string, more?: boolean }} how
 */
function section(id, items, { words, row, empty, more }) {
  const wanted = filter.value.trim().toLowerCase().replace(/^session \d+$/, "$&.");
  const matching = items.filter((item) => !wanted || words(item).join("\n").toLowerCase().includes(wanted));
  update(find(`#${id} .rows`), (unfolded.has(id) ? matching : matching.slice(0, ROWS_FOLDED)).map(row));
  const total = number(items.length) + (more ? "+" : "");
  write(`#${id} .count`, wanted ? `${number(matching.length)} of ${total}` : total);
  let note = matching.length ? "" : items.length ? "Nothing matches the filter." : empty;
  if (more) note = `Only the first ${number(items.length)} are loaded.`;
  if (more && id !== "sessions") note += " Start the page with a PREFIX to see the others.";
  write(`#${id} .note`, note);
  write(`#${id} button`, unfolded.has(id) ? "Show fewer" : `Show all ${number(matching.length)}`);
  find(`#${id} button`).hidden = matching.length <= ROWS_FOLDED;
  find(`#${id} footer`).hidden = matching.length <= ROWS_FOLDED && !note;
}

/** @param {string} id @param {Entry[]} entries @param {boolean} more @param {string} empty @param {number} revision */
function entrySection(id, entries, more, empty, revision) {
  find(`#${id} table`).classList.toggle("long-tokens", revision >= 1e6);
  section(id, entries.toSorted((one, other) => Math.sign(other.queueLength) - Math.sign(one.queueLength)), {
    words: (entry) => [entry.name, ...[...entry.holders, ...entry.queue].map(wordsOf)], row: entryRow, empty, more });
}

/** @param {Client[]} clients */
function countBySession(clients) {
  /** @type {Map<number, number>} */
  const counts = new Map();
  clients.forEach(({ sessionId }) => counts.set(sessionId, (counts.get(sessionId) ?? 0) + 1));
  return counts;
}

function showState() {
  let [state, colour, text] = ["Live", "green", ""];
  if (problem) {
    [state, colour] = ["Unreachable", "red"];
    text = `No current data: ${problem}.${overview ? ` The page shows the state of ${updatedAt}.` : ""}`;
  } else if (!overview?.confirmed) {
    [state, colour] = ["No quorum", "amber"];
    text = "The answering member cannot reach a quorum. The page shows what it knew last, which may be outdated.";
  }
  write("#state", state);
  write("#problem", text);
  find("#state").className = `state ${colour}`;
  find("#problem").className = colour;
  find("#problem").hidden = !text;
  find("main").classList.toggle("outdated", Boolean(problem));
}

function show() {
  showState();
  if (!overview) return;
  const { clusterName, revision, members, locks, elections } = overview;
  document.title = `${clusterName} – Synod`;
  find("main").hidden = false;
  write("#cluster", clusterName);
  write("#revision", `revision ${revision}`);
  const answering = members.find((member) => member.answering);
  update(find("#members"), members.map((member) => memberCard(member, answering)));
  find("#stuck").hidden = !overview.stuckWork.length;
  section("stuck", overview.stuckWork, {
    words: (work) => [`${work.namespace}/${work.name}`, holderOf(work), `session ${work.claimant.sessionId}.`],
    row: stuckRow,
    empty: "",
    more: overview.moreStuckWork,
  });
  section("jobs", overview.jobs.toSorted((one, other) => Number(one.state === "ok") - Number(other.state === "ok")), {
    words: (job) => [job.name, job.state, ...job.runs.map((run) => run.identity)],
    row: jobRow,
    empty: "There is no job.",
    more: overview.moreJobs,
  });
  section("groups", overview.groups.toSorted((one, other) => Number(isWell(one)) - Number(isWell(other))), {
    words: (group) =>
      [group.name, ...group.exceptions.map((set) => set.state), ...group.replicas.map((replica) => replica.identity)],
    row: groupRow,
    empty: "There is no group.",
    more: overview.moreGroups,
  });
  entrySection("locks", locks, overview.moreLocks, "No lock is held.", revision);
  entrySection("elections", elections, overview.moreElections, "No election has a candidate.", revision);
  const holds = countBySession([...locks, ...elections].flatMap((entry) => entry.holders));
  const waits = countBySession([...locks, ...elections].flatMap((entry) => entry.queue));
  section("sessions", overview.sessions, {
    words: ({ sessionId, identity, labels }) =>
      [within(labels[NAMESPACE_LABEL], identity), `session ${sessionId}.`,
        ...Object.entries(labels).map((label) => label.join("="))],
    row: (session) => sessionRow(session, holds, waits),
    empty: overview.sessionsDenied ? "This client needs the right to administer to see them." : "No session is open.",
    more: overview.moreSessions,
  });
  // All replicas of a job take its lock at each planned time, which would hide the other handovers.
  const jobs = new Set(overview.jobs.map((job) => job.name));
  section("handovers", overview.handovers.filter((it) => it.kind !== "lock" || !jobs.has(it.name) || isLoss(it)), {
    words: (handover) => [handover.name, handover.cause, wordsOf(handover.previous), wordsOf(handover.next)],
    row: handoverItem,
    empty: "The member that provides this page has seen no handover.",
  });
}

async function refresh() {
  try {
    const response = await fetch("overview.json", { signal: AbortSignal.timeout(PATIENCE_MS) });
    /** @type {{ overview?: Overview, problem?: string }} */
    const answer = await response.json();
    problem = answer.problem ?? "";
    if (answer.overview) [overview, updatedAt] = [answer.overview, new Date().toLocaleTimeString()];
  } catch (error) {
    const late = error instanceof DOMException && error.name === "TimeoutError";
    problem = late ? "the cluster does not answer in time" : "the command that serves this page has ended";
  }
  show();
}

filter.addEventListener("input", show);
for (const { id } of document.querySelectorAll("section")) {
  find(`#${id} button`).addEventListener("click", () => {
    if (!unfolded.delete(id)) unfolded.add(id);
    show();
  });
}
for (;;) {
  if (!document.hidden) await refresh(); // a page in the background puts no load on the cluster
  await new Promise((resolve) => setTimeout(resolve, REFRESH_MS));
}
