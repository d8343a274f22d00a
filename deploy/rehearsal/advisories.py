"""Serves made-up databases of grype on loopback, for deploy/check-scan, and prints their address.

usage: advisories.py FOLDER

/current and /outdated have the same advisories. In each ecosystem, they affect the packages "medium", "high",
"critical" and "unfixable", and the JDK 1. grype adds the other tables and columns of its schema 6 when it installs a
database.
"""

import functools
import hashlib
import json
import sqlite3
import sys
import tarfile
from datetime import UTC, datetime, timedelta
from http.server import HTTPServer, SimpleHTTPRequestHandler
from pathlib import Path

TABLES = """
CREATE TABLE db_metadata (build_timestamp datetime, model integer, revision integer, addition integer);
CREATE TABLE providers (id text PRIMARY KEY);
CREATE TABLE blobs (id integer PRIMARY KEY, value text);
CREATE TABLE packages (id integer PRIMARY KEY, ecosystem text, name text);
CREATE TABLE operating_systems (id integer PRIMARY KEY, name text, release_id text, major_version text,
    minor_version text, label_version text, channel text);
CREATE TABLE vulnerability_handles (id integer PRIMARY KEY, name text, status text, provider_id text, blob_id integer);
CREATE TABLE affected_package_handles (id integer PRIMARY KEY, vulnerability_id integer, operating_system_id integer,
    package_id integer, blob_id integer);
CREATE TABLE cpes (id integer PRIMARY KEY, part text, vendor text, product text);
CREATE TABLE affected_cpe_handles (id integer PRIMARY KEY, vulnerability_id integer, cpe_id integer, blob_id integer);
INSERT INTO cpes VALUES (1, 'a', 'oracle', 'openjdk');
INSERT INTO providers VALUES ('test');
INSERT INTO operating_systems VALUES (1, 'debian', 'debian', '13', '', '', '');
"""
PREFIXES = {"deb": "", "java-archive": "org.example:", "go-module": "example.org/", "npm": ""}
ADVISORIES = [
    ("medium", "medium", "fixed"),
    ("high", "high", "not-fixed"),
    ("critical", "critical", "fixed"),
    ("unfixable", "high", "wont-fix"),
]


def write_database(file: Path, built: str) -> None:
    database = sqlite3.connect(file)
    database.executescript(TABLES)
    database.execute("INSERT INTO db_metadata VALUES (?, 6, 0, 0)", [built])

    def insert(table: str, *values: object) -> int | None:
        return database.execute(f"INSERT INTO {table} VALUES (NULL{', ?' * len(values)})", values).lastrowid

    for package, severity, state in ADVISORIES:
        name = f"TEST-{package}"
        details = {"id": name, "severities": [{"scheme": "CHMLN", "value": severity, "rank": 1}]}
        advisory = insert("vulnerability_handles", name, "active", "test", insert("blobs", json.dumps(details)))
        ranges = insert("blobs", json.dumps({"ranges": [{"version": {"constraint": "< 2"}, "fix": {"state": state}}]}))
        for ecosystem, prefix in PREFIXES.items():
            affected = insert("packages", ecosystem, prefix + package)
            insert("affected_package_handles", advisory, 1 if ecosystem == "deb" else None, affected, ranges)
        insert("affected_cpe_handles", advisory, 1, ranges)
    database.commit()
    database.close()


def publish(folder: Path, age: timedelta) -> None:
    folder.mkdir(parents=True)
    built = (datetime.now(UTC) - age).strftime("%Y-%m-%dT%H:%M:%SZ")
    write_database(folder / "vulnerability.db", built)
    archive = folder / "database.tar.gz"
    with tarfile.open(archive, "w:gz") as tar:
        tar.add(folder / "vulnerability.db", "vulnerability.db")
    checksum = "sha256:" + hashlib.sha256(archive.read_bytes()).hexdigest()
    latest = {"status": "active", "schemaVersion": "v6.0.0", "built": built, "path": archive.name, "checksum": checksum}
    (folder / "latest.json").write_text(json.dumps(latest))


class QuietHandler(SimpleHTTPRequestHandler):
    def log_message(self, format: str, *args: object) -> None:
        pass


root = Path(sys.argv[1])
publish(root / "current/v6", timedelta(hours=1))
publish(root / "outdated/v6", timedelta(days=6))
server = HTTPServer(("127.0.0.1", 0), functools.partial(QuietHandler, directory=str(root)))
print(f"http://127.0.0.1:{server.server_port}", flush=True)
server.serve_forever()
