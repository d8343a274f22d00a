import { hash } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import express from "express";

const isAgent = (request) =>
  hash("sha256", request.get("Synod-Secret") ?? "") === hash("sha256", process.env.SYNOD_JOB_SECRET || null);

express()
  .get("/jobs/report", async (request, response) => {
    if (!isAgent(request)) return response.sendStatus(403);
    await sleep(2000);
    response.send("done");
  })
  .listen(3000);
