"""A Celery worker with forked processes. Soft time limits interrupt its tasks while they wait, work or release."""

import random
import threading
import time

from celery import Celery, signals
from celery.exceptions import SoftTimeLimitExceeded
from steps import note, work

from synod_client import Client

synod = Client()
app = Celery(broker="memory://")
app.conf.broker_transport_options = {"polling_interval": 0.1}


@app.task(throws=(SoftTimeLimitExceeded,))
def job() -> None:
    with synod.lock("job") as hold:
        work(hold)


def send_tasks() -> None:
    note("ready")
    while True:
        job.apply_async(soft_time_limit=random.uniform(0.1, 3))
        time.sleep(0.5)


@signals.worker_ready.connect
def start(**_: object) -> None:
    threading.Thread(target=send_tasks, daemon=True).start()
