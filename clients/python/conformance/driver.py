"""The driver of the Python client (docs/internals/clients.md)."""

import asyncio
import ctypes
import json
import os
import sys
import threading
import time
from contextlib import suppress

from synod_client import Client, LockLost, LockTimeout, SynodError

clients, holds, tasks = {}, {}, {}


def micros():
    return time.monotonic_ns() // 1000


def emit(id, event, **fields):
    os.write(1, json.dumps({"id": id, "event": event, "micros": micros(), **fields}).encode() + b"\n")


def fail(id, error):
    kind = "timeout" if isinstance(error, LockTimeout) else "error" if isinstance(error, SynodError) else "other"
    emit(id, "failed", kind=kind, reason=getattr(error, "reason", ""), message=str(error))


def in_thread(id, work):
    def run():
        try:
            emit(id, "done", **(work() or {}))
        except Exception as error:
            fail(id, error)

    threading.Thread(target=run, daemon=True).start()


async def keep(id, hold):
    try:
        async with hold:
            emit(id, "granted", token=hold.token)
            while (before := micros()) and hold.held:
                emit(id, "held", micros=before)
                await asyncio.sleep(0.01)
            await asyncio.Future()  # until the loss cancels this task
    except LockLost as error:
        if not hold.held:
            emit(id, "unheld")
        if hold.lost.is_set():
            emit(id, "lost", reason=error.reason)
    except Exception as error:
        fail(id, error)


async def release(id, task):
    task.cancel()
    with suppress(asyncio.CancelledError):
        await task
    emit(id, "released")


def put(client, key, text):
    client.put(key, text)


def watch(id, client, prefix):
    for view in client.watch(prefix):
        emit(id, "view", values={key: value.data.decode() for key, value in view.items()})


def cycles(client, name, count):
    began = micros()
    for _ in range(count):
        with client.lock(name):
            pass
    return {"took": micros() - began}


def count_held():
    return sum(hold.held for hold in holds.values())


def obey(verb, id, *words):
    match verb, words:
        case "connect", (_, http, namespace, ttl_ms, token_file):
            token_file = None if token_file == "-" else token_file
            clients[id] = Client(http, namespace=namespace, ttl=int(ttl_ms) / 1000, token_file=token_file, identity=id)
            emit(id, "done")
        case "close", ():
            in_thread(id, clients.pop(id).close)
        case "lock", (client, name, wait_ms):
            holds[id] = clients[client].lock(name, wait=None if wait_ms == "-1" else int(wait_ms) / 1000)
            tasks[id] = asyncio.create_task(keep(id, holds[id]))
        case "lead", (client, name):
            holds[id] = clients[client].lead(name)
            tasks[id] = asyncio.create_task(keep(id, holds[id]))
        case "release", ():
            tasks[id] = asyncio.create_task(release(id, tasks[id]))
        case "put", (client, key, text):
            in_thread(id, lambda: put(clients[client], key, text))
        case "watch", (client, prefix):
            in_thread(id, lambda: watch(id, clients[client], prefix))
        case "cycles", (client, name, count):
            in_thread(id, lambda: cycles(clients[client], name, int(count)))
        case "block", (ms,):
            ctypes.PyDLL(None).usleep(int(ms) * 1000)  # keeps the GIL
            emit(id, "done", held=count_held())
        case "fork", ():
            if os.fork() == 0:
                emit(id, "done", held=count_held(), pid=os.getpid())
                os.close(0)
                os.close(1)
                time.sleep(600)  # until the runner kills it
                os._exit(0)
        case _:
            raise ValueError(f"unknown command: {verb} {words}")


async def main():
    commands = asyncio.StreamReader()
    await asyncio.get_running_loop().connect_read_pipe(lambda: asyncio.StreamReaderProtocol(commands), sys.stdin)
    async for line in commands:
        obey(*line.decode().split())


asyncio.run(main())
