/**
 * Adds a year of audit events, and 32 simulated hosts, to a running controller. Arguments: its URL, its database's URL, and an enrollment
 * token for each host of `clustersOf(32)`. It prints one line once they are connected, and exits when its input closes.
 */
import { once } from "node:events";
import { fillLog } from "@bulkhead/db/testing/bench/fill";
import { Agents } from "./agents.ts";
import { clustersOf } from "./fleet.ts";
import { makeReports } from "./host-reports.ts";

const [baseUrl = "", databaseUrl = "", ...tokens] = process.argv.slice(2);

await fillLog(databaseUrl, 100_000);
const agents = new Agents();
const machines = clustersOf(tokens.length)
  .flatMap(({ hosts }) => hosts)
  .map(({ address }, index) => ({ address, token: tokens[index] ?? "", from: `127.1.0.${index + 1}` }));
await agents.join({ baseUrl, reports: makeReports(), machines });
console.log("joined");
await once(process.stdin.resume(), "end");
await agents.end();
