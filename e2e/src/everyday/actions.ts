/** The tasks that change the site. */
import { randomInt } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Page } from "@playwright/test";
import { parseDocument } from "yaml";
import { owner } from "../fleet.ts";
import { data, outputOf, until } from "../system.ts";
import * as floors from "./floors.ts";
import { api, command, database, finish, type Job, job, open, secondsOf, type Task } from "./task.ts";

const file = join(data, "everyday.yaml");
const unique = (): string => `n${randomInt(2 ** 32)}`;
/** A drain allows this long for handshakes in progress, and a release watches its last host for this long. */
const timersS = { drain: 1, watch: 2 };

let draft = "";

async function edit(path: string, value: unknown): Promise<void> {
  const fleet = parseDocument((await api<{ yaml: string }>("intent/current")).yaml);
  fleet.setIn(path.split("."), value);
  draft = String(fleet);
  writeFileSync(file, draft);
}

const plan = (): Promise<{ id: string; hash: string }> => api("plans/create", { yaml: draft });

const apply: Task["through"] = {
  command: () => command(`apply -f ${file} --yes`),
  async API() {
    const { id: planId, hash } = await plan();
    await job("deployments/start", { planId, hash, confirm: true });
  },
};

const changeWeight = (): Promise<void> => edit("wlbs.web.rules.site.weights", { "web-2": randomInt(1, 100) });

async function move(): Promise<void> {
  const order = { verb: "move", object: { kind: "group", name: "sql" } };
  const { id } = await api<Job>("mscs/command", { cluster: "data", order, confirm: true });
  const { state, message } = await api<Job>(`mscs/waitForOperation?cluster=data&id=${id}&timeoutS=50`);
  if (state !== "done") throw new Error(`The move is ${state}: ${message}`);
}

async function moveInConsole(page: Page): Promise<number> {
  const to = (await owner()) === "db-1" ? "db-2" : "db-1";
  await open(page, "/services?id=data/sql");
  await page.getByRole("button", { name: `Move group to ${to}` }).click();
  await page.getByRole("dialog").getByRole("button", { name: /^Move/ }).click();
  return secondsOf(() =>
    page.getByRole("dialog").getByText(`is online on ${to}`).first().waitFor({ timeout: 90_000 }),
  );
}

const maintenance = async (): Promise<Job | undefined> =>
  (await api<Job[]>("jobs/list?kind=maintenance&state=running"))[0];

/** The restored server is the first that takes writes on a later timeline. The job then still has to copy the replica. */
async function restoreUntilServed(): Promise<number> {
  const timeline = "SELECT left(pg_walfile_name(pg_current_wal_lsn()), 8)";
  const [node, before] = [(await owner()) ?? "", await floors.sql(timeline)];
  const restoring = command("database restore sql --to latest --yes");
  const wait = `for try in $(seq 2000); do now=$(psql -XqAtc "${timeline}") && [ "$now" != ${before.trim()} ] && exit; sleep 0.25; done; exit 1`;
  const served = async (): Promise<void> => {
    await floors.asPostgres(node, wait);
    await outputOf("client", [
      "timeout",
      "60",
      "sh",
      "-c",
      "until pg_isready -h 10.77.0.50; do sleep 0.1; done",
    ]);
  };
  const [seconds] = await Promise.all([secondsOf(served), restoring]);
  for (const each of ["db-1", "db-2"])
    await floors.asPostgres(each, "rm -rf /var/lib/postgresql/*/main.old-*");
  return seconds;
}

export async function prepareActions(): Promise<void> {
  const script = "echo '#!/bin/sh' >/etc/bulkhead/release; chmod 755 /etc/bulkhead/release";
  for (const host of ["web-1", "web-2", "web-3"]) await outputOf(host, ["sh", "-c", script]);
  await command("database create sql everyday");
  const isIdle = async (): Promise<boolean> => (await api<Job[]>("jobs/list?state=running")).length === 0;
  const hasBackup = async (): Promise<boolean> => (await api<Job[]>("jobs/list?kind=backup")).length > 0;
  await until("the first backup", async () => ((await hasBackup()) && (await isIdle())) || null, 300_000);
  // Each machine counts its updates once, and they all share the CPUs.
  const isCounted = async (): Promise<boolean> =>
    !JSON.stringify(await api("nodes/usage")).includes('"counting"');
  await until("the machines to count their updates", async () => (await isCounted()) || null, 180_000);
}

const actions: Omit<Task, "rounds">[] = [
  {
    name: "plan",
    goal: 1,
    prepare: changeWeight,
    through: { command: () => command(`plan -f ${file}`), API: plan },
  },
  { name: "apply a weight", goal: 6, prepare: changeWeight, through: apply },
  {
    name: "apply a setting",
    goal: 6,
    prepare: () =>
      edit("mscs.data.groups.sql.resources.db.settings", { work_mem: `${randomInt(4000, 9000)}kB` }),
    through: apply,
    floor: () => floors.sql("ALTER SYSTEM RESET work_mem; SELECT pg_reload_conf()"),
  },
  {
    name: "create a database",
    goal: 2,
    through: {
      command: () => command(`database create sql ${unique()}`),
      API: () => api("databases/create", { ...database, name: unique() }),
    },
    floor: () => floors.sql(`CREATE ROLE ${unique()} PASSWORD 'x'; CREATE DATABASE ${unique()}`),
  },
  {
    name: "password",
    through: {
      command: () => command("database password sql everyday"),
      API: () => api("databases/changePassword", { ...database, name: "everyday" }),
    },
    floor: () => floors.sql("ALTER ROLE everyday PASSWORD 'x'"),
  },
  {
    name: "move",
    goal: 4,
    through: { command: () => command("move sql --yes"), API: move, console: moveInConsole },
    floor: floors.switchOver,
  },
  {
    name: "restart",
    goal: 12,
    through: { command: () => command("restart sql --yes"), API: () => job("databases/restart", database) },
    floor: async () => 2 * (await floors.switchOver()),
  },
  {
    name: "maintain",
    goal: 2,
    prepare: async () => (await maintenance()) && command("maintain web-2 --done"),
    through: {
      command: () => command("maintain web-2 --yes"),
      API: () => job("patch/start", { targets: ["web-2"], update: "manual" }),
    },
    floor: async () => timersS.drain,
  },
  {
    name: "maintain --done",
    goal: 3,
    prepare: async () => (await maintenance()) ?? command("maintain web-2 --yes"),
    through: {
      command: () => command("maintain web-2 --done"),
      async API() {
        const { id = "" } = (await maintenance()) ?? {};
        await api("patch/finish", { id });
        await until("the maintenance to end", async () =>
          (await finish({ id })).state === "done" ? true : null,
        );
      },
    },
  },
  {
    name: "release",
    goal: 10,
    through: {
      command: () => command(`release web ${unique()} --from v0 --yes`),
      API: () => job("releases/start", { cluster: "web", version: unique(), from: "v0" }),
    },
    floor: async () => 3 * timersS.drain + timersS.watch,
  },
  {
    name: "backup and its test",
    through: { command: () => command("database backup sql") },
    floor: async () => (await secondsOf(floors.backUp)) + (await floors.restore()),
  },
  { name: "restore, until served", through: { command: restoreUntilServed }, floor: floors.restore },
];

export const actionTasks: Task[] = actions.map((task) => ({ ...task, rounds: 1 }));
