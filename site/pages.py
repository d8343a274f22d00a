"""Writes the input of Zensical into a folder: the pages of docs, all files that they link to, and the navigation."""

import json
import os
import re
import shutil
import sys
import tomllib
from pathlib import Path

from convert import convert, tasks

# The folders of docs that are tabs of the site. The table in the README.md of each is its navigation.
TABS = {"use": "Use", "operate": "Operate", "reference": "Reference", "internals": "Internals"}
# On the site, a link to the sources of a client leads to the reference that site/build has generated from them.
REFERENCES = {
    "clients/java/src/main/java/dev/synod/client": "reference/java/index.html",
    "clients/python/src/synod_client": "reference/python.md",
    "clients/node/src": "reference/node/index.html",
    "clients/go": "reference/go.md",
}
REPOSITORY_LINK = re.compile(r"\[(?P<label>[^\]]+)\]\((?P<target>[./]+)\)")
BUILT = {"target", "node_modules", "__pycache__"}

Navigation = list["str | dict[str, str | Navigation]"]


class Site:
    def __init__(self, tree: Path, into: Path) -> None:
        self.tree, self.docs, self.into = tree, tree / "docs", into
        self.keywords: dict[str, str] = tomllib.loads((tree / "site/keywords.toml").read_text())
        self.manual = sorted(self.docs.rglob("*.md"))
        self.sources = list(self.manual)  # grows with each file that a page links to
        self.listed: set[str] = set()  # the pages of the navigation
        self.errors: list[str] = []

    def place_of(self, source: Path) -> str:
        """Returns the path of a file or folder of the repository among the pages of the site."""
        name = source.relative_to(self.tree).as_posix()
        if name in REFERENCES:
            return REFERENCES[name]
        if source.is_dir():
            name += "/README.md"
        elif source.suffix not in (".md", ".svg"):
            name += ".md"
        if name.startswith("docs/"):
            return name.removeprefix("docs/")
        # Zensical skips names that start with a dot, and hides a README.md behind the title of its section.
        return f"repository/{name}".replace("/.", "/").replace("/README.md", "/overview.md")

    def follow(self, page: Path, target: str) -> Path | None:
        """Returns the file that a link names, and adds it to the site."""
        source = Path(os.path.normpath(page.parent / target.partition("#")[0]))
        if not source.exists() or self.tree not in source.parents:
            self.errors.append(f"{page.relative_to(self.tree)} links to {target}, which is not in the repository")
            return None
        if source.relative_to(self.tree).as_posix() not in REFERENCES:
            if (source / "README.md").is_file():
                source /= "README.md"
            if source not in self.sources:
                self.sources.append(source)
        return source

    def relink(self, page: Path, target: str) -> str:
        if re.match(r"[a-z]+:|#", target) or not (source := self.follow(page, target)):
            return target
        return self.path_from(page, self.place_of(source)) + anchor_of(target)

    def path_from(self, page: Path, place: str) -> str:
        return os.path.relpath(self.into / place, (self.into / self.place_of(page)).parent)

    def navigation(self) -> Navigation:
        self.listed = {"README.md", *(f"{folder}/README.md" for folder in TABS)}
        home: Navigation = ["README.md"]
        for _, links in tasks((self.docs / "README.md").read_text()):
            entries = [self.entry(self.docs / "README.md", *link) for link in links]
            home += [{label: place} for label, place in entries if place.endswith(".md")]
        tabs: Navigation = [{"Home": home}]
        for folder, title in TABS.items():
            index = self.docs / folder / "README.md"
            sections: Navigation = [self.place_of(index)]
            for task, links in tasks(index.read_text()):
                if links:
                    sections.append({capitalize(task): [dict([self.entry(index, *link)]) for link in links]})
            tabs.append({title: sections})
        return tabs

    def entry(self, index: Path, label: str, target: str) -> tuple[str, str]:
        """Returns the label and the target of an entry. A page has one place, so other entries link to its HTML."""
        if re.match(r"[a-z]+:", target) or not (source := self.follow(index, target)):
            return capitalize(label), target
        place = self.place_of(source)
        folder = place.partition("/")[0]
        if "#" in target or place in self.listed or (folder in TABS and folder != index.parent.name):
            place = html_of(place) + anchor_of(target)
        else:
            self.listed.add(place)
        return capitalize(label), place

    def page(self, source: Path) -> str:
        place, text = self.place_of(source), source.read_text()
        text = REPOSITORY_LINK.sub(lambda link: self.mention(source, link), text)
        words = self.keywords.get(place)
        topics = f"###### Topics: {words} {{#site-topics}}" if words else ""
        page = convert(text, lambda link: self.relink(source, link), topics)
        if "```mermaid" in text:  # otherwise the theme loads it from another host
            page += f'\n<script src="{self.path_from(source, "assets/mermaid/mermaid.tiny.js")}"></script>\n'
        return f"---\nhide: [toc]\n---\n{page}" if place == "README.md" else page  # the first page fits on one screen

    def mention(self, page: Path, link: re.Match[str]) -> str:
        """Marks a link to the top of the repository. finish.js gives it an address, if the build has one."""
        is_top = (page.parent / link["target"]).resolve() == self.tree
        return f'<span class="site-repository">{link["label"]}</span>' if is_top else link[0]

    def listing(self, source: Path) -> str:
        """Returns a page that shows a file of the repository, or the names in a folder."""
        name = source.relative_to(self.tree)
        if source.is_file():
            text = source.read_text()
            language = source.suffix[1:] or ("sh" if text.startswith("#!") else "text")
            body = f"````````{language}\n{text.rstrip()}\n````````"
        else:
            names = sorted(file.name for file in source.iterdir() if file.name not in BUILT and file.name[0] != ".")
            if name.is_relative_to("deploy/examples"):
                body = "\n".join(f"- [`{each}`]({self.relink(source / 'README.md', each)})" for each in names)
            else:
                body = "\n".join(f"- `{each}`" for each in names)
        return f"# {source.name}\n\n`{name}` in the repository:\n\n{body}\n"

    def write(self) -> None:
        for source in self.sources:
            file = self.into / self.place_of(source)
            file.parent.mkdir(parents=True, exist_ok=True)
            if source.suffix == ".svg":
                shutil.copyfile(source, file)
            else:
                file.write_text(self.page(source) if source.suffix == ".md" else self.listing(source))

    def check(self) -> None:
        places = [self.place_of(page) for page in self.manual]
        for place in places:
            if place not in self.listed:
                self.errors.append(f"docs/{place} is not in the navigation; add it to the table of its README.md")
        for place in self.keywords:
            if place not in places:
                self.errors.append(f"site/keywords.toml names {place}, which is not a page of docs")


def html_of(place: str) -> str:
    return place.replace("README.md", "index.md").replace(".md", ".html")


def anchor_of(target: str) -> str:
    return "".join(target.partition("#")[1:])


def capitalize(label: str) -> str:
    """Starts a label with a capital letter, unless it starts with the name of a program."""
    return label if re.match(r"synodctl|kubectl|gRPC|etcd", label) else label[:1].upper() + label[1:]


def main(tree: Path, work: Path) -> None:
    site = Site(tree, work / "pages")
    navigation = site.navigation()
    site.write()
    site.check()
    if site.errors:
        sys.exit("\n".join(dict.fromkeys(site.errors)))
    # The changelog has every term, in sentences about the past.
    searched = sorted(html_of(place) for place in site.listed if place != "repository/CHANGELOG.md")
    (work / "searched.json").write_text(json.dumps(searched))
    settings = (tree / "site/zensical.yml").read_text()
    (work / "zensical.yml").write_text(f"{settings}\nnav: {json.dumps(navigation)}\n")


if __name__ == "__main__":
    main(Path(sys.argv[1]).resolve(), Path(sys.argv[2]).resolve())
