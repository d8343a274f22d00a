import os
import secrets
import time
from typing import Annotated

from fastapi import FastAPI, Header, HTTPException
from fastapi.middleware.trustedhost import TrustedHostMiddleware

app = FastAPI()
app.add_middleware(TrustedHostMiddleware, allowed_hosts=["shop.example.com"])


@app.post("/jobs/report")
def report(authorization: Annotated[str, Header()]) -> None:
    if not secrets.compare_digest(authorization, "Bearer " + os.environ["TOKEN"]):
        raise HTTPException(401)
    time.sleep(2)
