import assert from "node:assert/strict";
import { createInterface } from "node:readline";
import { Client } from "@synod/client";
import { listen, logged, PATIENCE_MS, until } from "./fixture.js";

/** A sidecar that answers only `open` and `ping` by itself, and refuses each call. */
export async function startScript(t, { ttlMs = 3_600_000 } = {}) {
  const [requests, opens] = [[], []];
  let [pings, send] = [0, undefined];
  const { endpoint } = await listen(t, (socket) => {
    t.after(() => socket.destroy());
    createInterface(socket).on("error", () => {}).on("line", (line) => {
      if (line.startsWith("POST ")) socket.end(`HTTP/1.1 403 Forbidden\r\n\r\n${JSON.stringify({ error: { reason: "PERMISSION_DENIED" } })}`);
      if (socket.writableEnded) return;
      if (!line) send = (...messages) => socket.write(messages.map((message) => `${JSON.stringify(message)}\n`).join(""));
      if (!line) socket.write("HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: synod-hold\r\n\r\n");
      if (!line.startsWith("{")) return;
      const { open, ping, close, ...request } = JSON.parse(line);
      if (ping) pings++;
      if (open) opens.push(open);
      if (open) send({ opened: { sessionId: "0" } });
      else if (ping) send({ pong: { ...ping, guaranteedFor: "3600s" } });
      else if (close) socket.end();
      else requests.push(request);
    });
  });
  const lines = logged;
  const next = () => until(() => requests.length).then(() => requests.shift());
  const script = {
    requests,
    opens,
    next,
    send: (...messages) => send(...messages),
    client: new Client({ endpoint, ttlMs, timeoutMs: PATIENCE_MS, log: (line) => lines.push(line) }),
    hold: async () => (await next()).hold.id,
    grant: (id, attempt = 1) => (send({ granted: { id, fencingToken: id, planned: "1970-01-01T00:01:00Z", attempt } }), id),
    end: (id, reason = "DROPPED", code = "OK") => send({ ended: { id, reason, code, message: "" } }),
    async expectDrop(id, outcome) {
      const { drop } = await next();
      assert.deepEqual([drop.id, drop.outcome], [id, `JOB_OUTCOME_${outcome}`]);
    },
    confirm: (id, outcome) => script.expectDrop(id, outcome).then(() => script.end(id)),
    /** A client that closes its session sends no further ping. */
    staysOpen(count = 2, before = pings) {
      return until(() => pings >= before + count);
    },
  };
  return script;
}
