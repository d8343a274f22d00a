// finish.js FOLDER [REPOSITORY]: completes the HTML that Zensical and the generators of the references have written to
// FOLDER/html, and writes the index of the search.
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { posix } from "node:path";
import { parse } from "node-html-parser";
import { namesOf, readPage } from "./search/entries.js";
import { createIndex } from "./search/ranking.js";

const LINK_TO_THE_SITE = /(?<=<a [^>]*href=")https:\/\/docs\.synod\.dev\/([^"#]*)/g;

export const parsePage = (html) => parse(html, { blockTextElements: { script: true, style: true } });

/** The packages name the published site. In a copy of the site, such a link must stay in that copy. */
function withRelativeLinks(url, html) {
  return html.replace(LINK_TO_THE_SITE, (_, path) => posix.relative(posix.dirname(url), path || "index.html"));
}

/** Gives an anchor to each row that defines a name, and to each cell the heading that a phone shows beside it. */
function finishTables(article) {
  const used = new Set(article.querySelectorAll("[id]").map((element) => element.id));
  for (const table of article.querySelectorAll("table")) {
    const headings = table.querySelectorAll("th").map((heading) => heading.text.trim());
    for (const row of table.querySelectorAll("tbody tr")) {
      row.querySelectorAll("td").forEach((cell, column) =>
        column > 0 && headings[column] && cell.setAttribute("data-heading", headings[column]));
      const stem = namesOf(row)[0]?.replace(/[^\w.-]+/g, "-").replace(/^-+|-+$/g, "").replaceAll("-.", ".");
      if (!stem) continue;
      const name = row.querySelector("code");
      name.innerHTML = name.innerHTML.replace(/(?<=[\w\]][._])(?=[a-z])/gi, "<wbr>"); // where a long name may break
      let anchor = stem;
      for (let number = 1; used.has(anchor); number++) anchor = `${stem}-${number}`;
      used.add(anchor);
      row.setAttribute("id", anchor);
    }
  }
}

/** Tells the button of the theme what to copy: the commands of a console, and the lines that a diff results in. */
function finishBlocks(article) {
  for (const block of article.querySelectorAll("div.highlight")) {
    const text = block.querySelector("code").text;
    if (text.startsWith("$ ")) {
      block.setAttribute("data-copy", text.match(/(?<=^\$ )(?:.*\\\n)*.*/gm).join("\n"));
    } else if (block.classList.contains("language-diff")) {
      block.setAttribute("data-copy", text.replace(/^-.*\n/gm, "").replace(/^[+ ]/gm, ""));
    }
  }
}

/** Turns each mention of the repository that pages.py has marked into a link, and adds the command that clones it. */
export function nameRepository(document, address) {
  for (const mention of document.querySelectorAll(".site-repository")) {
    mention.innerHTML = `<a href="${address}">${mention.innerHTML}</a> (<code>git clone ${address}</code>)`;
  }
}

/**
 * The alerts of the chart link to DOCS/operate/alerts.md, where DOCS is the folder docs or the site. A web server
 * answers a folder with its index.html, and this one leads on to the page.
 */
function writeRunbookRedirect(root) {
  mkdirSync(`${root}/operate/alerts.md`);
  writeFileSync(`${root}/operate/alerts.md/index.html`, `<!doctype html>
<title>Alerts</title>
<script>location.replace(location.pathname.replace(/alerts\\.md(\\/[^/]*)?$/, "alerts.html") + location.hash)</script>
<a href="../alerts.html">Alerts, and what to do</a>
`);
}

function main(folder, repository) {
  const root = `${folder}/html`, searched = JSON.parse(readFileSync(`${folder}/searched.json`, "utf8"));
  const pages = [];
  for (const url of readdirSync(root, { recursive: true }).filter((name) => name.endsWith(".html")).sort()) {
    let html = withRelativeLinks(url, readFileSync(`${root}/${url}`, "utf8"));
    const document = parsePage(html), article = document.querySelector("article.md-typeset");
    if (article) {
      finishTables(article);
      finishBlocks(article);
      if (repository) nameRepository(article, repository);
      html = document.toString();
    }
    writeFileSync(`${root}/${url}`, html);
    if (searched.includes(url) || url.startsWith("reference/")) pages.push(readPage(url, document));
  }
  writeRunbookRedirect(root);
  const index = JSON.stringify(createIndex(pages.filter(Boolean)));
  writeFileSync(`${root}/search.js`, `window.synodIndex = ${JSON.stringify(index)};\n`);
}

if (process.argv[1] === import.meta.filename) main(...process.argv.slice(2));
