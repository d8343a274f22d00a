// The live page. Clients choose the names that it shows, so all of them become text nodes, and never markup.
// PageData, OverviewViews, JobViews, GroupViews, ShardCauses and StuckViews write these types.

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
 *   catchUpMillis: number, attempts: number, retries: number, timeLimitMillis: number | null, paused: string | null,
 *   triggeredBy: string | null, triggeredFor: string | null, repeat: string | null, problem: string, reason: string,
 *   nextStep: string }} Job
 * @typedef {{ id: string, identity: string, state: string, shards: number[], shardCount: number,
 *   shardCountInForce: boolean, stuckShards: number[], obstacle: string, error: string, hasTwin: boolean,
 *   maxShards: number, nextTrial: string | null, probeShards: number[] | null, joinRevision: number }} Replica
 * @typedef {{ state: string, shards: number[], owner: string, reason: string, nextStep: string }} Cause
 * @typedef {{ name: string, shards: number, replicas: Replica[], causes: Cause[],
 *   moves: { from: string | null, to: string, shards: number[] }[] }} Group
 * @typedef {{ kind: string, namespace: string, name: string, shard: number | null, since: string, forceCommand: string,
 *   claimant: { identity: string, sessionId: number, labels: Record<string, string> } }} StuckWork
 * @typedef {{ clusterName: string, revision: number, confirmed: boolean, members: Member[], locks: Entry[],
 *   moreLocks: boolean, elections: Entry[], moreElections: boolean, sessions: Session[], moreSessions: boolean,
 *   sessionsDenied: boolean, handovers: Handover[], jobs: Job[], moreJobs: boolean, groups: Group[],
 *   moreGroups: boolean, stuckWork: StuckWork[], moreStuckWork: boolean, boundKeys: string[], moreBoundKeys: boolean,
 *   scope: string[] | null, scopeSize: number, time: number, confirmedTime: number | null }} Overview
 * @typedef {{ kind: string, value: string }} View the kind is "filter", "name" or "session", or empty for all lists
 */

const REFRESH_MS = 1000;
const PATIENCE_MS = 10_000;
/** Without a new answer, the data is no longer called live after this time. */
const LIVE_MS = 4000;
const ROWS_FOLDED = 12;
const WAITERS_NAMED = 3;
const RUNS_SHOWN = 3;
/** Of the replicas, the causes and the moves of a group, in a list without a filter. */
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
  skipped: "amber", moving: "blue", starting: "blue", resharding: "amber", "no-capacity": "amber", recovered: "amber",
  waiting: "blue" };

/** @type {Overview} */
let overview;
/** The view to which the overview belongs. The address is ahead of it until the next answer. @type {View} */
let view = { kind: "", value: "" };
let problem = "";
let isRecent = false;
/** @type {number | undefined} */
let expiry;
/** Ends the wait for the next refresh. @type {(value?: unknown) => void} */
let wake = () => {};

const isLive = () => isRecent && !problem && overview.confirmed;
/** Whether the view is about one item, and shows all of it. */
const isWhole = () => view.kind === "name" || view.kind === "session";
/** The view is in the fragment, so that each link keeps the secret in the path. */
const address = () => new URLSearchParams(location.hash.slice(1));

/** @returns {View} */
function wantedView() {
  const kind = ["name", "session", "filter"].find((key) => address().get(key)?.trim()) ?? "";
  return { kind, value: address().get(kind)?.trim() ?? "" };
}

const queryOf = (/** @type {View} */ { kind, value }) => kind && `${kind}=${encodeURIComponent(value)}`;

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

/** The two greatest units, as in "2 h 59 min". @param {number} millis */
function duration(millis) {
  const seconds = Math.floor(millis / 1000);
  if (seconds < 120) return `${seconds} s`;
  const minutes = Math.floor(seconds / 60);
  const hours = Math.floor(minutes / 60);
  if (!hours) return `${minutes} min`;
  return hours < 48 ? `${hours} h ${minutes % 60} min` : `${Math.floor(hours / 24)} d ${hours % 24} h`;
}

/** @type {Map<string | undefined, Intl.DateTimeFormat>} */
const clocks = new Map();

/**
 * The one format of all times.
 * @param {number | string} time @param {string} [timeZone] by default that of the browser @returns {string}
 */
function clock(time, timeZone) {
  try {
    const format = clocks.get(timeZone) ?? new Intl.DateTimeFormat("en-GB", { day: "numeric", month: "short",
      year: "numeric", hour: "2-digit", minute: "2-digit", second: "2-digit", timeZoneName: "short", timeZone });
    clocks.set(timeZone, format);
    return format.format(new Date(time));
  } catch {
    return timeZone ? clock(time) : String(time); // Java knows more names of zones than browsers do
  }
}

/** Rewrites the times in a sentence of synodctl. @param {string} text */
const withClock = (text) => text.replace(/(\d{4}-\d\d-\d\dT[\d:]{8}Z)( \(in [^)]*\))?/g, (_, time) => clock(time));

/** The time of an event. Its age is true only for live data. @param {Aged} aged */
function when({ ageMillis, ageIsMinimum }) {
  const age = isLive() ? ` (${ageIsMinimum ? "≥ " : ""}${duration(ageMillis)} ago)` : "";
  return clock(overview.time - ageMillis) + (ageIsMinimum ? " or earlier" : "") + age;
}

const number = (/** @type {number} */ count) => count.toLocaleString("en");

/** @param {number} count @param {string} word */
const counted = (count, word) => `${number(count)} ${word}${count === 1 ? "" : "s"}`;

/** A line for each text that is not empty. @param {(string | false | null)[]} texts */
const remarks = (...texts) => texts.flatMap((text) => (text ? [element("div", "faint", text)] : []));

/** @param {string} target the fragment of a view @param {string} classes @param {(Node | string)[]} content */
const link = (target, classes, ...content) => Object.assign(element("a", classes, ...content), { href: `#${target}` });

/** @param {string} stored a name with its namespace */
function name(stored) {
  const end = stored.indexOf("/") + 1;
  return link(`name=${stored}`, "name", element("span", "faint", stored.slice(0, end)), stored.slice(end));
}

/** A line that leads to the items which a list leaves out. @param {string} stored @param {string} text */
const rest = (stored, text) => element("div", "", link(`name=${stored}`, "more", text));

/** @param {string | undefined} namespace of Kubernetes @param {string} text */
const within = (namespace, text) => (namespace ? `${namespace}/${text}` : text);
const pod = (/** @type {Client} */ client) =>
  link(`session=${client.sessionId}`, "", within(client.kubernetesNamespace, client.pod));

/** @param {Client} client */
const clientDetails = ({ identity, pod, sessionId, ownerId }) =>
  `${identity && identity !== pod ? `identity ${identity}, ` : ""}session ${sessionId}, owner ${ownerId}`;

/** The name of the pod, if the address has one. @param {Member} member */
const memberName = (member) => /^([a-z][^.:]*)\./i.exec(member.address)?.[1] ?? member.address;

/** @param {Member} member @param {Member | undefined} answering */
function memberCard(member, answering) {
  const from = answering ? memberName(answering) : "the answering member";
  const role = member.leader ? "Leader" : member.voter ? "Voter" : "Observer";
  let status = member.connected ? `Connected to ${from}` : `No connection from ${from}`;
  if (member.answering) status = "Provides the data of this page";
  return element("li", member.leader ? "leader" : "",
    element("span", "name", memberName(member)),
    member.connected
      ? element("span", member.leader ? "chip blue" : "chip", role)
      : element("span", "chip red", `${role}, unreachable`),
    element("span", "faint", status),
    ...(member.slowness ? [element("span", "slowness amber", `${member.slowness}.`)] : []));
}

/** @param {Entry} entry */
function entryRow({ name: stored, mode, holders, holderCount, queue, queueLength }) {
  const whole = view.kind === "name";
  const isOwn = (/** @type {Client} */ client) => view.kind === "session" && client.sessionId === Number(view.value);
  const chips = [mode, holders.some(isOwn) && "this session holds it", queue.some(isOwn) && "this session waits"];
  const named = whole ? queue : queue.slice(0, WAITERS_NAMED);
  const others = (/** @type {number} */ count) => {
    if (!count) return [];
    const text = `and ${number(count)} more`;
    return whole ? remarks(`${text}; synodctl shows all`) : [rest(stored, text)];
  };
  return element("tr", "",
    element("td", "", name(stored),
      ...chips.flatMap((text) => (text ? [" ", element("span", "chip blue", text)] : []))),
    element("td", "", ...holders.map((holder) => element("div", "item", pod(holder),
      ...remarks(`since ${when(holder)}`, `token ${holder.fencingToken}`, whole && clientDetails(holder)))),
    ...others(holderCount - holders.length)),
    element("td", "", ...(named.length
      ? [element("ol", "queue", ...named.map((client) =>
        element("li", "", pod(client), ...remarks(whole && clientDetails(client)))))]
      : []), ...others(queueLength - named.length)));
}

const badge = (/** @type {string} */ word) => element("span", `chip ${COLOURS[word] ?? "red"}`, word);

/** @param {number} millis */
const span = (millis) => (millis < 1000 ? `${millis} ms` : duration(millis));

/** @param {Run} run @param {string} zone */
function runItem(run, zone) {
  const { planned, lastMissed, identity, started, durationMillis, attempt, triggeredBy, error } = run;
  const until = lastMissed && lastMissed !== planned ? ` to ${clock(lastMissed, zone)}` : "";
  const facts = [clock(planned, zone) + until, identity, durationMillis !== null && span(durationMillis),
    attempt > 1 && `attempt ${attempt}`, triggeredBy && `triggered by ${triggeredBy}`];
  return element("li", "run", badge(run.outcome), element("div", "",
    element("div", "facts", ...facts.flatMap((fact) => (fact ? [element("span", "", fact), " "] : []))),
    ...(error ? [element("div", "error", error)] : []),
    ...remarks(view.kind === "name" && started && `started ${clock(started, zone)}, token ${run.fencingToken}`)));
}

/** Why a job or a shard does not run, and what to do. @param {{ reason: string, nextStep: string }} problem */
const diagnosis = ({ reason, nextStep }) => remarks(withClock(reason), nextStep && `Next step: ${nextStep}`);

/** What will happen. A member reports a repetition that is due with its current time. @param {Job} job */
function jobPlans({ next, paused, triggeredBy, triggeredFor, repeat, zone }) {
  const lines = remarks(paused && `paused since ${clock(paused, zone)}`, triggeredBy &&
    `triggered by ${triggeredBy}${triggeredFor ? ` for ${clock(triggeredFor, zone)}` : ""}, not started yet`);
  if (!next || paused) return lines;
  const millis = Date.parse(next) - overview.time;
  return [element("div", "", clock(next, zone)),
    ...remarks(isLive() && (millis < 0 ? `due for ${duration(-millis)}` : `in ${duration(millis)}`)), ...lines,
    ...remarks(repeat && (Date.parse(repeat) > overview.time + 1000
      ? `the last run may be repeated from ${clock(repeat, zone)}`
      : "the last run waits for a replica to repeat it"))];
}

/** @param {Job} job */
const jobSettings = ({ catchUpMillis, attempts, retries, timeLimitMillis }) => `catch-up ${span(catchUpMillis)}, ` +
  `attempts ${attempts}, retries ${retries}, time limit ${timeLimitMillis === null ? "none" : span(timeLimitMillis)}`;

/** Its times are in the zone of its schedule, so that they can be compared with it. @param {Job} stored */
function jobRow(stored) {
  const job = { ...stored, zone: stored.zone || "UTC" };
  const runs = view.kind === "name" ? job.runs : job.runs.slice(0, RUNS_SHOWN);
  const earlier = job.runs.slice(runs.length);
  const errors = earlier.filter((run) => run.error).length;
  return element("tr", "",
    element("td", "", element("div", "", name(job.name), ...(job.state === "ok" ? [] : [" ", badge(job.state)])),
      ...remarks(job.next && `${job.schedule} (${job.zone})`, view.kind === "name" && job.next && jobSettings(job)),
      ...diagnosis(job), ...remarks(!job.reason.includes(job.problem) && withClock(job.problem))),
    element("td", "", ...jobPlans(job)),
    element("td", "", element("ol", "", ...runs.map((run) => runItem(run, job.zone))),
      ...remarks(!runs.length && "none is stored"),
      ...(earlier.length
        ? [rest(job.name, counted(earlier.length, "earlier run") + (errors ? `, ${errors} with an error` : ""))]
        : [])));
}

/** @param {StuckWork} work */
const holderOf = ({ claimant: { identity, sessionId, labels } }) =>
  within(labels[NAMESPACE_LABEL], labels["pod"] || identity || `session ${sessionId}`);

/** @param {StuckWork} work */
const stuckRow = (work) => element("tr", "",
  element("td", "", name(`${work.namespace}/${work.name}`), " ",
    badge(work.shard === null ? work.kind : `shard ${work.shard}`)),
  element("td", "", link(`session=${work.claimant.sessionId}`, "", holderOf(work))),
  element("td", "", clock(work.since)),
  element("td", "", element("code", "", work.forceCommand)));

/** Ascending numbers, as in "0–3, 7". @param {number[]} numbers */
const ranges = (numbers) => numbers.map((shard, index) => {
  if (numbers[index - 1] !== shard - 1) return `${index ? ", " : ""}${shard}`;
  return numbers[index + 1] === shard + 1 ? "" : `–${shard}`;
}).join("");

/** A number alone could be read as a count. @param {number[]} numbers */
const shardList = (numbers) =>
  (numbers.length === 1 ? `shard ${numbers[0]}` : `${counted(numbers.length, "shard")} (${ranges(numbers)})`);

/** @template T @param {Group} group @param {T[]} items @param {(item: T) => Node} line */
function firstLines(group, items, line) {
  const shown = view.kind ? items : items.slice(0, LINES_SHOWN);
  const others = items.length - shown.length;
  return [...shown.map(line), ...(others ? [rest(group.name, `and ${number(others)} more`)] : [])];
}

/** @param {Replica} replica */
const replicaNotes = ({ shardCount, shardCountInForce, stuckShards, obstacle, hasTwin }) => remarks(
  !shardCountInForce && `is set to ${shardCount} shards, but the group uses a different number`,
  stuckShards.length > 0 && `was asked to stop, but still runs ${shardList(stuckShards)}`, obstacle,
  hasTwin && "another replica has the same identity and value");

/** @param {Replica} replica */
const replicaDetails = ({ id, joinRevision, maxShards, nextTrial, probeShards, error }) => remarks(
  `id ${id}, joined at revision ${joinRevision}${maxShards ? `, at most ${counted(maxShards, "shard")}` : ""}`,
  error && `last error here: ${error}`, nextTrial && `next trial at ${clock(nextTrial)}`,
  probeShards && `/healthz/work needs ${probeShards.length ? shardList(probeShards) : "any shard"} to work here`);

/** @param {Replica} replica */
function replicaItem(replica) {
  const { id, identity, state, shards } = replica;
  return element("div", "item", identity || id, " ", ...(state === "settled" ? [] : [element("span", "chip", state)]),
    element("span", "faint shards", shards.length ? shardList(shards) : "no shard"), ...replicaNotes(replica),
    ...(view.kind === "name" ? replicaDetails(replica) : []));
}

/** @param {Cause} cause */
const causeItem = (cause) => element("div", "item", badge(cause.state),
  `${shardList(cause.shards)} ${cause.owner ? `on ${cause.owner}` : "without an owner"}`, ...diagnosis(cause));

/** @param {Group} group */
function groupRow(group) {
  const { shards, replicas, causes, moves } = group;
  const running = causes.reduce((left, cause) => left - cause.shards.length, shards);
  const noted = (/** @type {Replica} */ replica) => Math.sign(replicaNotes(replica).length);
  return element("tr", "",
    element("td", "", element("div", "", name(group.name)),
      ...remarks(`${counted(replicas.length, "replica")}, ${counted(shards, "shard")}`)),
    element("td", "", ...(running
      ? [element("div", "item", element("span", "chip green", isLive() ? "running" : "last seen running"),
        `${number(running)} of ${counted(shards, "shard")}`)]
      : []), ...firstLines(group, causes, causeItem),
    ...firstLines(group, moves, ({ from, to, shards }) =>
      element("div", "faint", `${shardList(shards)}: ${from === null ? "" : `from ${from} `}to ${to}`))),
    element("td", "", ...firstLines(group, replicas.toSorted((one, other) => noted(other) - noted(one)), replicaItem)));
}

/** @param {Session} session */
function sessionRow({ sessionId, identity, ttlMillis, labels }) {
  const { [NAMESPACE_LABEL]: namespace, ...own } = labels;
  return element("tr", "",
    element("td", "", link(`session=${sessionId}`, "name", within(namespace, identity || `session ${sessionId}`))),
    element("td", "faint", sessionId),
    element("td", "faint", duration(ttlMillis)),
    element("td", "", ...Object.entries(own).map(([key, value]) => element("span", "chip", `${key}=${value}`))));
}

const isLoss = (/** @type {Handover} */ { cause }) => cause === "session-expired" || cause === "broken";

/** @param {Handover} handover */
function handoverItem(handover) {
  const { previous, next, cause, kind } = handover;
  const colour = isLoss(handover) ? "red" : kind === "election" ? "blue" : next ? "green" : "faint";
  return element("li", "", element("span", `dot ${colour}`), name(handover.name),
    element("div", "what", ...(previous ? [pod(previous), ` ${CAUSES[cause] ?? "lost it"}${next ? "; " : ""}`] : []),
      ...(next ? [pod(next), kind === "lock" ? " acquired it" : " was elected"] : [])),
    element("div", "what faint", when(handover), isWhole() ? `, token ${handover.fencingToken}` : ""));
}

/** The names that the page covers, as in "under shop/". */
function scope() {
  const { scope, scopeSize } = overview;
  if (!scope) return "within the prefix and the rights of this page";
  if (!scope.length) return "that this page may read: its rights allow none";
  if (scope[0] === "") return "in any namespace";
  return `under ${scope.join(", ")}${scopeSize > scope.length ? ` and ${number(scopeSize - scope.length)} more` : ""}`;
}

const matching = () => (view.kind === "filter" ? ` matching “${view.value}”` : "");

/** Says exactly as much as the page knows. @param {string} noun @param {string} where */
const none = (noun, where = ` ${scope()}`) =>
  `${isLive() ? "There is" : "The last known state has"} no ${noun}${matching()}${where}.`;

/**
 * Shows a list. Urgent items come first, unless the member has sorted them by how well they match.
 * @template T
 * @param {string} id
 * @param {T[]} items
 * @param {{ row: (item: T) => HTMLElement, empty: string, more?: boolean, urgent?: (item: T) => boolean }} how
 */
function section(id, items, { row, empty, more, urgent = () => false }) {
  const unfolded = address().getAll("all").includes(id);
  const sorted = view.kind === "filter" ? items : items.toSorted((one, other) => +urgent(other) - +urgent(one));
  const rows = (unfolded ? sorted : sorted.slice(0, ROWS_FOLDED)).map(row);
  // On a phone, a row is a card, in which each cell has the title of its column.
  document.querySelectorAll(`#${id} th`).forEach((title, column) =>
    rows.forEach((each) => each.children[column]?.setAttribute("data-title", title.textContent ?? "")));
  update(find(`#${id} .rows`), rows);
  write(`#${id} .count`, number(items.length) + (more ? "+" : ""));
  let note = items.length ? "" : empty;
  if (more) note = `Only ${number(items.length)} are loaded.`;
  if (more && !isWhole()) note += " The filter also searches the others.";
  if (more && !view.kind && id === "locks") note += " Filter for “waiting” to see those with a queue.";
  write(`#${id} .note`, note);
  write(`#${id} button`, unfolded ? "Show fewer" : `Show all ${number(items.length)}`);
  find(`#${id} button`).hidden = items.length <= ROWS_FOLDED;
  find(`#${id} footer`).hidden = items.length <= ROWS_FOLDED && !note;
  find(`#${id}`).hidden = !items.length && !note;
  find(`#${id}`).classList.toggle("empty", !items.length);
}

function showState() {
  const time = overview?.confirmedTime;
  const confirmed = time ? `last confirmed ${clock(time)}` : "not confirmed by a quorum";
  let [state, colour, text] = ["Live", "green", ""];
  if (problem) {
    [state, colour] = ["Not live", "red"];
    text = `No current data: ${problem}.${overview ? ` The page shows an earlier state, ${confirmed}.` : ""}`;
  } else if (!overview) {
    [state, colour] = ["Connecting", ""];
  } else if (!overview.confirmed) {
    [state, colour] = ["No quorum", "amber"];
    text = `The answering member cannot reach a quorum. The page shows its last known state, ${confirmed}. ` +
      "Without a quorum, holders lose their locks and shards after one TTL.";
  } else if (!isRecent) {
    [state, colour] = ["Updating", ""];
  }
  write("#state", state);
  write("#problem", text);
  write("#confirmed", overview ? confirmed : "");
  find("#state").className = `state ${colour}`;
  find("#problem").className = colour;
  find("#problem").hidden = !text;
  find("main").classList.toggle("outdated", !isLive());
}

function showLists() {
  // The view of one item leaves out the lists that have nothing about it.
  const empty = (/** @type {string} */ noun) => (isWhole() ? "" : none(noun));
  const hasQueue = (/** @type {Entry} */ entry) => entry.queueLength > 0;
  section("stuck", overview.stuckWork, { row: stuckRow, empty: "", more: overview.moreStuckWork });
  section("jobs", overview.jobs,
    { row: jobRow, empty: empty("job"), more: overview.moreJobs, urgent: (job) => job.state !== "ok" });
  section("groups", overview.groups, { row: groupRow, empty: empty("group"), more: overview.moreGroups,
    urgent: (group) => group.causes.some((cause) => !(cause.state in COLOURS)) });
  section("locks", overview.locks, { row: entryRow, empty: empty("lock"), more: overview.moreLocks, urgent: hasQueue });
  section("elections", overview.elections,
    { row: entryRow, empty: empty("election"), more: overview.moreElections, urgent: hasQueue });
  section("keys", overview.boundKeys,
    { row: (key) => element("tr", "", element("td", "", key)), empty: "", more: overview.moreBoundKeys });
  const noSession = overview.sessionsDenied
    ? "This client needs the right to administer to see sessions."
    : none(view.kind === "session" ? `session ${view.value}` : "session", "");
  section("sessions", overview.sessions,
    { row: sessionRow, empty: view.kind === "name" ? "" : noSession, more: overview.moreSessions });
  // All replicas of a job take its lock at each planned time, which would hide the other handovers.
  const jobs = new Set(view.kind === "name" ? [] : overview.jobs.map((job) => job.name));
  section("handovers", overview.handovers.filter((it) => it.kind !== "lock" || !jobs.has(it.name) || isLoss(it)), {
    row: handoverItem,
    empty: isWhole()
      ? ""
      : `The answering member remembers no handover${matching()} ${scope()}. Those of jobs are left out.`,
  });
}

function show() {
  showState();
  if (!overview) return;
  const { clusterName, revision, members, locks, elections, jobs, groups } = overview;
  const focused = document.activeElement;
  const list = focused?.closest("section");
  const title = view.kind === "session" ? `Session ${view.value}` : view.value;
  document.title = printable(`${isWhole() ? `${title} – ` : ""}${clusterName} – Synod`);
  find("main").hidden = false;
  find("main").classList.toggle("whole", isWhole());
  write("#cluster", clusterName);
  write("#revision", `revision ${revision}`);
  write("#scope", `Scope: names ${scope()}${matching() && `,${matching()}`}`);
  write("#item h2", title);
  const missing = view.kind === "name"
    ? `${none("lock, election, job or group with this full name")} A full name begins with its namespace.`
    : none("lock, election, job or group of this session");
  write("#item p", [locks, elections, jobs, groups].some((items) => items.length) ? "" : missing);
  find("#item").hidden = !isWhole();
  find("#members").hidden = isWhole();
  const answering = members.find((member) => member.answering);
  update(find("#members"), members.map((member) => memberCard(member, answering)));
  showLists();
  if (focused instanceof HTMLAnchorElement && !focused.isConnected) { // its row has moved
    [...list?.querySelectorAll("a") ?? []].find((each) => each.href === focused.href)?.focus({ preventScroll: true });
  }
}

function expire() {
  isRecent = false;
  show();
}

/** Puts the focus on the title of an item, or back on the link to the item that was left. @param {View} left */
function moveFocus(left) {
  if (isWhole()) {
    find("#item h2").focus();
  } else if (document.activeElement !== filter) {
    [...document.links].find((each) => each.getAttribute("href") === `#${left.kind}=${left.value}`)?.focus();
  }
}

/** @param {View} asked */
async function refresh(asked) {
  const before = view;
  try {
    const response = await fetch(`overview.json?${queryOf(asked)}`, { signal: AbortSignal.timeout(PATIENCE_MS) });
    /** @type {{ overview?: Overview, problem?: string }} */
    const answer = await response.json();
    problem = answer.problem ?? "";
    if (answer.overview) {
      [overview, view, isRecent] = [answer.overview, asked, true];
      clearTimeout(expiry);
      expiry = setTimeout(expire, LIVE_MS);
    }
  } catch (error) {
    const late = error instanceof DOMException && error.name === "TimeoutError";
    problem = late ? "the cluster does not answer in time" : "the command that serves this page has ended";
  }
  show();
  if (queryOf(view) !== queryOf(before)) moveFocus(before);
}

function followAddress() {
  const { kind, value } = wantedView();
  filter.value = kind === "filter" ? value : "";
  wake();
}

filter.addEventListener("input", () => {
  const value = filter.value.trim();
  const target = `#${value && new URLSearchParams({ filter: value })}`;
  if (["name", "session"].includes(wantedView().kind)) history.pushState(null, "", target);
  else history.replaceState(null, "", target);
  wake();
});
for (const { id } of document.querySelectorAll("section")) {
  find(`#${id} button`).addEventListener("click", () => {
    const next = address();
    if (next.has("all", id)) next.delete("all", id);
    else next.append("all", id);
    history.replaceState(null, "", `#${next}`);
    show();
  });
}
addEventListener("hashchange", followAddress);
document.addEventListener("visibilitychange", () => {
  expire();
  wake();
});
followAddress();
for (;;) {
  const asked = wantedView();
  if (!document.hidden) await refresh(asked); // a page in the background puts no load on the cluster
  if (queryOf(asked) !== queryOf(wantedView())) continue;
  await new Promise((resolve) => setTimeout(wake = resolve, REFRESH_MS));
}
