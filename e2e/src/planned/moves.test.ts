/** Many moves under pgbench, with a replica or a shared disk. */
import { expect, it } from "vitest";
import { cli } from "../cli.ts";
import { deploy, owner, steadyTraffic, waitForHealthyPair } from "../fleet.ts";
import { sql } from "../replicated/pair.ts";
import { withPgbench } from "./clients.ts";

it("fails no transaction in 100 moves, but some in a move without a pause", async () => {
  await steadyTraffic("stop");
  await waitForHealthyPair();
  const result = await withPgbench(async () => {
    for (let move = 0; move < 100; move += 1) {
      // Each promotion copies the current WAL segment, and with so few writes, the copies would fill the disk.
      await sql((await owner()) ?? "", "SELECT pg_switch_wal() FROM pg_replication_slots");
      expect(await cli(0, "move", "sql")).toMatch(
        /PgBouncer was paused for [\d.]+ s on web-1, web-2 and web-3/,
      );
    }
  });
  console.log(result);
  expect(result.errors).toEqual([]);
  expect(result.transactions).toBeGreaterThan(1_000);

  await deploy((yaml) => yaml.replace("pgbouncer: true", "pgbouncer: false"));
  const control = await withPgbench(async () => {
    for (let move = 0; move < 3; move += 1) await cli(0, "move", "sql");
  });
  console.log(control);
  expect(control.errors).not.toEqual([]);
  await deploy((yaml) => yaml.replace("pgbouncer: false", "pgbouncer: true"));
});
