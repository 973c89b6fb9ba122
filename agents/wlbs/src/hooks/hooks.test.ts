/** Hooks on in-memory hosts with the real state machine, and with real programs. The lab test covers systemd. */
import { secretReference } from "@bulkhead/core/secrets";
import { BUCKET_COUNT, type Hook, type PortRule } from "@bulkhead/core/wlbs";
import { samplePolicy, sampleRule } from "@bulkhead/core/wlbs/testing/sample";
import { createHookLauncher } from "@bulkhead/runtime";
import { describe, expect, test } from "vitest";
import { connectionTo, policyOf, secrets, TestCluster, type TestHost } from "../testing/cluster.ts";
import { checkHooks } from "./check-hooks.ts";
import { HookOutput } from "./hook-output.ts";

const hook = (change: Partial<Hook> = {}): Hook => ({
  when: "changed",
  command: "/hook",
  args: null,
  user: "nobody",
  group: null,
  timeoutS: 30,
  keepalivedArgs: false,
  ...change,
});
const probe = {
  check: { kind: "tcp", port: 80 },
  periodMs: 100,
  timeoutMs: 100,
  rise: 1,
  fall: 1,
  whenAllFail: "serve",
} as const;
const policyWith = (change: Partial<PortRule> = {}) =>
  policyOf({ rules: [sampleRule(2, { name: "web", mode: "single", probe, hooks: [hook()], ...change })] });
const settle = 5_000;
const failing = { ok: false, text: "connection refused", refused: true };

/** The states of the hooks that have started since the last call. */
const ran = (host: TestHost) =>
  host.hooks.runs.splice(0).map(({ environment }) => environment["BULKHEAD_STATE"]);

async function pair(cluster: TestCluster, policy = policyWith()): Promise<[TestHost, TestHost]> {
  const first = await cluster.started("web-1", secrets, policy);
  const second = await cluster.started("web-2", secrets, policy);
  await cluster.pass(settle);
  return [first, second];
}

async function settledPair(cluster: TestCluster, policy = policyWith()): Promise<[TestHost, TestHost]> {
  const hosts = await pair(cluster, policy);
  hosts.forEach(ran);
  return hosts;
}

async function deploy(
  cluster: TestCluster,
  hosts: TestHost[],
  policy: ReturnType<typeof policyOf>,
): Promise<void> {
  for (const host of hosts) await host.module.apply(policy, secrets);
  await cluster.pass(settle);
}

async function restart(
  cluster: TestCluster,
  host: TestHost,
  policy: ReturnType<typeof policyOf>,
): Promise<TestHost> {
  const node = `web-${host.status().hostId}`;
  await cluster.during(host.module.stop({ keepDataPlane: true }), 1_000);
  const next = await cluster.started(node, secrets, policy);
  await cluster.pass(settle);
  return next;
}

test("hooks follow a failure, the takeover and the return", async () => {
  using cluster = new TestCluster();
  const [first, second] = await pair(
    cluster,
    policyWith({ hooks: [hook({ args: ["INSTANCE", "VI_1"], keepalivedArgs: true })] }),
  );
  const calls = (host: TestHost) => host.hooks.runs.map(({ args }) => args.join(" "));
  const passing = first.service.outcome;
  first.service.outcome = failing;
  await cluster.pass(settle);
  first.service.outcome = passing;
  await cluster.pass(settle);
  expect(calls(first)).toEqual(["MASTER", "FAULT", "MASTER"].map((state) => `INSTANCE VI_1 ${state} 254`));
  expect(calls(second)).toEqual(["BACKUP", "MASTER", "BACKUP"].map((state) => `INSTANCE VI_1 ${state} 253`));
});

test("a hanging hook delays no takeover, and the states that pass meanwhile are skipped", async () => {
  using cluster = new TestCluster();
  const [first, second] = await settledPair(cluster);
  second.hooks.takesMs = 12_000;
  for (const verb of ["wlbs.stop", "wlbs.start", "wlbs.stop"] as const) {
    await first.module.command(verb, {});
    await cluster.pass(1_000);
    expect(second.status().ownedCount).toBe(verb === "wlbs.stop" ? BUCKET_COUNT : 0);
    await cluster.pass(2_800);
  }
  expect(ran(second)).toEqual(["serving"]);
  await cluster.pass(1_000);
  // The other host has served in between.
  expect(ran(second)).toEqual(["serving"]);
});

test("not-serving waits for a drain, and runs once", async () => {
  using cluster = new TestCluster();
  const [first] = await settledPair(
    cluster,
    policyWith({ hooks: [hook({ when: "not-serving" }), hook({ when: "draining" })] }),
  );
  first.kernel.open = [connectionTo(80)];
  await first.module.command("wlbs.drainstop", {});
  await cluster.pass(settle);
  expect(ran(first)).toEqual(["draining"]);
  first.kernel.open = [];
  await cluster.pass(2_000);
  expect(ran(first)).toEqual(["stopped"]);
  first.service.outcome = failing;
  await first.module.command("wlbs.start", {});
  await cluster.pass(settle);
  expect(ran(first)).toEqual([]);
});

test.each([
  [["standby"], "standby"],
  [["standby", "failed"], "failed"],
] as const)("probes that fail with the hook states %j make a host %s", async (states, expected) => {
  using cluster = new TestCluster();
  const [own = probe, ...moreProbes] = states.map((hookState) => ({ ...probe, hookState }));
  const [first, second] = await settledPair(
    cluster,
    policyWith({ probe: own, ...(moreProbes.length > 0 && { moreProbes }) }),
  );
  first.kernel.open = [connectionTo(80)];
  first.service.outcome = failing;
  await cluster.pass(settle);
  expect([ran(first), ran(second)]).toEqual([[expected], ["serving"]]);
});

test.each(["standby", "not-serving", "changed"] as const)(
  "a %s hook that does not wait for a drain runs once at a failback",
  async (when) => {
    using cluster = new TestCluster();
    const [first, second] = await pair(cluster, policyWith({ hooks: [hook({ when, waitForDrain: false })] }));
    await first.module.command("wlbs.stop", {});
    await cluster.pass(settle);
    ran(second);
    second.kernel.open = [connectionTo(80)];
    await first.module.command("wlbs.start", {});
    await cluster.pass(settle);
    expect(second.status().drainingCount).toBeGreaterThan(0);
    expect(ran(second)).toEqual(["standby"]);
    second.kernel.open = [];
    await cluster.pass(2 * settle);
    expect(ran(second)).toEqual([]);
  },
);

test("during a switch, hooks wait until keepalived has exited", async () => {
  using cluster = new TestCluster();
  const [first] = await pair(cluster);
  await first.module.command("wlbs.stop", {});
  await cluster.pass(settle);
  ran(first);
  const trial = "wlbs.trial" as Parameters<typeof first.module.command>[0];
  for (const action of ["begin", "hold-hooks"]) await first.module.command(trial, { action });
  await first.module.command("wlbs.start", {});
  await cluster.pass(settle);
  expect([first.status().ownedCount, ran(first)]).toEqual([BUCKET_COUNT, []]);
  await first.module.command(trial, { action: "run-hooks" });
  expect(ran(first)).toEqual(["serving"]);
});

test("a host that cannot join has failed", async () => {
  using cluster = new TestCluster();
  const [first, second] = await settledPair(cluster);
  first.link.up = false;
  cluster.segment.cut.add("192.0.2.1");
  await cluster.pass(7_000);
  expect([ran(first), ran(second)]).toEqual([["failed"], ["serving"]]);
});

test("after a split, the host that keeps the clients runs its hook again", async () => {
  using cluster = new TestCluster();
  const [first, second] = await settledPair(cluster);
  cluster.segment.cut.add("192.0.2.2");
  await cluster.pass(settle);
  cluster.segment.cut.clear();
  await cluster.pass(settle);
  expect([ran(first), ran(second)]).toEqual([["serving"], ["serving", "standby"]]);
});

describe("a restart of the agent", () => {
  test.each([
    ["on the standby", policyWith(), 1],
    ["where all hosts serve", policyWith({ mode: "multiple" }), 0],
  ] as const)("runs no hook %s", async (_, policy, index) => {
    using cluster = new TestCluster();
    const hosts = await settledPair(cluster, policy);
    const next = await restart(cluster, hosts[index], policy);
    expect([...hosts, next].flatMap(ran)).toEqual([]);
  });

  test("runs no hook on the only host, except one that it interrupted", async () => {
    using cluster = new TestCluster();
    const host = await cluster.started("web-1", secrets, policyWith());
    host.hooks.takesMs = 60_000;
    await cluster.pass(settle);
    const second = await restart(cluster, host, policyWith());
    const third = await restart(cluster, second, policyWith());
    expect([host, second, third].map(ran)).toEqual([["serving"], ["serving"], []]);
  });

  test.each(["stop", "crash"])("runs the hook again if another host served after the %s", async (how) => {
    using cluster = new TestCluster();
    const [first, second] = await settledPair(cluster);
    // Without a network, the other host notices only the silence.
    if (how === "crash") cluster.segment.cut.add("192.0.2.1");
    void first.module.stop({ keepDataPlane: true });
    await cluster.pass(4_000);
    cluster.segment.cut.clear();
    const next = await cluster.started("web-1", secrets, policyWith());
    await cluster.pass(settle);
    expect([first, second, next].map(ran)).toEqual([[], ["serving", "standby"], ["serving"]]);
  });
});

test.each([true, false])(
  "a final stop kills an outdated hook and runs the last one (data plane kept: %s)",
  async (keepDataPlane) => {
    using cluster = new TestCluster();
    const host = await cluster.started("web-1", secrets, policyWith());
    Object.assign(host.hooks, { takesMs: 60_000, isRestarting: false });
    await cluster.pass(2_000);
    host.hooks.takesMs = 10;
    await cluster.during(host.module.stop({ keepDataPlane }), 2_000);
    const next = await cluster.started("web-1", secrets, policyWith());
    await cluster.pass(2_000);
    expect([host, next].map(ran)).toEqual([["serving", "stopped"], ["serving"]]);
  },
);

describe("a new policy", () => {
  test.each<[string, ReturnType<typeof policyOf>, string[][]]>([
    ["changes the ports", policyWith({ endPort: 81 }), [[], []]],
    ["renames the rule", policyWith({ name: "www" }), [[], []]],
    ["changes a time limit", policyWith({ hooks: [hook({ timeoutS: 5 })] }), [[], []]],
    ["changes a hook", policyWith({ hooks: [hook({ args: ["new"] })] }), [["serving"], ["standby"]]],
    ["adds a hook", policyWith({ hooks: [hook(), hook({ when: "serving" })] }), [["serving"], []]],
    ["removes the rule", policyOf({ rules: [] }), [["stopped"], ["stopped"]]],
    ["disables the rule", policyWith({ mode: "disabled" }), [["stopped"], ["stopped"]]],
  ])("that %s", async (_, policy, expected) => {
    using cluster = new TestCluster();
    const hosts = await settledPair(cluster);
    await deploy(cluster, hosts, policy);
    expect(hosts.map(ran)).toEqual(expected);
  });

  test("runs no hook on a host that has never started", async () => {
    using cluster = new TestCluster();
    const hosts = samplePolicy(2).hosts.map((host) => ({ ...host, initialState: "stopped" as const }));
    const withHooks = (...hooks: Hook[]) => policyOf({ hosts, rules: [sampleRule(2, { hooks })] });
    const host = await cluster.started("web-1", secrets, withHooks(hook()));
    await cluster.pass(1_500);
    await deploy(cluster, [host], withHooks(hook({ when: "stopped" })));
    expect(ran(host)).toEqual([]);
  });
});

test("a failed hook is a problem, without its secret, until a reload runs it again", async () => {
  using cluster = new TestCluster();
  const policy = policyWith({
    hooks: [hook({ args: [secretReference("api@1")] }), hook({ command: "/next" })],
  });
  const bundle = { ...secrets, named: { "api@1": "hunter2 $x" } };
  const host = await cluster.started("web-1", bundle, policy);
  Object.assign(host.hooks, { output: "denied for hunter2 $x\n", failure: "exit code 3" });
  await cluster.pass(3_000);
  expect(host.hooks.runs.splice(0).map(({ args }) => args)).toEqual([["hunter2 $x"], []]);
  const problems = () => host.status().findings.filter(({ kind }) => kind === "hook-failed");
  expect(problems()[0]).toMatchObject({
    text: "Hook /hook of web/web failed on web-1 in state serving: exit code 3.",
    evidence: [expect.stringMatching(/^denied for [^h]+$/)],
  });
  host.hooks.failure = null;
  await host.module.apply(policy, bundle);
  await cluster.pass(1_500);
  expect([ran(host), problems()]).toEqual([["serving", "serving"], []]);
});

test("a success in another state does not clear a failure", async () => {
  using cluster = new TestCluster();
  const host = await cluster.started("web-1", secrets, policyWith());
  host.hooks.failure = "exit code 1";
  await cluster.pass(2_000);
  host.hooks.failure = null;
  await host.module.command("wlbs.stop", {});
  await cluster.pass(500);
  expect(ran(host)).toEqual(["serving", "stopped"]);
  expect(host.status().findings).toMatchObject([{ kind: "hook-failed" }]);
});

test("only the end of a long output is kept", () => {
  const output = new HookOutput();
  for (let line = 0; line < 10_000; line += 1) output.add(`line ${line}\n`);
  const lines = output.lines((text) => text);
  expect([lines.length, lines[0], lines.at(-1)]).toEqual([101, "[earlier output omitted]", "line 9999"]);
});

test.each<[Partial<Hook>, string]>([
  [{ command: "/no/such/hook" }, "the file does not exist"],
  [{ command: "/etc/passwd" }, "user nobody cannot execute it"],
  [{ command: "/usr/bin" }, "user nobody cannot execute it"],
])("a new hook %o is refused, but not one that is already deployed", async (change, why) => {
  const policy = samplePolicy(1, {
    rules: [sampleRule(1, { hooks: [hook({ command: "/bin/sh" }), hook(change)] })],
  });
  await expect(checkHooks(createHookLauncher(), policy, null)).rejects.toThrow(
    `Hook ${change.command} of rule ${policy.rules[0]?.name} cannot run: ${why}`,
  );
  await expect(checkHooks(createHookLauncher(), policy, policy)).resolves.toBeUndefined();
});
