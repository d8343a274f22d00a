// Reads the entries of the search from the HTML of a page: of the manual, or of the reference of a client.

/** How much a page counts, by the start of its address. A reader who asks a question usually needs a guide. */
const WEIGHTS = [
  [/^reference\//, 0.5],
  [/^(internals\/|repository\/(?!charts))|index\.html$/, 0.55],
  [/^use\/native-api|^operate\/(binding-)?crd/, 0.65],
  [/^use\/(cli|concepts|other-languages)\.|^operate\/alerts/, 0.8],
  [/^/, 1],
];

const textOf = (node) => node?.text.replaceAll("¶", "").replace(/\s+/g, " ").trim() ?? "";

/** Returns the names that a row of a table defines: the code in its first cell, if that cell starts with code. */
export function namesOf(row) {
  const cell = row.querySelector("td"), names = cell?.querySelectorAll("code").map(textOf) ?? [];
  return textOf(cell).startsWith(names[0]) ? names : [];
}

/** Returns the page for createIndex, or undefined if it is only a list of other pages. */
export function readPage(url, document) {
  const read = { java: readJavadoc, node: readTypeDoc }[url.match(/^reference\/(\w+)\//)?.[1]] ?? readArticle;
  const page = read(document);
  return page && { url, weight: WEIGHTS.find(([start]) => start.test(url))[1], ...page };
}

function readArticle(document) {
  const entries = [];
  let section, topics = "";
  const visit = (node) => {
    if (node.id === "site-topics") {
      topics = textOf(node).replace("Topics: ", "");
    } else if (/^H[1-6]$/.test(node.tagName)) {
      // In the reference for Python, only the anchor of a method has its class.
      const heading = node.id.match(/^synod_client\.(?:_\w+\.)?(.*)/)?.[1] ?? textOf(node);
      const isName = /^synod\w*\./.test(node.id) || /^(\w+[A-Z]\w*|synodctl .*)$/.test(heading);
      section = { anchor: entries.length > 0 ? node.id : "", heading, text: "", names: isName ? [heading] : [] };
      entries.push(section);
    } else if (node.tagName === "TR" && node.id) {
      const [first, ...others] = node.querySelectorAll("td").map(textOf);
      entries.push({ anchor: node.id, heading: first, text: others.join(" · "), names: namesOf(node), isRow: true });
    } else if (node.tagName === "A" && /^synod\w*\./.test(node.id)) { // a constant or a variable of Go
      const name = node.id.replace(/.*\./, "");
      entries.push({ anchor: node.id, heading: name, text: "", names: [name] });
    } else if (node.tagName) {
      if (!["SCRIPT", "THEAD", "LABEL"].includes(node.tagName)) node.childNodes.forEach(visit);
    } else if (section) {
      section.text += node.text;
    }
  };
  visit(document.querySelector("article"));
  for (const entry of entries) entry.text = textOf(entry);
  return { title: entries[0].heading, topics, entries };
}

/** Returns a page with a type and its members. Of several members with one name, it keeps the first. */
function typePage(language, type, text, members) {
  const entry = (anchor, heading, text) => ({ anchor, heading, text, names: [heading] });
  const firsts = members.filter(({ name }, index) => members.findIndex((each) => each.name === name) === index);
  const entries = firsts.map((each) => entry(each.anchor, `${type}.${each.name}`, each.text));
  return { title: `Synod for ${language}`, topics: "", entries: [entry("", type, text), ...entries] };
}

function readJavadoc(document) {
  const description = document.querySelector(".class-description");
  if (!description) return undefined;
  const members = document.querySelectorAll("section.detail").map((member) =>
    ({ anchor: member.id, name: textOf(member.querySelector("h3")), text: textOf(member.querySelector(".block")) }));
  const type = textOf(document.querySelector("title")).replace(/ .*/, "");
  return typePage("Java", type, textOf(description.querySelector(".block")), members);
}

function readTypeDoc(document) {
  const type = textOf(document.querySelector("h1")).match(/^(?:Class|Function|Interface|Type Alias) (\w+)/)?.[1];
  if (!type) return undefined;
  const members = document.querySelectorAll(".tsd-member > h3").map((heading) => ({
    anchor: heading.id,
    name: textOf(heading.querySelector("span")),
    text: textOf(heading.parentNode.querySelector(".tsd-comment")),
  }));
  return typePage("Node", type, textOf(document.querySelector(".col-content > * .tsd-comment")), members);
}
