/** Secrets on a real controller and database: who gets a value, and that no route, log or dump shows it. */
import { join } from "node:path";
import type { DeploymentView } from "@bulkhead/api";
import type { RoleId } from "@bulkhead/core/people";
import { secretReference as ref } from "@bulkhead/core/secrets";
import { openDatabase, readCopy, runningPostgres } from "@bulkhead/db";
import { beforeAll, describe, expect, it } from "vitest";
import { commandLine } from "../../testing/command-line.ts";
import { mailNodes, twoPairsYaml, withPowerWait } from "../../testing/fleet-file.ts";
import type { Outputs } from "../../testing/rig.ts";
import { procedures, sampleRequests } from "../../testing/sample-requests.ts";
import { mscsStatus, ruleView, wlbsStatus } from "../../testing/statuses.ts";
import { eventually, startStory } from "../../testing/story.ts";
import { skipWatchPeriods, useTimeTravel } from "../../testing/time-travel.ts";
import { Visitor } from "../../testing/visitor.ts";

useTimeTravel();
const story = startStory();
skipWatchPeriods(story);
const bulkhead = commandLine(story);
type PlanView = Outputs["plans"]["create"];

const withResource = (yaml: string, address: string, resource: string) =>
  yaml.replace(`${address}/24 }\n`, () => `${address}/24 }\n          ${resource}\n`);
const mysql = (password: string) =>
  `app: { type: ocf, agent: "ocf:heartbeat:mysql", parameters: { test_passwd: "${password}" } }`;
const inData = (resource: string, yaml = twoPairsYaml()) => withResource(yaml, "10.77.0.50", resource);
const inMail = (resource: string, yaml = twoPairsYaml()) => withResource(yaml, "10.77.0.60", resource);

async function tokenOf(role: RoleId, clusters: string[] | null = null): Promise<Visitor> {
  const { data } = await story.rig.mutate<{ token: string }>("tokens.create", { name: role, role, clusters });
  return new Visitor(story, data.token);
}

const root = () => new Visitor(story, story.rig.token);
const plan = async (yaml: string, who = root(), only: string[] = []) =>
  (await who.mutate<PlanView>("plans.create", { yaml, only })).data;
const errors = ({ report }: PlanView) =>
  report.refusals.flatMap(({ severity, rule }) => (severity === "error" ? [rule] : []));

async function deploy(yaml: string, who = root(), only: string[] = []): Promise<PlanView> {
  story.reportHealthy();
  const made = await plan(yaml, who, only);
  const started = await who.mutate<DeploymentView>("deployments.start", {
    planId: made.id,
    hash: made.hash,
    confirm: true,
  });
  expect(started.status, started.text).toBe(200);
  expect(await story.rig.ended(started.data.id)).toMatchObject({ state: "done" });
  return made;
}

/** The values that each node has ever been given. */
function delivered(): Record<string, readonly string[]> {
  const entries = [...story.agents].map(([node, { secrets }]) => {
    return [node, [...new Set(secrets.flatMap((each) => Object.values(each?.named ?? {})))]] as const;
  });
  return Object.fromEntries(entries.filter(([, values]) => values.length > 0));
}

function databaseUrl(): string {
  const { dataDir } = story.rig;
  return runningPostgres({ dataDir: join(dataDir, "postgres"), secretsDir: join(dataDir, "secrets") }) ?? "";
}

async function dump(): Promise<string> {
  let text = "";
  for await (const { rows } of (await readCopy(databaseUrl())).rows) text += rows;
  return text;
}

/** The answers of every query of the router, and of the other routes. */
async function everything(who: Visitor, { withExport = true } = {}): Promise<Record<string, string>> {
  const plans = (await root().query<PlanView[]>("plans.list")).data;
  const firstId = async (path: string) =>
    (await root().query<{ id: string }[]>(path, {})).data[0]?.id ?? "none";
  const [deployment, incident] = [await firstId("deployments.list"), await firstId("incidents.list")];
  const [plan, report] = [plans[0]?.id ?? "none", await firstId("mscs.validations")];
  const samples = sampleRequests({ webJob: deployment, deployment, incident, plan, report, hash: "" });
  const queries: [string, unknown][] = [
    ...procedures
      .filter(({ type }) => type === "query")
      .map(({ path }): [string, unknown] => [path, samples[path]?.[0] ?? {}]),
    ["wlbs.ask", { cluster: "web", verb: "params" }],
    ...plans.map(({ id }): [string, object] => ["plans.get", { id }]),
  ];
  const answers: Record<string, string> = {};
  for (const [path, input] of queries)
    answers[path] = (answers[path] ?? "") + (await who.query(path, input)).text;
  for (const path of ["/metrics", ...(withExport ? ["/api/audit/export?format=ndjson"] : [])])
    answers[path] = await (await who.fetch(path)).text();
  return answers;
}

const routesWith = (answers: Record<string, string>, text: string) =>
  Object.keys(answers).filter((path) => answers[path]?.includes(text));

/** db-1 repeats the value in its status and in its differences from the CIB, and web-1 in its parameters. */
async function repeat(value: string): Promise<void> {
  const status = mscsStatus("db-1");
  if (status.service === "mscs") status.mscs.lastError = `access denied with ${value}`;
  story.agent("db-1").status = status;
  const lines = [{ object: "primitive sql.app: test_passwd (id)", wanted: value, found: null }];
  for (const node of ["db-1", "db-2"])
    story.agent(node).answer = () => ({ code: "ok", message: "differences", data: { lines, foreign: [] } });
  await eventually(async () =>
    expect((await root().query("fleet.snapshot")).text).toContain("access denied with"),
  );
}

async function restart(): Promise<void> {
  await story.rig.restart();
  for (const agent of story.agents.values()) {
    agent.baseUrl = story.rig.controller.url;
    await agent.disconnect();
    agent.connect();
  }
  await eventually(async () =>
    expect((await story.snapshot()).nodes.every(({ online }) => online)).toBe(true),
  );
}

beforeAll(async () => {
  for (const name of mailNodes) story.agents.set(name, await story.rig.join(name));
  await story.joinAll();
  story.reportHealthy();
  for (const name of mailNodes) {
    story.agent(name).status = mscsStatus(name);
  }
});

describe("a named secret", () => {
  const yaml = inData(mysql(ref("db")));

  it("is set from standard input, never from an argument", async () => {
    const refused = await bulkhead(["secrets", "set", "db", "Named-0"]);
    expect(refused).toMatchObject({ code: 2, err: expect.not.stringContaining("Named-0") });
    expect(errors(await plan(yaml))).toContain("B-secret");
    expect(await bulkhead(["secrets", "set", "db"], "Named-1\n")).toMatchObject({
      code: 0,
      out: `Stored secret db (version 1). Use it in the fleet file as "${ref("db")}".`,
    });
    const twoLines = await root().mutate("secrets.set", { name: "db", value: "Named-1\naction=off" });
    expect(twoLines).toMatchObject({ status: 400, text: expect.not.stringContaining("Named") });
  });

  it("reaches only the nodes that use it, and is shown nowhere", async () => {
    await deploy(yaml);
    expect(delivered()).toEqual({ "db-1": ["Named-1"], "db-2": ["Named-1"] });
    expect(JSON.stringify(story.agent("db-1").bundles)).not.toContain("Named");
    await repeat("Named-1");
    const answers = await everything(root());
    expect(routesWith(answers, "Named")).toEqual([]);
    expect(answers["mscs.drift"]).toContain(ref("db"));
    expect(await dump()).not.toContain("Named");
    expect((await root().mutate("secrets.remove", { name: "db" })).rule).toBe("B-secret-in-use");
  });

  it("is out of reach for the admin of another cluster", async () => {
    const admin = await tokenOf("admin", ["mail"]);
    await root().mutate("secrets.set", { name: "own", cluster: "data", value: "Named-2" });
    for (const target of ["db", "db@1", "own", "data/own@1"])
      expect(errors(await plan(inMail(mysql(ref(target))), admin, ["mail"])), target).toEqual(["B-secret"]);
    expect(errors(await plan(inMail(mysql(ref("own")), yaml)))).toEqual(["B-secret"]);
    const offered = await plan(inMail(mysql(ref("db")), yaml), root(), ["mail"]);
    const started = await admin.mutate("deployments.start", { planId: offered.id, hash: offered.hash });
    expect(started).toMatchObject({
      status: 409,
      text: expect.stringContaining("db, which is not set for mail"),
    });
    expect((await admin.mutate("secrets.set", { name: "own", cluster: "data", value: "x" })).status).toBe(
      403,
    );
    expect((await admin.query("secrets.list")).data).toEqual([]);

    await admin.mutate("secrets.set", { name: "db", value: "Named-3" });
    await deploy(inMail(mysql(ref("db"))), admin, ["mail"]);
    expect(delivered()).toEqual({
      "db-1": ["Named-1"],
      "db-2": ["Named-1"],
      "mail-1": ["Named-3"],
      "mail-2": ["Named-3"],
    });
  });

  it("keeps its deployed value until an admin who may hand it out deploys that cluster", async () => {
    const both = inMail(mysql(ref("db")), yaml);
    const early = await plan(both);
    expect((await bulkhead(["secrets", "set", "db"], "Named-4")).out).toContain(
      "previous value stays in use in data",
    );
    expect((await root().mutate("deployments.start", { planId: early.id, hash: early.hash })).rule).toBe(
      "B-stale-plan",
    );
    await deploy(both.replace("10.77.0.100/24", "10.77.0.101/24"), root(), ["web"]);
    await deploy(both, await tokenOf("admin", ["data"]), ["data"]);
    await story.agent("db-2").disconnect();
    const enrolledAgain = story.rig.agent("db-2");
    await enrolledAgain.enrol(
      (await root().mutate<{ token: string }>("nodes.createToken", { name: "db-2" })).data.token,
    );
    story.agents.set("db-2", enrolledAgain);
    story.reportHealthy();
    enrolledAgain.connect();
    await eventually(() => expect(enrolledAgain.bundles).not.toEqual([]));
    expect(delivered()).toMatchObject({ "db-1": ["Named-1"], "db-2": ["Named-1"] });

    await restart();
    const { report: forWeb } = await deploy(both);
    expect(forWeb.refusals.map(({ message }) => message)).toContain(
      "Secret db has a new value, but data keeps the deployed one",
    );
    expect(delivered()["db-1"]).toEqual(["Named-1"]);
    const { report } = await deploy(both);
    expect(report.plan?.changes.find(({ node }) => node === "db-1")?.lines).toEqual([
      `data/sql: parameters of app change from test_passwd ${ref("db@1")} to test_passwd ${ref("db@2")}`,
    ]);
    expect(delivered()["db-1"]).toEqual(["Named-1", "Named-4"]);
    await repeat("Named-1");
    expect(routesWith(await everything(root()), "Named")).toEqual([]);
  });

  it("keeps its deployed value in an undo, and stays out of its comment", async () => {
    await deploy(withPowerWait(5, yaml), root(), ["data"]);
    const [change] = (await root().query<DeploymentView[]>("deployments.list")).data;
    await root().mutate("secrets.set", { name: "db", value: "Named-5" });
    const { id: planId, hash } = (await root().mutate<PlanView>("deployments.planUndo", { id: change?.id }))
      .data;
    const { data } = await root().mutate<DeploymentView>("deployments.start", {
      planId,
      hash,
      confirm: true,
      comment: "still Named-4",
    });
    expect(await story.rig.ended(data.id)).toMatchObject({ state: "done", comment: `still ${ref("db")}` });
    expect(delivered()["db-1"]).toEqual(["Named-1", "Named-4"]);
  });
});

describe("a literal", () => {
  // The last argument repeats the pair's password, and doesn't look like one.
  const probe =
    "probe: { script: { command: /bin/check, args: [--token, Literal-3, -v, -x, -y, -z, app/Literal-1] } }";
  const yaml = `# The old password was Literal-0.\n${inData(
    `${mysql("Literal-1")}\n          worker: { type: genericApplication, command: /bin/worker --password Literal-2 }`,
  ).replace("affinity: none", `affinity: none, ${probe}`)}`;

  it("deploys with a warning that says how to move it", async () => {
    const { report } = await deploy(yaml);
    const warnings = report.refusals.filter(({ rule }) => rule === "B-secret");
    expect(warnings.map(({ severity }) => severity)).toEqual(["warn", "warn", "warn"]);
    expect(warnings[1]?.cure).toContain("bulkhead secrets set app-test_passwd --cluster data");
    expect(JSON.stringify(story.agent("db-1").bundles.at(-1))).toContain("Literal-1");
    expect((await root().query<{ yaml: string }>("intent.current")).data.yaml).toBe(yaml);
  });

  it("cannot be replaced by its mask", async () => {
    const { data } = await (await tokenOf("operator")).query<{ yaml: string }>("intent.current");
    expect(errors(await plan(data.yaml))).toEqual(["B-secret", "B-secret", "B-secret", "B-secret"]);
    expect((await root().mutate("secrets.set", { name: "db", value: "********" })).status).toBe(400);
  });

  it("is masked in every report of a host, not only in the first", async () => {
    const web = story.agent("web-1");
    const before = web.status;
    for (const openConnections of [1, 2, 3]) {
      const rules = [ruleView({ health: "failing", healthText: "login with Literal-3 failed" })];
      web.status = wlbsStatus({ rules, openConnections });
      await eventually(async () =>
        expect((await story.snapshot()).wlbs[0]?.hosts[0]?.status).toMatchObject({ openConnections }),
      );
      expect(JSON.stringify((await story.snapshot()).wlbs[0]?.hosts[0])).toContain(
        "login with ******** failed",
      );
    }
    web.status = before;
  });

  it("is masked before the answer to a command is stored", async () => {
    for (const node of ["db-1", "db-2"])
      story.agent(node).answer = () => ({ code: "failed", message: "login with Literal-1 failed" });
    await root().mutate("mscs.move", { cluster: "data", group: "sql" });
    // The result is logged after the response.
    await eventually(async () => expect(await story.auditOf("mscs.move")).toHaveLength(2));
    const log = await (await root().fetch("/api/audit/export?format=ndjson")).text();
    expect(log).toContain("login with ******** failed");
    expect(log).not.toContain("Literal");
  });

  it("is masked for who cannot deploy there, also in refused, unreadable and earlier plans", async () => {
    const readers = [
      await tokenOf("auditor"),
      await tokenOf("viewer", ["data", "web"]),
      await tokenOf("admin", ["mail"]),
    ];
    const expectHidden = async () => {
      for (const who of readers) expect(routesWith(await everything(who), "Literal")).toEqual([]);
    };
    expect(errors(await plan(yaml.replace("plug: db-1", "plug: db-1, password: Literal-4")))).toEqual([
      "B-secret",
    ]);
    expect((await plan(yaml.replace("plug: db-1", "\n password:Literal-5\n"))).problems).not.toEqual([]);
    expect(await dump()).not.toMatch(/Literal-[45]/);
    const url = "http://127.0.0.1:1/in/Literal-6?key=Literal-7";
    await root().mutate("audit.sendTo", { url });
    await repeat("Literal-1");
    story.agent("web-1").answer = () => ({ code: "ok", message: "probe /bin/check --token Literal-3" });
    await expectHidden();
    story.agent("web-1").answer = () => ({ code: "ok", message: "done" });
    await deploy(twoPairsYaml());
    await restart();
    await repeat("Literal-1");
    await expectHidden();
    expect(routesWith(await everything(root()), "Literal")).toEqual(
      expect.arrayContaining(["plans.get", "mscs.drift"]),
    );
    expect((await root().mutate("secrets.remove", { name: "db" })).status).toBe(200);
  });

  it("is masked in the audit events of an earlier version", async () => {
    const db = openDatabase(databaseUrl());
    const event = { at: Date.now(), actor: { kind: "user", id: "u", name: "Ada" }, outcome: "done" } as const;
    const changes = [
      { node: "db-1", lines: ["value of fence parameter pwd changes from Literal-8 to none"] },
    ];
    await db.audit.append(
      {
        ...event,
        action: "deployment.apply",
        object: { kind: "deployment", name: "d" },
        detail: { changes },
      },
      {
        ...event,
        action: "audit.send-to",
        object: { kind: "audit-target", name: "https://a.example.org/?k=Literal-9" },
        detail: {},
      },
    );
    await db.close();
    const auditor = await tokenOf("auditor");
    expect(routesWith(await everything(auditor, { withExport: false }), "Literal")).toEqual([]);
    expect((await auditor.query("audit.summary")).text).not.toContain("Literal");
  });
});
