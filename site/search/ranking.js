// Indexes the entries of the site, and ranks them for a query. The build runs createIndex, and the browser runs Search.
import MiniSearch from "minisearch";
import { stemmer } from "stemmer";

const STOP_WORDS = new Set(`a about after all an and any are as at be been by can cannot could did do does doesn don for
from has have how i if in into is isn it its me my no not of on one only or our out really s should so some still t than
that the their them there these this to up us using was we what when where which while who why will with would you
your`.split(/\s+/));

/** Words that readers use, and the words of the manual for them. */
const SYNONYMS = new Map(Object.entries({
  golang: "go", javascript: "node", js: "node", nodejs: "node", typescript: "node", k8s: "kubernetes",
  cert: "certificate", config: "configuration", instance: "replica", mutex: "lock", pvc: "volume", task: "job",
  tenant: "team", timezone: "time zone", oom: "memory", forever: "stuck",
}).map(([word, meaning]) => [stemmer(word), meaning]));

const WORD = /[a-z\d]+(?:[._-][a-z\d]+)*/gi;
const PART = /[A-Z]{2,}s(?![a-z])|[A-Z]+(?![a-z])\d*|[A-Z]?[a-z\d]+/g;
const RESULTS_MAX = 20;
const NAMES_MAX = 8;
/** A query in plain words is more often a question than a name, so this many pages come before the names. */
const PAGES_BEFORE_NAMES = 3;

const wordsOf = (text) => text.match(WORD) ?? [];
/** Splits lockAll, lock_all and LOCK_ALL into the same parts. */
const partsOf = (name) => (name.match(PART) ?? []).map((part) => part.toLowerCase());
const stemsOf = (parts) => parts.filter((part) => !STOP_WORDS.has(part)).map((part) => stemmer(part));

/** Returns the terms under which a word is found: its parts, and each of its ends, as NO_LEADER for ERROR_NO_LEADER. */
export function termsOf(word) {
  const parts = partsOf(word);
  return [...stemsOf(parts), ...parts.slice(0, -1).map((_, first) => stemmer(parts.slice(first).join("")))];
}

function options(boost) {
  const asGiven = { tokenize: (terms) => terms.split(" "), processTerm: (term) => term };
  return { fields: Object.keys(boost), tokenize: wordsOf, processTerm: termsOf, searchOptions: { boost, ...asGiven } };
}
const PAGES = options({ title: 2, topics: 2, headings: 1, text: 2 });
const ENTRIES = options({ title: 1, heading: 2, text: 2 });

/**
 * A page has a url, a title, topics, a weight and entries. An entry is a section, a row of a table, or a declaration.
 * It has an anchor, a heading, a text, and the names that it defines.
 */
export function createIndex(pages) {
  const byPage = new MiniSearch(PAGES), byEntry = new MiniSearch(ENTRIES);
  byPage.addAll(pages.map(({ title, topics, entries }, id) => ({
    id, title, topics,
    headings: entries.filter((entry) => !entry.isRow).map((entry) => entry.heading).join(" "),
    text: entries.map((entry) => `${entry.heading} ${entry.text}`).join(" "),
  })));
  byEntry.addAll(entriesOf(pages).map(({ page, heading, text }, id) => ({ id, title: page.title, heading, text })));
  return { pages, byPage, byEntry };
}

const entriesOf = (pages) => pages.flatMap((page) => page.entries.map((entry) => ({ ...entry, page })));

export class Search {
  #pages; #entries; #names; #byPage; #byEntry;

  /** Takes the result of createIndex, after its way through JSON. */
  constructor({ pages, byPage, byEntry }) {
    this.#pages = pages;
    this.#entries = entriesOf(pages);
    this.#names = this.#entries.flatMap((entry) =>
      entry.names.map((name) => ({ name, entry, key: ` ${partsOf(name).join(" ")}` })));
    this.#byPage = MiniSearch.loadJS(byPage, PAGES);
    this.#byEntry = MiniSearch.loadJS(byEntry, ENTRIES);
  }

  /** Returns the best entries, and the terms that were searched. No entry needs to have all words of the query. */
  find(query) {
    const terms = [...new Set(wordsOf(query).flatMap((word) => this.#termsFor(word)))];
    const ranked = this.#bestOfEachPage(terms.join(" "));
    const typed = query.trim().replace(/\(\)$/, "");
    const named = this.#named(typed);
    const isName = /^\S*[A-Z._-]\S*$/.test(typed) && named[0]?.name.endsWith(typed);
    ranked.splice(isName ? 0 : PAGES_BEFORE_NAMES, 0, ...named.map(({ entry }) => entry));
    return { entries: [...new Set(ranked)].slice(0, RESULTS_MAX), terms };
  }

  #termsFor(word) {
    const parts = partsOf(word), whole = stemmer(parts.join(""));
    if (STOP_WORDS.has(parts.join(""))) return [];
    const synonyms = stemsOf(partsOf(SYNONYMS.get(whole) ?? ""));
    if (synonyms.length > 0 || this.#byPage.search(whole).length > 0) return [whole, ...synonyms];
    if (parts.length > 1) return stemsOf(parts);
    // The manual does not have this word, so it may be unfinished or misspelt.
    const [similar] = this.#byPage.search(whole, { prefix: true, fuzzy: whole.length > 5 && 1 });
    return similar?.terms.slice(0, 1) ?? [];
  }

  /** The words of a question are often spread over a page, so the page counts as much as its best entry. */
  #bestOfEachPage(terms) {
    const pages = this.#byPage.search(terms), entries = this.#byEntry.search(terms);
    const best = Map.groupBy(entries, ({ id }) => this.#entries[id].page);
    return pages.map(({ id, score }) => {
      const page = this.#pages[id], [hit] = best.get(page) ?? [];
      const entry = hit ? this.#entries[hit.id] : this.#entries.find((each) => each.page === page);
      return { entry, score: page.weight * (score / pages[0].score + (hit ? hit.score / entries[0].score : 0)) };
    }).sort((a, b) => b.score - a.score).map(({ entry }) => entry);
  }

  /** Returns the names that end with the query: first those with its spelling, and then the shortest. */
  #named(typed) {
    const key = ` ${partsOf(typed).join(" ")}`;
    return this.#names.filter((each) => key !== " " && each.key.endsWith(key))
      .sort((a, b) => b.name.endsWith(typed) - a.name.endsWith(typed) || a.key.length - b.key.length ||
        b.entry.page.weight - a.entry.page.weight || Boolean(a.entry.isRow) - Boolean(b.entry.isRow))
      .slice(0, NAMES_MAX);
  }
}
