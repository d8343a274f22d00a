// Two ways to keep the documents in PostgreSQL, so that a previous owner cannot overwrite newer edits.
import pg from "pg";
import { applyUpdate, Doc, encodeStateAsUpdate } from "yjs";

/**
 * @typedef {object} Store
 * @property {(name: string) => Promise<Uint8Array | null>} load
 * @property {(name: string, state: Uint8Array) => Promise<unknown>} save
 */

// Without these limits, one silent connection would stop its room for good, as after a failover of the database.
// query_timeout only closes the socket, and a statement that waits for a lock would keep its connection on the server.
// So the server ends it first. Behind PgBouncer, set statement_timeout on the role instead (docs/use/rooms.md).
const limits = { connectionTimeoutMillis: 5000, query_timeout: 5000, statement_timeout: 4000 };
export const db = new pg.Pool({ connectionString: process.env.DATABASE_URL, max: 4, ...limits });
db.on("error", (error) => console.error(`A connection to the database has ended: ${error}`));

export class StaleToken extends Error {}

export async function createTable() {
  // Without the lock, this fails if two replicas start at the same time.
  await db.query(`SELECT pg_advisory_xact_lock(hashtext('rooms'));
    CREATE TABLE IF NOT EXISTS rooms (name text PRIMARY KEY, state bytea, token bigint NOT NULL DEFAULT 0,
      serial bigint NOT NULL DEFAULT 0)`);
}

/**
 * Refuses a previous owner. A load stores the token too, or that owner could still write after it.
 * @param {bigint} token
 * @returns {Store}
 */
export function fencedStore(token) {
  let serial = 0; // a write that has timed out can still arrive after a newer one with the same token

  /**
   * @param {string} name
   * @param {Uint8Array | null} state
   */
  async function write(name, state) {
    const { rows } = await db.query(
      `INSERT INTO rooms VALUES ($1, $2, $3, $4)
       ON CONFLICT (name) DO UPDATE SET state = coalesce($2, rooms.state), token = $3, serial = $4
       WHERE (rooms.token, rooms.serial) <= ($3, $4)
       RETURNING CASE WHEN $2 IS NULL THEN state END AS state`,
      [name, state, token, ++serial],
    );
    if (!rows.length) throw new StaleToken(`The room ${JSON.stringify(name)} has a greater token than ${token}.`);
    return rows[0].state;
  }
  return { load: (name) => write(name, null), save: write };
}

/**
 * Only a document discards deleted content. The result of mergeUpdates would keep it, and grow without end.
 * @param {Uint8Array[]} states
 */
function merge(...states) {
  const document = new Doc();
  for (const state of states) applyUpdate(document, state);
  return encodeStateAsUpdate(document);
}

/**
 * Adds the edits of any owner to the stored document. Yjs can merge them in any order, so this needs no token.
 * @type {Store}
 */
export const mergingStore = {
  load: async (name) => (await db.query("SELECT state FROM rooms WHERE name = $1", [name])).rows[0]?.state ?? null,
  async save(name, state) {
    for (;;) {
      const stored = await mergingStore.load(name);
      const { rowCount } = await db.query(
        `INSERT INTO rooms VALUES ($1, $2)
         ON CONFLICT (name) DO UPDATE SET state = $2 WHERE rooms.state IS NOT DISTINCT FROM $3`,
        [name, stored ? merge(stored, state) : state, stored],
      );
      if (rowCount) return;
    }
  },
};
