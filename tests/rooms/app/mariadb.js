// Runs a statement with the command-line client of MariaDB, which prints both counts that a driver can report.
import { execFile } from "node:child_process";
import { promisify } from "node:util";

/** Returns the rows of a query, or how many rows an update has found and how many it has changed. */
export async function onMariaDb(socket, sql) {
    const isQuery = /^\s*SELECT/.test(sql);
    const options = ["--no-defaults", `--socket=${socket}`, "--batch", ...(isQuery ? [] : ["-vv"])];
    const { stdout } = await promisify(execFile)("mariadb", [...options, `--execute=${sql}`, "test"]);
    if (!isQuery) {
        const [, found, changed] = /Rows matched: (\d+) +Changed: (\d+)/.exec(stdout) ?? [];
        return { found: Number(found), changed: Number(changed) };
    }
    const [names, ...rows] = stdout.split("\n").slice(0, -1).map((line) => line.split("\t"));
    const toRow = (cells) => Object.fromEntries(cells.map((cell, i) => [names[i], cell === "NULL" ? null : cell]));
    return { rows: rows.map(toRow) };
}
