/** The commands for databases, against a stand-in for the controller. */
import { Readable } from "node:stream";
import type { Survey } from "@bulkhead/core/proposal";
import { parseFleet } from "@bulkhead/spec";
import { valueAt } from "@bulkhead/spec/document";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import type { Api } from "../../connect.ts";
import { toFailure } from "../../failure.ts";
import { loadNames, resolveArguments } from "../../fleet-names.ts";
import { buildProgram } from "../../program.ts";
import { Session } from "../../session.ts";
import { namedObjects } from "../../testing/named-fleet.ts";
import type { Database } from "./find.ts";
import { databaseText } from "./format.ts";

const fleetFile = `version: 1
mscs:
  data:
    nodes: [db-1, db-2]
    witness: witness-1 # the third vote
    groups:
      sql:
        resources:
          ip: { type: ipAddress, address: 10.0.1.100/24 }
          db: { type: replicatedPostgresql, dependsOn: [ip] }
`;
const group = ["mscs", "data", "groups", "sql"];
const target = { cluster: "data", group: "sql" };
const uri = "postgresql://app:pw@10.0.1.100:5432/app";
const status = {
  version: "17.2",
  isPrimary: true,
  startedAt: 0,
  dataDir: "/data",
  disk: { bytes: 1e10, freeBytes: 75e8 },
  databases: [{ name: "app", owner: "app", bytes: 8e6 }],
  connections: 4,
  connectionLimit: 97,
  transactions: 0,
  oldestTransaction: { seconds: 180, user: "app", database: "app" },
  lagBytes: null,
  isCurrent: true,
  pendingRestart: ["max_connections"],
  overrides: [],
};
const plain: Database = {
  ...target,
  resource: "db",
  port: 5432,
  addresses: ["10.0.1.100"],
  servers: [
    { node: "db-2", role: "primary", status, readAt: 0, error: null },
    { node: "db-1", role: null, status: null, readAt: null, error: "db-1 is offline." },
  ],
  connections: [{ database: "app", user: "app", uri: "postgresql://app@10.0.1.100:5432/app" }],
  transactionsPerSecond: 12,
  logName: "postgresql:sql.db",
  following: null,
  backup: null,
};
const managed = {
  machine: "witness-1",
  place: "/backups",
  lastTest: null,
  restorable: null,
  obstacle: null,
  lastFailure: null,
  runningJob: null,
};
const same = { findings: [], settings: {}, clients: null };
const proven = { ...managed, lastTest: { passedAt: 2_000, durationMs: 9_000, job: "test" } };
const job = (id: string) => ({
  id,
  title: id,
  state: id === "bad" ? "failed" : "done",
  message: null,
  steps: [],
});

const roles = { "db-1": "postgresql", "db-2": "postgresql", "witness-1": "witness" };
const machines = Object.keys(roles).map((name, at) => ({
  name,
  online: true,
  role: null,
  cluster: null,
  addresses: [{ interface: "eth0", address: `10.0.1.${at + 1}`, prefixLength: 24 }],
}));
const surveys = Object.entries(roles).map(([node, role]) => ({
  node,
  survey: {
    role,
    preparedFor: role === "witness" ? ["witness"] : ["mscs"],
    servers: [],
    hasHomePage: false,
    postgresql: role === "witness" ? [] : ["17"],
    addressHolder: null,
  } as Survey,
}));

let calls: [string, unknown][];
let answers: Record<string, (input: never) => unknown>;
const sent = (path: string) => calls.filter(([name]) => name === path).map(([, value]) => value as never);
const planned = (): string => (sent("plans.create")[0]! as { yaml: string }).yaml;

/** The database has each view in turn, and then keeps the last. */
function views(...all: Partial<Database>[]): void {
  answers["databases.get"] = () => ({ ...plain, ...(all.length > 1 ? all.shift() : all[0]) });
}

beforeEach(() => {
  calls = [];
  answers = {
    "fleet.names": () => namedObjects,
    "intent.current": () => ({ yaml: fleetFile, planHash: "base" }),
    "secrets.list": () => [],
    "plans.create": () => ({ problems: [], report: { plan: { changes: [] }, refusals: [] } }),
    "deployments.start": () => ({ id: "deployment", state: "done", startedAt: 1_000, why: null, nodes: [] }),
    "jobs.get": ({ id }) => job(id),
    "databases.create": () => ({ uri, loginError: null }),
    "databases.planRestore": () => ({ backupAt: 0, bytes: 1, consequences: ["Later commits are lost."] }),
    "fleet.snapshot": () => {
      const instances = sent("mscs.command").length > 0 ? [] : [{ role: "primary" }];
      const resources = [
        { name: "db", type: "ocf:bulkhead:replicated-postgresql", owner: "db-2", instances },
      ];
      const groups = [{ name: "sql", resources: [{ name: "db", type: "replicatedPostgresql" }] }];
      const nodes = [{ name: "db-1" }, { name: "db-2" }];
      return { mscs: [{ name: "data", nodes, groups, view: { groups: [{ name: "sql", resources }] } }] };
    },
    "mscs.command": ({ order }) => ({ order, state: "done", steps: [], endedAt: null }),
    "nodes.list": () => machines,
    "nodes.survey": () => surveys,
    "nodes.logs": () => ({ lines: [] }),
    "databases.planCutover": () => same,
  };
  for (const verb of ["backUp", "restore", "follow", "cutOver", "restart", "enableChecksums"])
    answers[`databases.${verb}`] = () => job(verb);
  views({});
});
afterEach(() => {
  vi.restoreAllMocks();
  process.exitCode = undefined;
});

const apiAt = (path: string[]): unknown =>
  new Proxy(() => {}, {
    get: (_, key: string) => apiAt([...path, key]),
    async apply(_, __, [value]) {
      const name = path.slice(0, -1).join(".");
      calls.push([name, value]);
      return answers[name]?.(value as never);
    },
  });

async function bulkhead(line: string, stdin = ""): Promise<{ code: unknown; out: string; err: string }> {
  vi.spyOn(process, "stdin", "get").mockReturnValue(Readable.from([Buffer.from(stdin)]) as never);
  const written = { stdout: "", stderr: "" };
  for (const stream of ["stdout", "stderr"] as const)
    vi.spyOn(process[stream], "write").mockImplementation((text) =>
      Boolean((written[stream] += String(text))),
    );
  const session = new Session();
  session.api = () => apiAt([]) as Api;
  const program = buildProgram(session);
  program.hook("preAction", (_, action) => resolveArguments(action, () => loadNames(session)));
  process.exitCode = 0;
  await program.parseAsync(line.split(" "), { from: "user" }).catch((error: unknown) => {
    const { message, exitCode } = toFailure(error, null);
    written.stderr += message;
    process.exitCode = exitCode;
  });
  return { code: process.exitCode, out: written.stdout, err: written.stderr };
}

it("create prints only the connection string to stdout, and fails if the login does", async () => {
  expect(await bulkhead("database create SQL app")).toMatchObject({ code: 0, out: `${uri}\n` });
  expect(sent("databases.create")).toEqual([{ ...target, name: "app", isForReplication: false }]);
  answers["databases.create"] = () => ({ uri, loginError: "no pg_hba.conf entry" });
  expect(await bulkhead("database create sql app")).toMatchObject({ code: 1, out: `${uri}\n` });
});

describe("backup", () => {
  it("sets up the witness, shows the key once, and follows the first backup and its test", async () => {
    const running = (runningJob: string) => ({ backup: { ...managed, runningJob } });
    views({}, { backup: managed }, running("first"), { backup: managed }, running("test"), {
      backup: proven,
    });
    const { code, out, err } = await bulkhead("database backup sql --json");
    const [{ value, ...secret }] = sent("secrets.set") as unknown as [{ value: string }];
    expect([code, secret]).toEqual([0, { name: "backup-key-sql", cluster: "data" }]);
    expect((out + err).split(value)).toHaveLength(2);
    expect(JSON.parse(out).jobs).toMatchObject([{ id: "first" }, { id: "test" }]);
    expect(valueAt(planned(), [...group, "backup"])).toMatchObject({ machine: "witness-1" });
    expect(planned()).toContain("# the third vote");
    expect(parseFleet(planned())).toHaveProperty("ok", true);
  });

  it("is not satisfied by an older test, and stops at a failed job", async () => {
    const lastTest = { ...proven.lastTest, passedAt: 500 };
    views({}, { backup: { ...managed, lastTest, lastFailure: { at: 2_000, message: "", job: "bad" } } });
    expect(await bulkhead("database backup sql")).toMatchObject({
      code: 1,
      out: expect.stringContaining("bad: failed"),
    });
  });

  it("changes the stanza, and says at once if that one has another database", async () => {
    views({ backup: managed }, { backup: { ...managed, obstacle: "It has another database." } });
    const endings = [{ what: "the earlier backups of data/sql", text: "they move" }];
    answers["plans.create"] = () => ({
      problems: [],
      report: { plan: { changes: [] }, refusals: [], endings },
    });
    expect((await bulkhead("database backup sql --stanza moved")).err).toContain("with --yes");
    expect(sent("deployments.start")).toEqual([]);
    const { code, err } = await bulkhead("database backup sql --stanza moved --yes");
    expect([code, err]).toEqual([1, expect.stringContaining("none is taken. It has another database.")]);
    expect(valueAt(planned(), [...group, "backup", "stanza"])).toBe("moved");
  });

  it("never replaces the key of an earlier attempt, and reads the S3 key from stdin", async () => {
    views({}, { backup: proven });
    answers["secrets.list"] = () => [{ name: "backup-key-sql", cluster: "data" }];
    await bulkhead(
      "database backup sql --s3-endpoint https://s3.test/ --s3-bucket b --s3-access-key id",
      "s3cret\n",
    );
    expect(sent("secrets.set")).toEqual([{ name: "backup-s3-sql", cluster: "data", value: "s3cret" }]);
    expect(valueAt(planned(), [...group, "backup", "s3", "endpoint"])).toBe("s3.test");
    expect(parseFleet(planned())).toHaveProperty("ok", true);
  });

  it("removes the key, unseen, if the plan is refused", async () => {
    answers["plans.create"] = () => ({ problems: [], report: { plan: null, refusals: [] } });
    expect(await bulkhead("database backup sql")).toMatchObject({ code: 1, err: "" });
    expect(sent("secrets.remove")).toEqual([{ name: "backup-key-sql", cluster: "data" }]);
  });

  it("takes a backup once it is set up, and then refuses the options of the setup", async () => {
    views({ backup: managed });
    expect((await bulkhead("database backup sql --directory /other")).code).toBe(2);
    await bulkhead("database backup sql");
    await bulkhead("database test-restore sql");
    expect(sent("databases.backUp")).toEqual([false, true].map((testOnly) => ({ ...target, testOnly })));
  });
});

it.each([
  [
    "database restore sql --to latest",
    "restore",
    { at: null, confirm: "data/sql" },
    "Later commits are lost",
  ],
  [
    "database restore sql --to 2026-12-15T14:30:05Z",
    "restore",
    { at: Date.UTC(2026, 11, 15, 14, 30, 5) },
    "lost",
  ],
  ["database cutover sql --source-lost", "cutOver", { isSourceLost: true }, "both take writes"],
  ["database follow sql --host old --user copy", "follow", {}, "replaces all data"],
])("%s says what is lost, and needs --yes in a script", async (...[line, verb, request, loss]) => {
  expect(await bulkhead(line, "pw")).toMatchObject({ code: 1, err: expect.stringContaining(loss) });
  expect([...sent(`databases.${verb}`), ...sent("deployments.start")]).toEqual([]);
  expect((await bulkhead(`${line} --yes`, "pw")).code).toBe(0);
  expect(sent(`databases.${verb}`)).toMatchObject([{ ...target, ...request }]);
});

it("a cutover needs --yes in a script", async () => {
  views({ following: { source: "old", state: "streaming", lagBytes: 0 } });
  expect(await bulkhead("database cutover sql")).toMatchObject({
    code: 1,
    err: expect.stringContaining("for good"),
  });
  expect(sent("databases.cutOver")).toEqual([]);
  expect((await bulkhead("database cutover sql --yes")).code).toBe(0);
});

it("follow takes a database with its own data offline, and back online if the copy is refused", async () => {
  answers["databases.follow"] = () => {
    throw Object.assign(new Error("db-1 is offline."), { data: { httpStatus: 409 } });
  };
  expect((await bulkhead("database follow sql --host old --user copy --yes", "pw")).code).toBe(1);
  expect(sent("mscs.command")).toMatchObject([{ order: { verb: "offline" } }, { order: { verb: "online" } }]);
});

it("follow leaves a database online if its source is refused", async () => {
  answers["databases.planFollow"] = () => {
    throw Object.assign(new Error("The source has no role postgres."), { data: { httpStatus: 409 } });
  };
  expect((await bulkhead("database follow sql --host old --user copy --yes", "pw")).code).toBe(1);
  expect([...sent("mscs.command"), ...sent("databases.follow")]).toEqual([]);
});

it.each(["database follow sql --host old --user copy --yes", "database cutover sql --prepare --yes"])(
  "%s declares the source's settings and clients",
  async (line) => {
    const carried = { settings: { timezone: "Europe/Berlin" }, clients: ["host all all samenet md5"] };
    const plans = [{ ...same, ...carried }, same];
    answers["databases.planCutover"] = () => plans.shift();
    expect((await bulkhead(line, "pw")).code).toBe(0);
    const { yaml } = sent("plans.create").at(-1) as unknown as { yaml: string };
    expect(valueAt(yaml, [...group, "resources", "db"])).toMatchObject(carried);
    expect([plans, sent("databases.cutOver")]).toEqual([[], []]);
  },
);

it("cutover --prepare fails while something differs", async () => {
  const findings = [{ isError: true, message: "The source has a slot.", fix: "Drop it." }];
  answers["databases.planCutover"] = () => ({ ...same, findings });
  expect(await bulkhead("database cutover sql --prepare")).toMatchObject({
    code: 1,
    err: expect.stringMatching(/has a slot[\s\S]*keep the source running/),
  });
});

it("follow --leave-behind keeps a follower's copy and password, also once the source has stopped", async () => {
  views({ following: { source: "old", state: "interrupted", lagBytes: null } });
  await bulkhead("database follow sql --host old --user copy --leave-behind slot:feed", "pw");
  const yaml = planned();
  answers["intent.current"] = () => ({ yaml, planHash: "1" });
  calls = [];
  expect((await bulkhead("database follow sql --leave-behind unlogged:shop")).code).toBe(0);
  expect(valueAt(planned(), [...group, "resources", "db", "follow"])).toMatchObject({
    hosts: ["old"],
    leaveBehind: ["slot:feed", "unlogged:shop"],
  });
  expect(parseFleet(planned())).toHaveProperty("ok", true);
  expect([...sent("databases.follow"), ...sent("secrets.set")]).toEqual([]);
  expect(sent("databases.planCutover")).toEqual([target]);
});

it.each([
  ["", undefined],
  [" --allow-clear-text", false],
])("follow%s declares whether TLS is required", async (flag, requireTls) => {
  views({ following: { source: "old", state: "streaming", lagBytes: 0 } });
  await bulkhead(`database follow sql --host old --user copy --yes${flag}`, "pw");
  const source = valueAt(planned(), [...group, "resources", "db", "follow"]);
  expect(source).toEqual({ hosts: ["old"], user: "copy", password: "${secret:source-sql}", requireTls });
});

it("follow changes a follower's source without copying it again", async () => {
  views({ following: { source: "old", state: "streaming", lagBytes: 0 } });
  expect((await bulkhead("database follow sql --host a,b --host c --port 5433 --user copy", "pw")).code).toBe(
    0,
  );
  const source = valueAt(planned(), [...group, "resources", "db", "follow"]);
  expect(source).toMatchObject({ hosts: ["a", "b", "c"], port: 5433, user: "copy" });
  expect(parseFleet(planned())).toHaveProperty("ok", true);
  expect(sent("databases.follow")).toEqual([]);
});

it.each([
  ["database follow sql --host old", "both --host and --user"],
  ["database follow sql --yes", "has no source yet"],
  ["database follow sql --host old --user copy", "nothing was entered"],
  ["database backup sql --s3-bucket b", "--s3-endpoint"],
  ["restart sql postgresql.service", "omit the unit"],
  ["init --database a;b", "--database"],
])("%s is a usage error", async (line, hint) => {
  expect(await bulkhead(line)).toMatchObject({ code: 2, err: expect.stringContaining(hint) });
  expect(sent("secrets.set")).toEqual([]);
});

it("checksums starts its job", async () => {
  expect((await bulkhead("database checksums sql")).code).toBe(0);
  expect(sent("databases.enableChecksums")).toEqual([target]);
});

it("restart and logs take a database's name", async () => {
  for (const line of ["restart sql", "logs sql", "logs db-1"]) expect((await bulkhead(line)).code).toBe(0);
  expect(sent("databases.restart")).toEqual([target]);
  expect(sent("nodes.logs")).toMatchObject([
    { name: "db-2", unit: "postgresql:sql.db" },
    { name: "db-1", unit: null },
  ]);
});

describe("init", () => {
  const piped = "2\ndb-1 db-2\nwitness-1\n10.0.1.100\nn\nyes\n";
  beforeEach(() => {
    answers["intent.current"] = () => ({ yaml: "version: 1\n", planHash: null });
    views({ backup: proven });
  });

  it.each([
    ["init", "witness-1"],
    ["init --no-backup", undefined],
  ])("%s asks a script nothing new, and backs up to %s", async (line, machine) => {
    expect(await bulkhead(line, piped)).toMatchObject({ code: 0 });
    expect(valueAt(planned(), [...group, "backup", "machine"])).toBe(machine);
    expect(sent("databases.create")).toEqual([]);
  });

  it("ends with the controller's serious risks that nobody has accepted", async () => {
    const risk = (message: string, severity: string, acceptance: object | null = null) => ({
      message,
      severity,
      acceptance,
      fix: "Fix it.",
    });
    const risks = [risk("Accepted.", "serious", {}), risk("Open.", "serious"), risk("Minor.", "warning")];
    answers["doctor.report"] = () => ({ risks });
    const { err } = await bulkhead("init", piped);
    expect(err.slice(err.indexOf("Before production"))).toBe(
      "Before production:\n  1. Open.\n     Fix it.\n",
    );
  });

  it("proposes no other service to a script, unless it is stateless", async () => {
    const other = "other\ndb-1 db-2\nwitness-1\nredis-server\n";
    const [refused, stateless] = [await bulkhead("init", other), await bulkhead("init --stateless", other)];
    expect(refused).toMatchObject({
      code: 1,
      err: expect.stringMatching(/--stateless[^]*would lose its data/),
    });
    expect(stateless.err).toContain("Which free address");
  });

  it("sets up backups in the same deployment, and ends with the connection string", async () => {
    const { code, out } = await bulkhead("init --database app --backup", piped);
    expect([code, out]).toEqual([0, expect.stringContaining(`\ntest: done\n${uri}\n`)]);
    expect(valueAt(planned(), [...group, "backup", "machine"])).toBe("witness-1");
  });
});

it("shows a database", () => {
  expect(databaseText({ ...plain, backup: proven }, 3_600_000)).toMatchInlineSnapshot(`
    "PostgreSQL 17.2, port 5432
    Connect: postgresql://app@10.0.1.100:5432/app
    Transactions per second: 12
    Oldest transaction: 3 min (app in app)
    Backups: by witness-1, in /backups
    Restore test: passed 60 min ago, and took 9 s
    Waiting for a restart on db-2: max_connections
    No status from db-1: db-1 is offline.

    SERVER  ROLE     CONNECTIONS  DATA DISK          RUNNING FOR
    db-2    primary  4 of 97      25.0 % of 10.0 GB  60 min
    db-1    unknown  –            –                  –

    DATABASE  OWNER  SIZE
    app       app    8.0 MB"
  `);
});
