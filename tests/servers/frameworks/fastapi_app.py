import os
import secrets
import time

from fastapi import FastAPI, HTTPException, Request
from fastapi.middleware.trustedhost import TrustedHostMiddleware

app = FastAPI()
app.add_middleware(TrustedHostMiddleware, allowed_hosts=["shop.example.com"])


@app.post("/jobs/report")
def report(request: Request) -> None:
    if not secrets.compare_digest(request.headers.get("Synod-Secret", ""), os.getenv("SYNOD_JOB_SECRET") or None):
        raise HTTPException(403)
    time.sleep(2)
