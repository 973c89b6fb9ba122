/** The agent's watcher of one test node. Usage: `rest-watcher-program DIRECTORY`. */
import { mkdirSync } from "node:fs";
import { systemClock } from "@bulkhead/runtime";
import { RestWatcher } from "../rest/rest-watcher.ts";

const directories = { resourceAgents: `${process.argv[2]}/run`, own: `${process.argv[2]}/bulkhead` };
mkdirSync(directories.own, { recursive: true });
const watcher = new RestWatcher({ id: "sql.db", clock: systemClock, directories });
process.on("SIGTERM", () => watcher.stop());
