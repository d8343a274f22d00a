// A server for HTTP, or a client. outside.go describes the protocol.
import fs from "node:fs";
import http from "node:http";
import https from "node:https";
import { text } from "node:stream/consumers";
import grpc from "@grpc/grpc-js";

const [mode, address, pod] = process.argv.slice(2);

function serve(request, response) {
  const ms = Number(new URL(request.url, "http://server").searchParams.get("ms"));
  request.resume().on("end", () => setTimeout(() => response.end(`pod ${pod}`), ms));
}

const channel = new grpc.Client(address, grpc.credentials.createInsecure());
const calls = {
  fetch: async (ms) => (await fetch(`http://${address}/?ms=${ms}`, { method: "POST", body: "order" })).text(),
  http: (ms) =>
    new Promise((resolve, reject) => {
      http.request(`http://${address}/?ms=${ms}`, { method: "POST" }, resolve).on("error", reject).end("order");
    }).then(text),
  grpc: (ms) =>
    new Promise((resolve, reject) => {
      const encode = (service) => Buffer.from([0x0a, service.length, ...Buffer.from(service)]);
      const done = (error, number) => (error ? reject(error) : resolve(`pod ${number}`));
      channel.makeUnaryRequest("/grpc.health.v1.Health/Check", encode, (bytes) => bytes[1], String(ms), done);
    }),
};

async function work() {
  for (;;) {
    const ms = Math.random() < 0.25 ? 500 : 5;
    const sent = Date.now();
    const answer = await calls[mode](ms).catch((error) => JSON.stringify(String(error.cause ?? error)));
    console.log(`${sent} ${Date.now() - ms} ${answer}`);
  }
}

if (mode === "serve") {
  const server = fs.existsSync("key.pem")
    ? https.createServer({ key: fs.readFileSync("key.pem"), cert: fs.readFileSync("cert.pem") }, serve)
    : http.createServer(serve);
  server.listen(...address.split(":").reverse());
} else {
  await Promise.all([work(), work(), work(), work()]);
}
