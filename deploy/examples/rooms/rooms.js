// The rooms of one shard. Each block has its own Hocuspocus, so no document in memory outlives its fencing token.
import { addAbortSignal } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { aborted } from "node:util";
import { Server } from "@hocuspocus/server";
import { encodeStateAsUpdate } from "yjs";
import { StaleToken } from "./store.js";

// Hocuspocus starts to store an edit after at most debounce + maxDebounce, which is 2 s.
export const STORING = { debounce: 1000, maxDebounce: 1000 };
// So an edit is accepted only if the shard is guaranteed for longer. This must stay below half of the TTL.
const GUARANTEE_NEEDED_MS = 4000;

/**
 * @param {import("@synod/client").Shard} shard
 * @param {import("./store.js").Store} store
 */
export function serveRooms(shard, store) {
  const refused = new AbortController();
  const stop = AbortSignal.any([shard.signal, refused.signal]);

  /**
   * Waits through an outage of the database. Hocuspocus repeats nothing: after an error, it would leave the client
   * without its document, or unload edits that are not stored.
   * @template T
   * @param {() => Promise<T>} call
   * @param {() => boolean} isNeeded
   */
  async function repeat(call, isNeeded) {
    for (; ; await sleep(500)) {
      try {
        return await call();
      } catch (error) {
        if (error instanceof StaleToken) refused.abort(error);
        if (error instanceof StaleToken || !isNeeded()) throw error;
        console.error(`Shard ${shard.number} waits for the database: ${error}`);
      }
    }
  }

  const server = new Server({
    ...STORING,
    // Add your onAuthenticate here.
    async onConnect({ documentName, requestParameters }) {
      // The connection was routed by its URL, so another document may belong to another replica.
      if (documentName !== requestParameters.get("room")) throw new Error("The document differs from ?room=.");
    },
    onLoadDocument: ({ documentName }) => repeat(() => store.load(documentName), () => !stop.aborted),
    async beforeHandleMessage() {
      // This reads the clock, so it also stops a process that was frozen and has not got its signal yet.
      while (shard.guaranteedForMs < GUARANTEE_NEEDED_MS && !stop.aborted) await sleep(100);
      stop.throwIfAborted();
    },
    async onStoreDocument({ documentName, document }) {
      // A shard that moves is still held, so its next owner waits for this write.
      await repeat(() => store.save(documentName, encodeStateAsUpdate(document)), () => shard.held)
        // After an error in this hook, the document would stay loaded, and destroy() would never end.
        .catch((error) => console.error(`The last edits of ${JSON.stringify(documentName)} are not stored: ${error}`));
    },
  });

  return {
    /**
     * Takes a connection, unless the block is ending. The signal closes the socket, which Hocuspocus leaves open.
     * @param {import("node:http").IncomingMessage} request
     * @param {import("node:stream").Duplex} socket
     * @param {Buffer} head
     */
    accept: (request, socket, head) =>
      !stop.aborted && server.httpServer.emit("upgrade", request, addAbortSignal(stop, socket), head),

    /** Resolves when all documents are stored and unloaded. A refused token fails the block, so the group shows it. */
    ended: aborted(stop, server).then(async () => {
      await server.destroy();
      await server["crossws"].close(); // destroy() leaves the timer of this private field running
      refused.signal.throwIfAborted();
    }),
  };
}
