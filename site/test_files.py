"""Tests the files that site/build has written."""

# ruff: noqa: PT009
# These tests use unittest, because the environment that builds the site has no pytest.

import re
import unittest
from functools import cache
from html.parser import HTMLParser
from pathlib import Path
from urllib.parse import unquote, urlsplit

from convert import PARSER, anchors, convert

TREE = Path(__file__).resolve().parent.parent
HTML = TREE / "target/site/html"
ADDRESS = "https://docs.synod.dev/"
PACKAGES = [
    "pom.xml",
    "deploy/bom/pom.xml",
    "charts/synod/Chart.yaml",
    "charts/synod/README.md",
    "clients/go/client.go",
    "clients/node/package.json",
    "clients/node/README.md",
    "clients/python/pyproject.toml",
    "clients/python/README.md",
]


class Page(HTMLParser):
    def __init__(self, html):
        super().__init__()
        self.ids, self.links, self.loaded, self.text = set(), set(), set(), ""
        self.feed(html)

    def handle_starttag(self, tag, attrs):
        attributes = dict(attrs)
        self.ids.add(attributes.get("id"))
        if target := attributes.get("href") or attributes.get("src"):
            is_link = tag == "a" or attributes.get("rel") == "canonical"
            (self.links if is_link else self.loaded).add(target)

    def handle_data(self, data):
        self.text += data


@cache
def read(file):
    return Page(file.read_text())


def exists(page, target):
    address = urlsplit(target)
    path = unquote(address.path)
    file = (HTML / path[1:] if path.startswith("/") else page.parent / path).resolve() if path else page
    if file.is_dir():
        file /= "index.html"
    return file.is_file() and (not address.fragment or unquote(address.fragment) in read(file).ids)


def manual():
    for source in sorted((TREE / "docs").rglob("*.md")):
        place = source.relative_to(TREE / "docs").as_posix().replace("README", "index")
        yield source, (HTML / place).with_suffix(".html")


class FilesTest(unittest.TestCase):
    maxDiff = None

    def test_each_link_works_and_no_page_loads_from_another_host(self):
        pages = sorted(HTML.rglob("*.html"))
        self.assertGreater(len(pages), 100)
        wrong = [
            f"{page.relative_to(HTML)}: {target}"
            for page in pages
            for target in read(page).links | read(page).loaded
            if (target in read(page).loaded if re.match("[a-z]+:|//", target) else not exists(page, target))
        ]
        self.assertEqual(wrong, [])

    def test_no_link_leaves_this_copy_for_the_published_site(self):
        wrong = [page.name for page in HTML.rglob("*.html") if re.search(f'<a [^>]*href="{ADDRESS}', page.read_text())]
        self.assertEqual(wrong, [])

    def test_each_page_has_the_words_and_anchors_that_github_shows(self):
        added = r'<label for="__tabbed.*?</label>|<a class="headerlink".*?</a>|<h6 id="site-topics">.*?</h6>'
        for source, page in manual():
            with self.subTest(source.relative_to(TREE).as_posix()):
                text = source.read_text()
                article = re.search("(?s)<article.*</article>", page.read_text())[0]
                self.assertEqual(Page(re.sub(added, "", article)).text.split(), Page(PARSER.render(text)).text.split())
                self.assertLessEqual({anchor for _, anchor in anchors(PARSER.parse(text))}, read(page).ids)

    def test_anchors_follow_the_rules_of_github(self):
        page = convert("# A `b_c`, [d](e.md): 1.0\n## Same\n## Same\n", str)
        self.assertEqual(re.findall("{#(.*)}", page), ["a-b_c-d-10", "same", "same-1"])

    def test_the_go_reference_has_each_example(self):
        sources = "".join(file.read_text() for file in (TREE / "clients/go").glob("*_test.go"))
        shown = (HTML / "reference/go.html").read_text().count('<details class="example"')
        self.assertEqual(shown, len(re.findall("(?m)^func Example", sources)))

    def test_each_package_links_to_a_page_of_the_site(self):
        for name in PACKAGES:
            with self.subTest(name):
                paths = re.findall(re.escape(ADDRESS) + r"([\w/#-]*(?:\.html)?)", (TREE / name).read_text())
                self.assertTrue(paths)
                self.assertEqual([path for path in paths if not exists(HTML / "index.html", path)], [])

    def test_the_first_page_has_the_figures_of_the_readme(self):
        def figures(page, heading):
            section = (TREE / page).read_text().split(f"\n## {heading}\n")[1].split("\n## ")[0]
            return set(re.findall(r"\d[\d.]*(?:m| \w+)", " ".join(section.split())))

        costs = figures("docs/README.md", "What it costs")
        self.assertTrue(costs)
        self.assertLessEqual(costs, figures("README.md", "The price and the limits"))
