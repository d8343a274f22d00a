// The search in the browser: a button in the header, and a dialog with the results.
import { Search, termsOf } from "./ranking.js";

const ROOT = new URL("..", document.currentScript.src);
const EXCERPT_WORDS = 28;

document.querySelector(".md-header__source").insertAdjacentHTML("beforebegin",
  `<button type="button" class="md-search__button" aria-haspopup="dialog">Search</button>`);
document.body.insertAdjacentHTML("beforeend", `
  <dialog class="site-search" aria-label="Search">
    <form method="dialog">
      <input role="combobox" aria-label="Search" aria-controls="site-results" aria-expanded="false" autocomplete="off"
        autocapitalize="off" spellcheck="false" enterkeyhint="go" maxlength="200" placeholder="A question, or a name">
      <button>Close</button>
    </form>
    <p role="status"></p>
    <div id="site-results" role="listbox" aria-label="Results"></div>
  </dialog>`);
const dialog = document.querySelector(".site-search");
const [input, status, list] = ["input", "p", "div"].map((tag) => dialog.querySelector(tag));
let script, search, selected = 0;

function open() {
  dialog.showModal();
  input.select();
  if (script) return;
  // The index is a script, because a page that is opened as a file cannot fetch anything.
  script = document.head.appendChild(element("script", { src: new URL("search.js", ROOT) }));
  status.textContent = "Loading the index…";
  script.onload = () => {
    search = new Search(JSON.parse(window.synodIndex));
    show();
  };
  script.onerror = () => {
    status.textContent = "The index could not be loaded. Close the search, and open it again.";
    script = undefined;
  };
}

function element(tag, properties, ...children) {
  const created = Object.assign(document.createElement(tag), properties);
  created.append(...children);
  return created;
}

function show() {
  if (!search) return;
  const { entries, terms } = search.find(input.value);
  list.replaceChildren(...entries.map(({ page, anchor, heading, text }, index) => element("a",
    { href: new URL(page.url + (anchor && `#${anchor}`), ROOT), id: `site-result-${index}`, role: "option" },
    element("small", {}, page.url.startsWith("internals/") ? `Internals: ${page.title}` : page.title),
    element("strong", {}, heading),
    element("span", {}, ...excerpt(text, terms)))));
  status.textContent = entries.length === 0 && input.value.trim() ? "Nothing was found. Try other words." : "";
  input.ariaExpanded = entries.length > 0;
  select(0);
}

/** Returns the part of the text that has the most terms, and marks them. */
function excerpt(text, terms) {
  const words = text.split(" ");
  const hits = words.map((word) => termsOf(word).find((term) => terms.includes(term)));
  const found = (first) => new Set([undefined, ...hits.slice(first, first + EXCERPT_WORDS)]).size;
  let start = 0;
  hits.forEach((hit, index) => {
    const first = Math.max(0, index - 3);
    if (hit && found(first) > found(start)) start = first;
  });
  const end = start + EXCERPT_WORDS;
  const shown = words.slice(start, end)
    .flatMap((word, index) => [hits[start + index] ? element("mark", {}, word) : word, " "]);
  return [start > 0 ? "… " : "", ...shown, end < words.length ? "…" : ""];
}

function select(index) {
  const options = [...list.children];
  selected = Math.max(0, Math.min(index, options.length - 1));
  options.forEach((option, each) => option.ariaSelected = each === selected);
  input.setAttribute("aria-activedescendant", options[selected]?.id ?? "");
  options[selected]?.scrollIntoView({ block: "nearest" });
}

document.querySelector(".md-search__button").addEventListener("click", open);
document.addEventListener("keydown", (event) => {
  if (dialog.open || !(event.ctrlKey || event.metaKey ? event.key === "k" : event.key === "/")) return;
  event.preventDefault();
  open();
});
input.addEventListener("input", show);
input.addEventListener("keydown", (event) => {
  if (event.isComposing || !["ArrowDown", "ArrowUp", "Enter"].includes(event.key)) return;
  event.preventDefault();
  if (event.key === "Enter") list.children[selected]?.click();
  else select(selected + (event.key === "ArrowDown" ? 1 : -1));
});
// A click on the backdrop has the dialog as its target. A result on the same page would leave the dialog open.
dialog.addEventListener("click", ({ target }) => (target === dialog || target.closest("a")) && dialog.close());
