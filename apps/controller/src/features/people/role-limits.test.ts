/** Roles that are limited to clusters, on a fleet of web and data, and of mail, which shares the witness of data. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type DeploymentView, type PersonLink, type PlanView } from "@bulkhead/api";
import { may, type RoleId, roleIds } from "@bulkhead/core/people";
import { beforeAll, describe, expect, it } from "vitest";
import { commandLine } from "../../testing/command-line.ts";
import { mailNodes, twoPairsYaml } from "../../testing/fleet-file.ts";
import type { Outputs } from "../../testing/rig.ts";
import { procedures, sampleRequests } from "../../testing/sample-requests.ts";
import { mscsStatus } from "../../testing/statuses.ts";
import { eventually, startStory } from "../../testing/story.ts";
import { Visitor } from "../../testing/visitor.ts";

const story = startStory();
const run = commandLine(story);
const ids = { webJob: "", plan: "", hash: "", deployment: "", report: "", incident: "" };

/** All requests below concern web and data. `hidden` matches names that the role must not see. */
const sides = {
  own: { clusters: ["web", "data"], hidden: /\bmail\b|10\.77\.0\.(3\d|60)\b/ },
  other: { clusters: ["mail"], hidden: /web-\d\b|\bdb-\d\b|\bsql\b|10\.77\.0\.([123]|1\d+|50)\b/ },
};

async function tokenOf(role: RoleId, clusters: string[]): Promise<Visitor> {
  const { data } = await story.rig.mutate<{ token: string }>("tokens.create", { name: role, role, clusters });
  return new Visitor(story, data.token);
}

beforeAll(async () => {
  const { rig } = story;
  await story.joinAll();
  story.reportHealthy();
  for (const name of mailNodes) {
    const text = JSON.stringify(mscsStatus(name.replace("mail", "db")));
    (await rig.join(name)).status = JSON.parse(
      text.replaceAll("db-", "mail-").replaceAll('"data"', '"mail"').replaceAll("sql", "post"),
    );
  }
  const { id, planId, planHash } = await rig.deploy(twoPairsYaml());
  const report = await rig.mutate<{ id: string }>("mscs.validate", { cluster: "data" });
  await rig.mutate("mscs.validate", { cluster: "mail" });
  await rig.mutate("work.begin", { name: "mail", reason: "disks", forMs: 600_000 });
  Object.assign(ids, { deployment: id, plan: planId, hash: planHash, report: report.data.id });
});

describe("an admin of one cluster", () => {
  const planOf = async (admin: Visitor, from: string, to: string) => {
    const { yaml } = (await admin.query<{ yaml: string }>("intent.current")).data;
    expect(yaml).toContain(from);
    return await admin.mutate<PlanView>("plans.create", { yaml: yaml.replace(from, to) });
  };

  it("deploys it, and the rest stays", async () => {
    const admin = await tokenOf("admin", ["WEB"]);
    const { data: plan, text } = await planOf(admin, "ports: 80", "ports: 81");
    expect(text).not.toMatch(/\bdb-1\b|mail/);
    const started = await admin.mutate<DeploymentView>("deployments.start", {
      planId: plan.id,
      hash: plan.hash,
      confirm: true,
    });
    ids.webJob = started.data.id;
    expect((await story.rig.ended(started.data.id)).state).toBe("done");
    expect((await story.snapshot()).mscs.map(({ name }) => name)).toEqual(["data", "mail"]);
    const stored = await admin.query<PlanView>("plans.get", { id: plan.id });
    expect(stored.data.report.endings).toMatchObject([{ what: "port rule web/http" }]);
    const log = await admin.query("audit.list", { action: "deployment.apply" });
    expect(log.data).toMatchObject([{ object: { name: started.data.id } }]);
  });

  it.each([
    ["{ observers: [db-1] }", "B-role-limit"],
    ["{ observers: [unknown-1] }", "B-role-limit"],
    ["{ https: { path: /, host: a.example, authority: /root/dump } }", "B-role-limit"],
    ["{ postgresql: { user: app, passwordFile: mail } }", "B-role-limit"],
    ["{ https: { path: /, host: a.example, authority: system } }", undefined],
  ])("makes no other node connect or read a file: %s", async (check, rule) => {
    const admin = await tokenOf("admin", ["web"]);
    const yaml = twoPairsYaml().split("mscs:")[0]?.replace("ports: 80", `ports: 81, outsideCheck: ${check}`);
    const { report } = (await admin.mutate<PlanView>("plans.create", { yaml })).data;
    const errors = report.refusals.filter(({ severity }) => severity === "error");
    expect([errors.map((each) => each.rule), report.plan === null]).toEqual([
      rule ? [rule] : [],
      rule !== undefined,
    ]);
  });

  it("takes neither a node nor an address of others, nor applies their plan", async () => {
    const admin = await tokenOf("admin", ["web"]);
    expect((await planOf(admin, "web-3", "db-1")).rule).toBe("B-role-limit");
    const clash = await planOf(admin, "10.77.0.100", "10.77.0.60");
    expect(clash.data.report).toMatchObject({ plan: null, refusals: [{ rule: "R4" }] });
    expect(clash.text).not.toMatch(/mail|post/);
    expect((await admin.mutate("plans.create", { yaml: "version: 1" })).rule).toBe("B-role-limit");
    const { data } = await story.rig.mutate<PlanView>("plans.create", {
      yaml: twoPairsYaml().replace(".60/", ".61/"),
    });
    expect((await admin.mutate("deployments.start", { planId: data.id, hash: data.hash })).rule).toBe(
      "B-role-limit",
    );
    expect((await story.auditOf("access.refuse"))[0]?.object.name).toBe("deployments.start");
  });
});

it("a limit follows its person into tokens and open streams", async () => {
  const { rig } = story;
  const bob = { name: "Bob", email: "bob@example.org", password: "correct horse battery" };
  const use = (link: string | null, email: string) =>
    rig.mutate("setup.complete", { ...bob, email, token: link?.split("=")[1] });
  await use(rig.controller.setupUrl, "ada@example.org");
  const invite = (clusters: string[]) =>
    rig.mutate<PersonLink>("people.invite", { email: bob.email, role: "admin", clusters });
  expect((await invite(["wbe"])).message).toBe(
    "Cluster or pair wbe was not found. Deployed clusters and pairs: web, data, mail.",
  );
  await use((await invite(["web"])).data.url, bob.email);
  expect((await rig.mutate("people.end", { email: "ada@example.org" })).refusals[0]?.rule).toBe(
    "B-last-admin",
  );
  const browser = new Visitor(story);
  await browser.fetch("/api/auth/sign-in/email", bob);
  await rig.mutate("people.setRole", { email: bob.email, role: "viewer" });
  expect((await browser.query("session.me")).data).toMatchObject({ role: "viewer", clusters: ["web"] });

  await rig.mutate("people.setRole", { email: bob.email, role: "admin", clusters: null });
  const script = new Visitor(
    story,
    (await browser.mutate<{ token: string }>("tokens.create", { name: "bob" })).data.token,
  );
  const streams = await Promise.all([browser.open("fleet.changes"), script.open("fleet.live")]);
  await Promise.all([
    rig.mutate("people.setRole", { email: bob.email, role: "operator", clusters: ["mail"] }),
    ...[1, 2, 3, 4].map(() => browser.mutate("tokens.create", { name: "bob" })),
  ]);
  const tokens = (await rig.query<Outputs["tokens"]["list"]>("tokens.list")).data;
  for (const token of tokens.filter(({ name }) => name === "bob"))
    expect(token).toMatchObject({ role: "operator", clusters: ["mail"] });
  expect((await script.mutate("wlbs.command", { cluster: "web", verb: "start" })).rule).toBe("B-role-limit");
  const shared = { name: "witness-1", reason: "kernel", forMs: 60_000 };
  expect((await script.mutate("work.begin", shared)).rule).toBe("B-role-limit");
  await story.agent("web-3").disconnect();
  for (const stream of streams) expect(await stream.text()).toContain("Your role is now operator of mail");
  const { out } = await run(["users", "set-role", bob.email, "viewer", "--clusters", "web,data"]);
  expect(out).toBe("bob@example.org is now viewer of web, data.");
});

async function firstMessage(response: Response): Promise<{ status: number; text: string }> {
  let text = "";
  for await (const chunk of response.body?.pipeThrough(new TextDecoderStream()) ?? []) {
    text += chunk;
    if (text.includes("\nid: ")) return { status: 200, text };
  }
  return { status: Number(/"httpStatus":(\d+)/.exec(text)?.[1]), text };
}

describe.each(["own", "other"] as const)("limited to %s clusters", (side) => {
  const { clusters, hidden } = sides[side];
  beforeAll(() =>
    eventually(async () => {
      const { data } = await story.rig.query<Outputs["incidents"]["list"]>("incidents.list", {});
      ids.incident = data.find(({ place }) => place.name === "web")?.id ?? "";
      expect(ids.incident).not.toBe("");
    }),
  );

  // An admin has the most permissions, so any gap in the limit shows there. `npm test -- --long` checks every role.
  it.each(process.env["BULKHEAD_LONG"] ? roleIds : (["admin"] as const))(
    "%s: every procedure of the router",
    async (role) => {
      const caller = await tokenOf(role, clusters);
      for (const { path, type, access } of procedures) {
        const [input, other, own = 200] = sampleRequests(ids)[path] ?? [{}, null];
        const { status, text } =
          type === "subscription"
            ? await firstMessage(await caller.open(path, input))
            : await caller[type === "query" ? "query" : "mutate"](path, input);
        // The job is a deployment, which needs a permission of its own.
        const needed = side === "own" && /^jobs\.(cancel|resume)$/.test(path) ? "deploy" : access;
        // 409: it has reached the service, and the state of the fleet does not allow it.
        const expected = other === null || !may(role, needed) ? [403] : side === "own" ? [own, 409] : [other];
        expect.soft(expected, `${path}: ${text.slice(0, 300)}`).toContain(status);
        expect
          .soft(new RegExp(`.{0,80}(${hidden.source}).{0,40}`).exec(hidden.test(text) ? text : "")?.[0], path)
          .toBeUndefined();
      }
    },
  );

  it("metrics, reports, lists and exports have its clusters, and no others", async () => {
    const auditor = await tokenOf("auditor", clusters);
    const textOf = async (path: string) => await (await auditor.fetch(path)).text();
    const log = await textOf("/api/audit/export?format=ndjson");
    const lists = [
      "fleet.snapshot",
      "fleet.names",
      "intent.current",
      "plans.list",
      "deployments.list",
      "audit.list",
    ];
    const answers = await Promise.all(lists.map(async (path) => (await auditor.query(path)).text));
    for (const text of [
      log,
      await textOf("/api/audit/export?format=csv&after=1&text=-1"),
      await textOf("/api/audit/export?format=ocsf"),
      await textOf("/metrics"),
      ...answers,
    ]) {
      expect(text).toContain(side === "own" ? "web-1" : "mail-1");
      expect(text).not.toMatch(hidden);
    }
    const metrics = await textOf("/metrics");
    expect(metrics).toContain(`bulkhead_service_state{cluster="${clusters[0]}"`);
    expect(metrics).toContain("bulkhead_replica_lag_bytes");
    expect(metrics).not.toMatch(/bulkhead_(controller|audit|database|contact|deployments|wall)/);
    expect((await auditor.fetch(`/api/validation/${ids.report}.html`)).status).toBe(
      side === "own" ? 200 : 404,
    );
    const file = join(story.rig.dataDir, "part.ndjson");
    writeFileSync(file, log);
    expect(await run(["audit", "verify", file])).toMatchObject({ code: 0 });
  });
});
