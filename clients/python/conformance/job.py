"""A web application whose workers each have a scheduler. This file is also its configuration for gunicorn."""

import os
import threading
import time

from synod_client import Client

synod = Client()  # in the master, before it forks
workers, bind = 3, "127.0.0.1:0"


def post_worker_init(worker):
    threading.Thread(target=schedule, args=[synod.candidate("job")], daemon=True).start()


def schedule(candidate):
    tick = 0
    while True:
        tick = max(tick, int(time.time())) + 1
        time.sleep(max(0, tick - time.time()))
        if hold := candidate.hold:
            with open(os.environ["TICKS_FILE"], "a") as ticks:
                ticks.write(f"{tick} {os.getpid()} {hold.token}\n")


def application(environment, start_response):
    start_response("204 No Content", [])
    return []
