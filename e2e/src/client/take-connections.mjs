/**
 * Usage, with --eval on a database node: READY. Takes every connection of the local server as a superuser, including those that
 * become free later. Creates the file READY once the server is full, and exits when the server closes a connection.
 */
import { writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { setTimeout as delay } from "node:timers/promises";

const pg = createRequire("/run/lab/src/apps/lab/src/")("pg");
const tooManyConnections = "53300";

for (;;) {
  const client = new pg.Client({ host: "/run/postgresql", user: "postgres" });
  try {
    await client.connect();
    client.on("error", () => process.exit());
  } catch (error) {
    if (error.code !== tooManyConnections) throw error;
    writeFileSync(process.argv[1], "");
    await delay(200);
  }
}
