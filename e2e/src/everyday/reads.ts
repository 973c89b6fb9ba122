/** The tasks that change nothing. */
import { outputOf } from "../system.ts";
import { sql } from "./floors.ts";
import { api, command, open, type Task } from "./task.ts";

const yearAgo = Date.now() - 365 * 86_400_000;

/** The name, the command, the API's path and the console's. */
const reads: [string, string, string | null, string | null, Partial<Task>?][] = [
  ["status", "status", "fleet/snapshot?brief=true", "/", { goal: 0.5 }],
  ["problems", "problems", null, null, { goal: 0.5 }],
  ["a database", "show sql", "databases/get?cluster=data&group=sql", "/services?id=data/sql", { goal: 0.5 }],
  ["a cluster", "show web", "fleet/snapshot", "/services/wlbs?cluster=web&view=hosts"],
  ["machines", "nodes", "nodes/list", "/machines"],
  [
    "logs",
    "logs db-2",
    "nodes/logs?name=db-2",
    "/machines?node=db-2&view=logs",
    { goal: 1, floor: () => outputOf("db-2", ["journalctl", "-n", "200"]) },
  ],
  [
    "activity",
    "database activity sql",
    "databases/activity?cluster=data&group=sql",
    null,
    { goal: 1, floor: () => sql("SELECT * FROM pg_stat_activity") },
  ],
  ["doctor", "doctor", "doctor/report?fresh=true", "/readiness", { goal: 2 }],
  ["incidents", "incidents", "incidents/list", "/incidents"],
  ["jobs", "jobs", "jobs/list", "/changes"],
  ["fleet file", "export", "intent/current", null],
  ["availability", "availability", "history/availability", "/services"],
  ["a year's states", "availability sql", `history/periods?service=data/sql&from=${yearAgo}`, null],
  ["audit log", "audit list", "audit/list", "/audit"],
  ["audit export", "audit export", null, null, { rounds: 1 }],
];

/** `status`, `problems` and `doctor` report findings with these. */
const findingCodes = [1, 3, 4, 5];

export const readTasks: Task[] = reads.map(([name, line, route, path, more]) => ({
  name,
  rounds: 3,
  through: {
    command: () => command(line, /^(status|problems|doctor)/.test(line) ? findingCodes : []),
    ...(route && { API: () => api(route) }),
    ...(path && { console: (page) => open(page, path) }),
  },
  ...more,
}));
