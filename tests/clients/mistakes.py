"""Makes a row of each mistake in mistakes.txt, and runs the rows in the program of a client."""

import asyncio
import re
from base64 import b64encode
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from subprocess import PIPE, STDOUT

from cluster import Cluster, require

ROW = {
    "python": "row({number}, lambda key: {code})",
    # A generator warns at its first step, which must be on the line of the row.
    "node": "row({number}, async (key) => {{ const result = await {code}; await result?.next?.(); return result; }});",
    "go": "row({number}, func(key string) {{ done({code}) }})",
    "java": "row({number}, key -> {{ {code}; }});",
}
ARGUMENT = re.compile(r"<([a-z-]+)>")
OLD = b64encode(b"old").decode()
SECONDS_MAX = 600


@dataclass
class Block:
    """A kind, an option or a call, with its lines for one language."""

    words: list[str]
    lines: list[str] = field(default_factory=list)


@dataclass
class Row:
    """`verdict` is "right" for a call without a mistake, "default" for an empty optional setting, or "mistake"."""

    code: str
    verdict: str
    outcome: str = "no result"
    text: str = ""

    def is_as_expected(self) -> bool:
        if self.outcome == "silent":
            return self.verdict != "mistake"
        return self.verdict != "right" and self.outcome in ("not compiled", "error")


class Table:
    def __init__(self, language: str):
        self._blocks: dict[str, dict[str, Block]] = {"kind": {}, "option": {}, "call": {}}
        for line in Path(__file__).with_name("mistakes.txt").read_text().splitlines():
            if line[:1].isalpha():
                section, name, *words = line.split()
                self._blocks[section][name] = block = Block(words)
            elif line.startswith(f"  {language} "):
                block.lines.append(line.split(maxsplit=1)[1])

    def rows(self) -> list[Row]:
        rows: dict[str, Row] = {}
        for call in self._blocks["call"].values():
            for line in call.lines:
                for code, verdict in self._forms(line, call.words):
                    for suffix in ("", "_async"):
                        rows.setdefault(each := code.replace("~", suffix), Row(each, verdict))
        return list(rows.values())

    def _forms(self, line: str, own: list[str]) -> Iterator[tuple[str, str]]:
        if line.startswith("! "):
            yield line[2:], "mistake"
            return
        template, _, without = line.partition(" without ")
        right = self._with_right_arguments(template)
        yield _with_option(right, ""), "right"
        for argument in ARGUMENT.finditer(template):
            _, empty, wrong = self._values(argument[1])
            for value in empty + wrong:
                code = template[: argument.start()] + value + template[argument.end() :]
                yield _with_option(self._with_right_arguments(code), ""), "mistake"
        if "..." in template:
            for option, verdict in self._options(own, without.split()):
                yield _with_option(right, option), verdict

    def _options(self, own: list[str], without: list[str]) -> Iterator[tuple[str, str]]:
        options = {name: each for name, each in self._blocks["option"].items() if each.lines and name not in without}
        known = {options[name].lines[0] for name in own if name in options}
        for name, option in options.items():
            form, (right, empty, wrong) = option.lines[0], self._values(option.words[0])
            if name in own:
                yield form.replace("@", right), "right"
                for value in empty:
                    yield form.replace("@", value), "default" if "optional" in option.words else "mistake"
                for text in [form.replace("@", value) for value in wrong] + _misspelt(form.replace("@", right)):
                    yield text, "mistake"
            elif form not in known:
                yield form.replace("@", right), "mistake"

    def _with_right_arguments(self, code: str) -> str:
        return ARGUMENT.sub(lambda argument: self._values(argument[1])[0], code)

    def _values(self, kind: str) -> tuple[str, list[str], list[str]]:
        right, empty, wrong = (part.strip() for part in self._blocks["kind"][kind].lines[0].split("|"))
        return right, empty.split(" ; ") if empty else [], wrong.split(" ; ")


def _with_option(code: str, option: str) -> str:
    return code.replace("...", option, 1)


def _misspelt(option: str) -> list[str]:
    """In another case, and without a letter."""
    name = re.search(r"\w+(?=[=:(])", option)[0]
    return [option.replace(name, other, 1) for other in (name.swapcase(), name[0] + name[2:])]


def key_of(number: int) -> str:
    return f"row-{number:04}"


class Trial:
    """Each row has a key of its own, which shows whether it has written."""

    def __init__(self, cluster: Cluster, program: Path):
        self._cluster, self._program, self._language = cluster, program, program.name
        self._namespace = f"mistakes-{self._language}"
        self._source = program.with_suffix(".source").resolve()
        self._head, self._tail = re.split(r"(?m)^\s*row\(0, .*$", self._source.read_text())
        self._rows = Table(self._language).rows()

    async def run(self) -> str:
        keys = [key_of(number) for number in range(len(self._rows))]
        for first in range(0, len(keys), 128):
            puts = [{"put": {"key": key, "value": OLD}} for key in keys[first : first + 128]]
            await self._call("Commit", success=puts)
        ticking = asyncio.create_task(self._tick())
        try:
            output = await self._compile_and_run()
        finally:
            ticking.cancel()
        for number, outcome, text in re.findall(r"(?m)^row (\d+) (\w+) ?(.*)$", output):
            self._rows[int(number)].outcome, self._rows[int(number)].text = outcome, text

        stored = {each["key"]: each["value"] for each in (await self._call("ListValues"))["values"]}
        findings = [f"the key {key!r} was stored" for key in stored.keys() - {*keys, "tick", "registered"}]
        for key, row in zip(keys, self._rows, strict=True):
            if not row.is_as_expected():
                findings.append(f"{row.code} ({row.verdict}): {row.outcome} {row.text}")
            elif row.outcome in ("error", "not compiled") and stored.get(key) != OLD:
                findings.append(f"{row.code}: its key was changed despite the error")
        require(not findings, "\n  ".join([f"{len(findings)} of {len(keys)} rows:", *findings[:60]]))
        counts = Counter(row.verdict if row.outcome == "silent" else row.outcome for row in self._rows)
        return ", ".join(f"{count} {outcome}" for outcome, count in counts.most_common())

    async def _compile_and_run(self) -> str:
        """Leaves out the rows that the compiler refuses, until it accepts the rest."""
        first_line = self._head.count("\n") + 1
        while True:
            lines = (
                "" if row.outcome == "not compiled" else ROW[self._language].format(number=number, code=row.code)
                for number, row in enumerate(self._rows)
            )
            self._source.write_text(self._head + "\n".join(lines) + self._tail)
            environment = self._cluster.environment(self._cluster.agent, self._namespace)
            process = await asyncio.create_subprocess_exec(self._program, stdout=PIPE, stderr=STDOUT, env=environment)
            output = (await asyncio.wait_for(process.communicate(), SECONDS_MAX))[0].decode(errors="replace")
            if process.returncode == 0:
                return output
            errors = re.findall(rf"(?m)^\S*{re.escape(self._source.name)}:(\d+):(?:\d+:| error:) (.*)$", output)
            refused = {int(line) - first_line: text for line, text in errors}
            require(refused and all(0 <= each < len(self._rows) for each in refused), output[-3000:])
            for number, text in refused.items():
                self._rows[number].outcome, self._rows[number].text = "not compiled", text

    async def _tick(self) -> None:
        """Gives the streams of changes something to report."""
        while True:
            await asyncio.gather(self._call("PutValue", key="tick"), asyncio.sleep(0.1), return_exceptions=True)

    async def _call(self, method: str, **request: object) -> dict:
        return await self._cluster.call(f"ValueService/{method}", namespace=self._namespace, **request)
