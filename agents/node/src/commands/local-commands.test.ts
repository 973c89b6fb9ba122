/** Local commands without a controller: the real command line and socket, with a recording service module. */
import { readFileSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { runWithLongTimeout } from "@bulkhead/runtime";
import { afterEach, beforeEach, expect, it } from "vitest";
import { AgentFixture, mscsForUs, wlbsPolicy } from "../testing/agent-fixture.ts";
import { exitCodeOf } from "./local-client.ts";

let fixture: AgentFixture;
beforeEach(async () => {
  fixture = await AgentFixture.open();
  await fixture.linkedAgent();
});
afterEach(() => fixture.close());

const main = fileURLToPath(new URL("../main.ts", import.meta.url));
const agent = (...args: string[]) =>
  runWithLongTimeout("env", [`BULKHEAD_ROOT=${fixture.root}`, process.execPath, main, ...args]);

it.each([
  { typed: ["wlbs", "enable", "192.0.2.100:80"], asked: 'wlbs.enable {"target":"192.0.2.100:80"}' },
  { typed: ["wlbs", "drainstop", "--deadline", "60"], asked: 'wlbs.drainstop {"deadlineS":"60"}' },
  { typed: ["wlbs", "enable", "web/admin"], asked: 'wlbs.enable {"target":"all:8080"}' },
  { typed: ["wlbs", "queryport", "HTTP"], asked: 'wlbs.queryport {"target":"[2001:db8::100]:80"}' },
  { typed: ["wlbs", "enable", "all:80"], asked: 'wlbs.enable {"target":"all:80"}' },
  { typed: ["wlbs", "drainstop"], asked: "wlbs.drainstop {}" },
  {
    typed: ["wlbs", "filter", "--from", "192.0.2.7:40000", "--to", "192.0.2.100:80"],
    asked: 'wlbs.filter {"protocol":"tcp","from":"192.0.2.7:40000","to":"192.0.2.100:80"}',
  },
  { typed: ["wlbs", "ip2mac", "192.0.2.100"], asked: 'wlbs.ip2mac {"address":"192.0.2.100"}' },
])("forwards $typed", async ({ typed, asked }) => {
  await fixture.push(wlbsPolicy, 1);
  expect(await agent(...typed)).toMatchObject({ code: 0, stdout: `${asked}\n`, stderr: "" });
});

it.each([
  {
    typed: ["move", "sql", "--to", "db-2"],
    verb: "move",
    object: { kind: "group", name: "sql" },
    to: "db-2",
  },
  { typed: ["offline", "sql/ip", "--yes"], verb: "offline", object: { kind: "resource", name: "sql/ip" } },
  { typed: ["pause", "db-1", "drain"], verb: "pause", object: { kind: "node", name: "db-1" }, mode: "drain" },
  {
    typed: ["move", "data/sql", "--to", "data:DB-2"],
    verb: "move",
    object: { kind: "group", name: "sql" },
    to: "db-2",
  },
  { typed: ["online", "data:sql"], verb: "online", object: { kind: "group", name: "sql" } },
  { typed: ["online", "data/sql"], verb: "online", object: { kind: "group", name: "sql" } },
  { typed: ["restart", "data/sql/ip"], verb: "restart", object: { kind: "resource", name: "sql/ip" } },
  { typed: ["restart", "disk"], verb: "restart", object: { kind: "resource", name: "sql/disk" } },
  { typed: ["restart", "mail/sql"], verb: "restart", object: { kind: "resource", name: "mail/sql" } },
  { typed: ["resume", "data/db-2"], verb: "resume", object: { kind: "node", name: "db-2" } },
  { typed: ["clear-all", "data"], verb: "clear", object: { kind: "pair", name: "data" } },
  {
    typed: ["restart", "sql", "--deadline", "9"],
    verb: "restart",
    object: { kind: "group", name: "sql" },
    deadlineS: 9,
  },
])("forwards the command $typed and waits for it to finish", async ({ typed, ...order }) => {
  await fixture.push(mscsForUs, 1);
  const { code, stdout } = await agent("mscs", ...typed);
  expect(code).toBe(0);
  const [verb, args] = [stdout.slice(0, 10), JSON.parse(stdout.slice(11)) as Record<string, string>];
  expect({ verb, by: args["by"], wait: args["wait"] }).toEqual({
    verb: "mscs.order",
    by: "local",
    wait: "true",
  });
  const gaps = { to: null, mode: null, deadlineS: null };
  expect(JSON.parse(args["order"] ?? "")).toEqual({ ...gaps, ...order });
});

it("lists the candidates of an ambiguous name, and keeps the meaning of GROUP/RESOURCE", async () => {
  if (mscsForUs.service !== "mscs") throw new Error("Not a pair's policy.");
  const { mscs } = mscsForUs;
  const groups = mscs.groups.flatMap((group) => [
    group,
    {
      ...group,
      name: "data",
      resources: group.resources.slice(0, 1).flatMap((disk) => [disk, { ...disk, name: "sql" }]),
    },
  ]);
  expect(await fixture.push({ ...mscsForUs, mscs: { ...mscs, groups } }, 1)).toMatchObject({ refusal: null });
  expect(await agent("mscs", "restart", "disk")).toMatchObject({
    code: 2,
    stderr: expect.stringContaining("data/sql/disk (resource), data/data/disk (resource)"),
  });
  const { stdout } = await agent("mscs", "restart", "data/sql");
  const { order = "" } = JSON.parse(stdout.slice(11)) as Record<string, string>;
  expect(JSON.parse(order)).toMatchObject({ object: { kind: "resource", name: "data/sql" } });
});

it("distinguishes usage errors from refusals by exit code, and prints JSON on request", async () => {
  expect(await agent("wlbs", "conquer")).toMatchObject({
    code: 2,
    stderr: expect.stringContaining("unknown command"),
  });
  expect(await agent("wlbs", "enable")).toMatchObject({ code: 2 });
  expect(await agent("wlbs", "--help")).toMatchObject({
    code: 0,
    stdout: expect.stringContaining("queryport"),
  });
  const lonely = await agent("wlbs", "query", "--json");
  expect(lonely.code).toBe(1);
  expect(JSON.parse(lonely.stdout)).toMatchObject({ code: "not-found" });
});

it("maps every result code to an exit code", () => {
  const drain = { verb: "command", command: "wlbs.drainstop", args: {} } as const;
  const enable = { verb: "command", command: "wlbs.enable", args: {} } as const;
  const codes = (["ok", "already", "drain-stop", "stopped", "suspended", "bad-params"] as const).map(
    (code) => [exitCodeOf(code, drain), exitCodeOf(code, enable)],
  );
  expect(codes).toEqual([
    [0, 0],
    [0, 0],
    [0, 0],
    [0, 1],
    [1, 1],
    [2, 2],
  ]);
});

it("reload reapplies the signed policy from disk, unless it is corrupt", async () => {
  expect(await agent("wlbs", "reload")).toMatchObject({
    code: 2,
    stderr: expect.stringContaining("not a WLBS host"),
  });
  await fixture.push(wlbsPolicy, 1);
  expect(await agent("wlbs", "reload")).toMatchObject({
    code: 0,
    stdout: expect.stringContaining("reapplied bundle 1"),
  });
  expect(fixture.serviceModule.calls).toEqual(["apply wlbs", "apply wlbs"]);
  writeFileSync(
    fixture.paths.policy,
    readFileSync(fixture.paths.policy, "utf8").replace("payload", "Payload"),
  );
  expect(await agent("wlbs", "reload")).toMatchObject({
    code: 1,
    stderr: expect.stringMatching(/is corrupt .* current policy stays in effect/),
  });
  expect(fixture.serviceModule.calls).toHaveLength(2);
});

it("a pair has nothing to reload", async () => {
  await fixture.push(mscsForUs, 1);
  expect(await agent("wlbs", "reload")).toMatchObject({ code: 2 });
  expect(fixture.serviceModule.calls).toEqual(["apply mscs"]);
});

it("escapes control characters in responses and in usage errors", async () => {
  await fixture.push(wlbsPolicy, 1);
  const [answer, usage] = await Promise.all([agent("wlbs", "enable", "\u009b2J"), agent("\u001b[2J")]);
  expect(answer.stdout).toBe('wlbs.enable {"target":"\\u009b2J"}\n');
  expect(usage.stderr).toContain("\\u001b[2J");
});
