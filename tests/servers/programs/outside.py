"""A server for gRPC, or a client. outside.go describes the protocol."""

import os
import random
import subprocess
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import grpc
import requests

mode, address = sys.argv[1:3]
session = requests.Session()
check = grpc.insecure_channel(address).unary_unary("/grpc.health.v1.Health/Check")


def serve(request: bytes, _context: object) -> bytes:
    time.sleep(int(request[2:]) / 1000)
    return bytes([0x08, int(sys.argv[3])])


def call(ms: int) -> str:
    if mode == "http":
        return session.post(f"http://{address}/?ms={ms}", data="order").text
    if mode == "grpc":
        return f"pod {check(bytes([0x0A, len(str(ms))]) + str(ms).encode())[1]}"
    if mode == "curl":
        return subprocess.check_output(["curl", "-sSk", "--tlsv1.3", "-dx", f"https://{address}/?ms={ms}"], text=True)
    answer = subprocess.check_output(["redis-cli", "-u", f"redis://{address}", "get", "name"], text=True)
    time.sleep(ms / 1000)
    return answer.strip()


def work() -> None:
    while True:
        ms = 2400 if mode == "curl" else random.choice([5, 5, 5, 500])
        sent = time.time_ns() // 1_000_000
        try:
            answer = call(ms)
        except (OSError, grpc.RpcError, subprocess.CalledProcessError) as error:
            answer = repr(str(error))
        os.write(1, f"{sent} {time.time_ns() // 1_000_000 - ms} {answer}\n".encode())


if mode == "serve":
    methods = {"Check": grpc.unary_unary_rpc_method_handler(serve)}
    server = grpc.server(
        ThreadPoolExecutor(32), [grpc.method_handlers_generic_handler("grpc.health.v1.Health", methods)]
    )
    server.add_insecure_port(address)
    server.start()
    server.wait_for_termination()
else:
    for _ in range(3):
        threading.Thread(target=work).start()
    work()
