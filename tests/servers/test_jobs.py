"""Frameworks with production settings run the lines of docs/use/http-jobs.md."""

import http.client
import os
import re
import secrets

import pytest
from traffic import HERE, JAVA, TARGET, until

FOLDER = HERE / "frameworks"
PAGE = (HERE / "../../docs/use/http-jobs.md").read_text()
SPRING = (TARGET / "spring-class-path").read_text()
SERVERS = {
    "django": (8000, TARGET / "python/bin/gunicorn", "--no-control-socket", "django_app:application"),
    "fastapi": (8001, TARGET / "python/bin/uvicorn", "--port=8001", "fastapi_app:app"),
    "express": (3000, "node", TARGET / "express_app.mjs"),
    "spring": (8080, *JAVA, "-cp", SPRING, "spring/SpringApp.java"),
    "go": (8002, TARGET / "go_app"),
}


def line_of(name):
    return re.search(rf"^{name} (.*\\\n)*.*", PAGE, re.MULTILINE)[0].replace("\\\n", "")


def statuses_of_a_stranger(name):
    """The answers to the request of the agent without a secret, with an empty one, and with a wrong one."""
    line = line_of(name)
    statuses = set()
    for secret in ({}, {"Synod-Secret": ""}, {"Synod-Secret": secrets.token_hex()}):
        connection = http.client.HTTPConnection("127.0.0.1", SERVERS[name][0], timeout=60)
        headers = dict(re.findall(r'header="(.*?): (.*?)"', line)) | secret
        connection.request("GET" if "method=GET" in line else "POST", re.search(r"path=(\S+)", line)[1], None, headers)
        statuses.add(connection.getresponse().status)
        connection.close()
    return statuses


@pytest.mark.parametrize("name", SERVERS)
def test_a_job_needs_the_secret_and_succeeds_also_after_its_time_limit(machine, name):
    secret = secrets.token_hex()
    variables = os.environ | {"SYNOD_JOB_SECRET": secret, "NODE_ENV": "production"}
    machine.serve("127.0.0.1", *SERVERS[name], cwd=FOLDER, env=variables)
    machine.start_agent("127.0.0.11", f"--jobs={line_of(name)} time-limit=1s", env=variables)
    until("the job", lambda: machine.synodctl("job", "show", name).returncode == 0)

    assert statuses_of_a_stranger(name) == {403}
    assert "succeeded" in machine.synodctl("job", "trigger", name, "--wait").stdout
    assert secret not in "".join(log.read_text() for log in machine.folder.glob("*.log"))


@pytest.mark.parametrize("name", SERVERS)
@pytest.mark.parametrize("variables", [{}, {"SYNOD_JOB_SECRET": ""}])
def test_a_server_without_a_secret_refuses_everybody(machine, name, variables):
    machine.serve("127.0.0.1", *SERVERS[name], cwd=FOLDER, env=os.environ | variables)

    assert statuses_of_a_stranger(name) <= {401, 403, 500}


@pytest.mark.parametrize("name", SERVERS)
def test_a_handler_has_the_condition_of_the_manual(name):
    condition = re.search(rf"^\| (\w+, )?{name}\b.*?`(.*)` \|$", PAGE, re.MULTILINE | re.IGNORECASE)[2]
    handler = FOLDER / "spring/SpringApp.java" if name == "spring" else next(FOLDER.glob(f"{name}_app.*"))

    assert condition.replace(r"\|", "|") in handler.read_text()
