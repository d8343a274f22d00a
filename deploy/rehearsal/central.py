"""Stands in for Maven Central, whose server is not public: central.py PORT FOLDER PUBLIC-KEYRING.

It answers the three requests of Sonatype's plugin, checks an upload against the published requirements, and serves the
accepted files from FOLDER. The login is the one in MAVEN_CENTRAL_USERNAME and MAVEN_CENTRAL_PASSWORD.
"""

import base64
import email
import functools
import hashlib
import io
import json
import os
import shutil
import subprocess
import sys
import tempfile
import zipfile
from collections.abc import Iterator
from http import HTTPStatus
from http.server import HTTPServer, SimpleHTTPRequestHandler
from pathlib import Path
from urllib.parse import parse_qsl, urlsplit
from xml.etree import ElementTree

API = "/api/v1/publisher/"
INHERITED = ("url", "licenses/license/name", "developers/developer/name", "scm/connection", "scm/url")

port, repository, keyring = int(sys.argv[1]), Path(sys.argv[2]), sys.argv[3]
login = base64.b64encode(f"{os.environ['MAVEN_CENTRAL_USERNAME']}:{os.environ['MAVEN_CENTRAL_PASSWORD']}".encode())
errors_by_upload: list[list[str]] = []


def text(element: ElementTree.Element, path: str) -> str:
    return element.findtext("/".join("{*}" + step for step in path.split("/")), "").strip()


def check_file(file: Path) -> Iterator[str]:
    if not file.is_file():
        yield f"{file.name} is missing"
        return
    for algorithm in ("md5", "sha1"):
        checksum = Path(f"{file}.{algorithm}")
        if not checksum.is_file() or checksum.read_text() != hashlib.new(algorithm, file.read_bytes()).hexdigest():
            yield f"{file.name} has no correct {algorithm} checksum"
    if subprocess.run(["gpgv", "--keyring", keyring, f"{file}.asc", file], capture_output=True).returncode != 0:
        yield f"{file.name} has no valid signature"


def check_component(folder: Path, poms: dict[str, ElementTree.Element]) -> Iterator[str]:
    name, version = folder.parent.name, folder.name
    pom = poms[name]
    endings = [".pom"] if text(pom, "packaging") == "pom" else [".pom", ".jar", "-sources.jar", "-javadoc.jar"]
    for ending in endings:
        yield from check_file(folder / f"{name}-{version}{ending}")
    ancestors = [pom]
    while (parent := text(ancestors[-1], "parent/artifactId")) in poms:
        ancestors.append(poms[parent])
    yield from (f"{name} has no {path}" for path in ("name", "description") if not text(pom, path))
    yield from (f"{name} has no {path}" for path in INHERITED if not any(text(each, path) for each in ancestors))
    if version.endswith("-SNAPSHOT"):
        yield f"{name} is a snapshot"
    # Maven Central does not check this, but users could not resolve such a library.
    for needed in pom.findall("{*}parent") + pom.findall("{*}dependencies/{*}dependency"):
        is_ours = text(needed, "groupId") == "dev.synod" and text(needed, "scope") != "test"
        if is_ours and text(needed, "artifactId") not in poms:
            yield f"{name} needs {text(needed, 'artifactId')}, which is not in the upload"


def check_upload(root: Path) -> Iterator[str]:
    files = list(root.glob("dev/synod/*/*/*.pom"))
    poms = {file.parent.parent.name: ElementTree.parse(file).getroot() for file in files}
    folders = {file.parent for file in files}
    for file in root.rglob("*"):
        if file.is_file() and file.parent not in folders:
            yield f"{file.relative_to(root)} belongs to no pom"
    for folder in folders:
        if (repository / folder.relative_to(root)).exists():
            yield f"{folder.relative_to(root)} already exists"
        yield from check_component(folder, poms)


def publish(archive: bytes) -> list[str]:
    with tempfile.TemporaryDirectory() as root:
        zipfile.ZipFile(io.BytesIO(archive)).extractall(root)
        errors = list(check_upload(Path(root)))
        if not errors:
            shutil.copytree(root, repository, dirs_exist_ok=True)
        return errors


class Portal(SimpleHTTPRequestHandler):
    def do_GET(self) -> None:
        if self.path.startswith(API):
            self.do_POST()
        else:
            super().do_GET()

    def do_POST(self) -> None:
        url = urlsplit(self.path)
        query = dict(parse_qsl(url.query))
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if self.headers.get("Authorization", "").partition(" ")[2] != login.decode():
            self.send_error(HTTPStatus.UNAUTHORIZED)
        elif url.path == API + "published":
            folder = repository.joinpath(*query["namespace"].split("."), query["name"], query["version"])
            self.answer(json.dumps({"published": folder.exists()}))
        elif url.path == API + "upload" and query["publishingType"] == "AUTOMATIC":
            form = email.message_from_bytes(f"Content-Type: {self.headers['Content-Type']}\r\n\r\n".encode() + body)
            archive = list(form.walk())[1].get_payload(decode=True)
            assert isinstance(archive, bytes)
            errors_by_upload.append(publish(archive))
            self.answer(str(len(errors_by_upload) - 1))
        elif url.path == API + "status":
            errors = errors_by_upload[int(query["id"])]
            status = {"deploymentId": query["id"], "deploymentState": "FAILED" if errors else "PUBLISHED"}
            self.answer(json.dumps(status | {"errors": {"common": errors}, "purls": [], "warnings": []}))
        else:
            self.send_error(HTTPStatus.NOT_FOUND)

    def answer(self, body: str) -> None:
        self.send_response(HTTPStatus.OK)
        self.send_header("Content-Length", str(len(body.encode())))
        self.end_headers()
        self.wfile.write(body.encode())


# One request at a time, so that no client sees a part of an upload.
HTTPServer(("127.0.0.1", port), functools.partial(Portal, directory=str(repository))).serve_forever()
