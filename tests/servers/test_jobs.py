"""Frameworks with production settings run the lines of docs/use/http-jobs.md."""

import base64
import os
import re
import secrets

import pytest
from traffic import HERE, JAVA, TARGET, until

FOLDER = HERE / "frameworks"
SPRING = (TARGET / "spring-class-path").read_text()
SERVERS = {
    "django": (8000, TARGET / "python/bin/gunicorn", "--no-control-socket", "django_app:application"),
    "fastapi": (8001, TARGET / "python/bin/uvicorn", "--port=8001", "fastapi_app:app"),
    "express": (3000, "node", TARGET / "express_app.mjs"),
    "spring": (8080, *JAVA, "-cp", SPRING, "spring/SpringApp.java"),
}


@pytest.mark.parametrize("name", SERVERS)
def test_a_job_needs_its_token_and_succeeds_also_after_its_time_limit(machine, name):
    page = (HERE / "../../docs/use/http-jobs.md").read_text()
    line = re.search(rf"^{name} (.*\\\n)*.*", page, re.MULTILINE)[0].replace("\\\n", "")
    token, wrong = secrets.token_hex(), secrets.token_hex()
    secret = machine.folder / "jobs"
    secret.mkdir()

    def run_with(value):
        (secret / "token").write_text(value + "\n")
        (secret / "basic").write_bytes(base64.b64encode(f"user:{value}".encode()))
        return machine.synodctl("job", "trigger", name, "--wait").stdout

    variables = {"TOKEN": token, "SPRING_SECURITY_USER_PASSWORD": token, "NODE_ENV": "production"}
    machine.serve("127.0.0.1", *SERVERS[name], cwd=FOLDER, env=os.environ | variables)
    machine.start_agent("127.0.0.11", f"--jobs={line} time-limit=1s", f"--jobs-secrets={machine.folder}")
    until("the job", lambda: machine.synodctl("job", "show", name).returncode == 0)

    assert "HTTP status 401" in run_with(wrong)
    assert "succeeded" in run_with(token)
    assert token not in "".join(log.read_text() for log in machine.folder.glob("*.log"))
