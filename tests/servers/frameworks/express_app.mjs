import { createHash, timingSafeEqual } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import express from "express";

const digest = (text = "") => createHash("sha256").update(text).digest();

express()
  .get("/jobs/report", async (request, response) => {
    if (!timingSafeEqual(digest(request.get("Authorization")), digest(`Bearer ${process.env.TOKEN}`))) {
      return response.sendStatus(401);
    }
    await sleep(2000);
    response.send("done");
  })
  .listen(3000);
