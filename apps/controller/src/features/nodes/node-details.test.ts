/** A node's details and logs, and tokens for several machines. */
import type { NewToken, NodeDetails, NodeLogs, NodeUsage, TokenStatus } from "@bulkhead/api";
import type { Credential, RoleId } from "@bulkhead/core/people";
import { beforeAll, describe, expect, it } from "vitest";
import { commandLine } from "../../testing/command-line.ts";
import { FakeAgent } from "../../testing/fake-agent.ts";
import { mailNodes, twoPairsYaml } from "../../testing/fleet-file.ts";
import { giveJournal } from "../../testing/journal.ts";
import { mscsStatus } from "../../testing/statuses.ts";
import { eventually, startStory } from "../../testing/story.ts";
import { Visitor } from "../../testing/visitor.ts";

const story = startStory();
const run = commandLine(story);
const details = async (name: string) => (await story.rig.query<NodeDetails>("nodes.get", { name })).data;
const logs = (input: object) => story.rig.query<NodeLogs>("nodes.logs", input);
const usage = async (input: object) => (await story.rig.query<NodeUsage[]>("nodes.usage", input)).data;

describe("a node", () => {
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
    const yaml = twoPairsYaml()
      // biome-ignore lint/suspicious/noTemplateCurlyInString: a reference to a secret.
      .replace("plug: db-1", "plug: db-1, passwd: '${secret:ipmi}'")
      .replace("          db: {", "          app: { type: genericService, unit: shop }\n$&");
    const reboot = { state: "required", reason: "Updated after the last boot: libc6." } as const;
    const system = { name: "Debian 13", bootId: "b", bootedAt: 1_700_000_000_000, reboot };
    story.agent("db-1").machine = { system, cards: ["eth0", "eth1"] };
    story.agent("db-1").takesPolls = true;
    giveJournal(story.agent("db-1"), {
      "shop.service": [
        `tried ${encodeURIComponent("invented fence!")} and bha_${"x".repeat(16)}`,
        "<b>\x1b[2J\nforged",
      ],
      "ssh.service": ["private"],
    });
    for (const name of ["db-2", "witness-1"]) giveJournal(story.agent(name), {});
    await eventually(async () => {
      for (const name of ["db-1", "db-2", "witness-1"]) expect((await details(name)).logsRefusal).toBeNull();
    });
    await rig.mutate("secrets.set", { name: "ipmi", value: "invented fence!" });
    await rig.deploy(yaml);
  }, 60_000);

  it("has its system, interfaces and units", async () => {
    expect(await details("DB-1")).toMatchObject({
      name: "db-1",
      role: "mscs",
      system: "Debian 13",
      reboot: { state: "required" },
      interfaces: [
        { name: "eth0", addresses: [{ address: "10.77.0.11", isVirtual: false }] },
        { name: "eth1", addresses: [] },
      ],
      units: expect.arrayContaining(["bulkhead-agent.service", "pacemaker.service", "shop.service"]),
    });
    await eventually(async () => expect((await details("db-1")).needsReboot).toBe(true));
    expect((await story.rig.query("nodes.get", { name: "db1" })).message).toContain("Did you mean db-1?");
  });

  it("shows masked logs of its own units only", async () => {
    const { data } = await logs({ name: "db-1" });
    expect(data.lines.map(({ message }) => message)).toEqual([
      `tried \${secret:ipmi} and ********`,
      "<b>\\u001b[2J\nforged",
    ]);
    const { commands } = story.agent("db-1");
    const asked = () => commands.filter(({ verb }) => verb === "node.logs").length;
    const before = asked();
    for (const unit of ["ssh", "ssh.service", "*", "shop*", "shop --unit=ssh", "corosync-qnetd"])
      expect((await logs({ name: "db-1", unit })).status, unit).toBe(404);
    for (const bad of [{ lines: 0 }, { lines: 1001 }, { since: 2, until: 1 }])
      expect((await logs({ name: "db-1", ...bad })).status).toBe(400);
    expect(asked()).toBe(before);
  });

  it("shows logs to operators and admins, within their clusters", async () => {
    const statusFor = async (role: RoleId, clusters: string[] | null, name: string) => {
      const { data } = await story.rig.mutate<{ token: string }>("tokens.create", {
        name: role,
        role,
        clusters,
      });
      return (await new Visitor(story, data.token).query("nodes.logs", { name })).status;
    };
    expect(await statusFor("viewer", null, "db-1")).toBe(403);
    expect(await statusFor("auditor", null, "db-1")).toBe(403);
    expect(await statusFor("operator", ["data"], "db-1")).toBe(200);
    expect(await statusFor("admin", ["web"], "db-1")).toBe(404);
    expect(await statusFor("admin", ["data"], "witness-1")).toBe(403);
    expect(await statusFor("operator", ["data", "mail"], "witness-1")).toBe(200);
  });

  it("is asked to count updates only on request", async () => {
    const agent = story.agent("db-1");
    expect(agent.commands.filter(({ verb, args }) => verb === "node.usage" && !args["updates"])).toEqual([]);
    const data = {
      cpu: { percent: 12, cores: 4 },
      memory: { usedBytes: 1e9, totalBytes: 4e9 },
      disks: [
        { path: "/", usedBytes: 1e9, totalBytes: 1e10 },
        { path: "/srv", usedBytes: 8e9, totalBytes: 1e10 },
      ],
      updates: { state: "counted", count: 7, security: 2, listsAgeMs: 7_200_000 },
    };
    const other = agent.answer;
    agent.answer = (command) =>
      command.verb === "node.usage" ? { code: "ok", message: "", data } : other(command);
    expect(await usage({ name: "DB-1" })).toMatchObject([{ name: "db-1", state: "reported", usage: data }]);
    expect(await usage({})).toEqual(
      expect.arrayContaining([{ name: "db-2", state: "no-answer", usage: null }]),
    );
  });

  it("is shown on the command line", async () => {
    const [list, show, log] = await Promise.all([
      run(["nodes"]),
      run(["nodes", "show", "db-1"]),
      run(["nodes", "logs", "db-1", "-u", "shop"]),
    ]);
    expect(list.out).toMatch(/^db-1 .* 12 % +25 % +80 % +7 \(2 security\)/m);
    expect(list.out).toMatch(/^web-1 .* no answer/m);
    expect(show.out).toContain("disk        80 %. 8.0 GB of 10.0 GB on /srv, 1.0 GB of 10.0 GB on /\n");
    expect(show.out).toContain("reboot      required. Updated after the last boot: libc6.");
    expect(log.out).toMatch(
      / shop.service: tried \$\{secret:ipmi\} and \*{8}\n.* shop.service: <b>\\u001b\[2J\n {4}forged$/,
    );
  });

  it("keeps its facts when it is offline", async () => {
    expect(await details("web-1")).toMatchObject({
      system: null,
      bootedAt: null,
      reboot: { state: "unknown" },
    });
    story.agent("db-1").answer = () => ({ code: "ok", message: "", data: { entries: "rubbish" } });
    expect((await logs({ name: "db-1" })).status).toBe(409);
    await story.agent("db-1").disconnect();
    await eventually(async () =>
      expect(await details("db-1")).toMatchObject({ online: false, system: "Debian 13" }),
    );
    expect(await usage({ name: "db-1" })).toEqual([{ name: "db-1", state: "offline", usage: null }]);
    expect((await logs({ name: "db-1" })).message).toContain("db-1 is not connected");
  });
});

describe("a token for several machines", () => {
  const create = async (machines: number) =>
    (await story.rig.mutate<NewToken>("nodes.createToken", { machines })).data;
  const statusOf = async ({ id }: NewToken) =>
    (await story.rig.query<TokenStatus>("nodes.tokenStatus", { id })).data;
  const machine = (hostname: string, machineId = `id-${hostname}`) =>
    Object.assign(new FakeAgent({ baseUrl: story.rig.controller.url, machineId, address: "10.77.9.1" }), {
      machine: { hostname },
    });
  const ruleOf = ({ body }: { body: string }) =>
    (JSON.parse(body) as { refusal?: { rule: string } }).refusal?.rule;

  it("enrolls exactly that many, also at the same time, and audits each", async () => {
    const token = await create(3);
    const machines = [1, 2, 3, 4, 5, 6, 7, 8].map((n) => machine(`shop-${n}.example.org`));
    const answers = await Promise.all(machines.map((each) => each.enrol(token.token)));
    expect(answers.flatMap((answer) => ruleOf(answer) ?? [])).toEqual(Array(5).fill("B-enrolment-token"));
    const admitted = machines.filter(({ name }) => name !== "");
    const names = admitted.map(({ name }) => name);
    expect(names.join()).toMatch(/^shop-\d,shop-\d,shop-\d$/);
    // A machine whose response was lost asks again.
    expect((await admitted[0]?.enrol(token.token))?.status).toBe(200);
    const { state, enrolled } = await statusOf(token);
    expect([state, enrolled.toSorted()]).toEqual(["used", names]);
    const audited = (await story.auditOf("node.enrol")).filter(
      ({ detail }) => detail["tokenId"] === token.id,
    );
    expect(new Set(audited.map(({ object }) => object.name))).toEqual(new Set(names));
    expect((await story.auditOf("node.create-token"))[0]).toMatchObject({
      detail: { tokenId: token.id, machines: 3 },
    });
  });

  it("can be tried without enrolling the machine or using it up", async () => {
    const token = await create(1);
    const trial = (name: string) => machine(name).enrol(token.token, undefined, "/agent/enrol/check");
    expect((await trial("trial-1")).status).toBe(200);
    expect(await statusOf(token)).toMatchObject({ state: "open", enrolled: [] });
    expect((await run(["nodes"])).out).not.toContain("trial-1");
    expect((await machine("trial-1").enrol(token.token)).status).toBe(200);
    expect(ruleOf(await trial("trial-2"))).toBe("B-enrolment-token");
  });

  it("never gives away a name, and is not used up by refusals", async () => {
    await story.joinAll();
    const token = await create(5);
    const twins = [machine("twin", "a"), machine("TWIN", "b"), machine("twin", "c")];
    const answers = await Promise.all(twins.map((twin) => twin.enrol(token.token)));
    expect(answers.flatMap((answer) => ruleOf(answer) ?? [])).toEqual(Array(2).fill("B-node-name-taken"));
    for (const [rival, name, rule] of [
      [machine("db-1"), undefined, "B-node-name-taken"],
      [machine("web-1", "machine-web-1"), undefined, "B-node-name-taken"],
      [machine("other"), "WEB-2", "B-node-name-taken"],
      [machine("other", "machine-web-1"), undefined, "R2"],
      [machine("localhost.localdomain"), undefined, "B-node-name"],
      [machine("my_host"), undefined, "B-node-name"],
    ] as const)
      expect(ruleOf(await rival.enrol(token.token, name))).toBe(rule);
    expect((await machine("localhost").enrol(token.token, "chosen")).status).toBe(200);
    expect(await statusOf(token)).toMatchObject({ state: "open", enrolled: [expect.any(String), "chosen"] });
  });

  it("is listed and can be revoked", async () => {
    const token = JSON.parse((await run(["nodes", "token", "--machines", "4", "--json"])).out) as NewToken;
    await machine("early").enrol(token.token);
    const { data } = await story.rig.query<Credential[]>("credentials.list");
    expect(data.find(({ id }) => id === token.id)).toMatchObject({
      subject: "4 machines",
      enrolled: ["early"],
    });
    await story.rig.mutate("credentials.revoke", { id: token.id });
    expect((await machine("late").enrol(token.token)).body).toContain("token for 4 machines was revoked");
    expect(await statusOf(token)).toMatchObject({ state: "revoked", enrolled: ["early"] });
    expect((await story.auditOf("credential.revoke"))[0]?.object).toEqual({
      kind: "enrolment-token",
      name: token.id,
    });
  });

  it("needs either a name or a valid number, and a token with a name keeps it", async () => {
    for (const input of [
      {},
      { name: "a", machines: 2 },
      { machines: 0 },
      { machines: 1.5 },
      { machines: 1001 },
    ])
      expect((await story.rig.mutate("nodes.createToken", input)).status).toBe(400);
    const { data } = await story.rig.mutate<NewToken>("nodes.createToken", { name: "named" });
    expect(ruleOf(await machine("host").enrol(data.token, "different"))).toBe("B-node-name");
    expect(JSON.parse((await machine("host").enrol(data.token)).body)).toMatchObject({ node: "named" });
  });
});
