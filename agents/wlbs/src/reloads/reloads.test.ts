/** Reloads during a drain, on in-memory hosts with the real state machine, and the commands that systemd gets. */
import type { PortRule } from "@bulkhead/core/wlbs";
import { sampleRule } from "@bulkhead/core/wlbs/testing/sample";
import { expect, test } from "vitest";
import { connectionTo, policyOf, secrets, TestCluster, type TestHost } from "../testing/cluster.ts";
import { reloadUnit } from "./reload-unit.ts";

async function busyHost(
  cluster: TestCluster,
  change: Partial<PortRule> = { reloadOnDrain: true },
): Promise<TestHost> {
  const policy = policyOf({
    rules: [sampleRule(2, { name: "web", mode: "single", unit: "nginx", ...change })],
  });
  const host = await cluster.started("web-1", secrets, policy);
  await cluster.started("web-2", secrets, policy);
  host.kernel.open = [connectionTo(80)];
  await cluster.pass(5_000);
  return host;
}

test.each([
  ["wlbs.drainstop", {}],
  ["wlbs.shutdown" as Parameters<TestHost["module"]["command"]>[0], {}],
  ["wlbs.drain", { target: "all:80" }],
] as const)("%s reloads the unit until its connections have closed", async (verb, args) => {
  using cluster = new TestCluster();
  const host = await busyHost(cluster);
  expect(host.reloads.units).toEqual([]);
  await cluster.during(host.module.command(verb, args), 1_000);
  expect(host.reloads.units).toEqual(["nginx.service"]);
  await cluster.pass(3_000);
  expect(host.reloads.units).toHaveLength(2);
  host.kernel.open = [];
  await cluster.pass(2_000);
  host.reloads.units.length = 0;
  await cluster.pass(60_000);
  expect(host.reloads.units).toEqual([]);
});

test("a connection that no reload closes slows the reloads down", async () => {
  using cluster = new TestCluster();
  const host = await busyHost(cluster);
  await cluster.during(host.module.command("wlbs.drainstop", {}), 100_000);
  expect(host.reloads.units).toHaveLength(12);
});

test("a host that loses its clients to a failing probe closes their kept connections", async () => {
  using cluster = new TestCluster();
  const check = { kind: "tcp", port: 80 } as const;
  const probe = { check, periodMs: 1000, timeoutMs: 500, rise: 1, fall: 1, whenAllFail: "serve" } as const;
  const host = await busyHost(cluster, { reloadOnDrain: true, probe });
  expect(host.reloads.units).toEqual([]);
  host.service.outcome = { ok: false, text: "status 502", refused: false };
  await cluster.pass(2_500);
  expect(host.reloads.units).toEqual(["nginx.service"]);
});

test("nothing is reloaded without the setting", async () => {
  using cluster = new TestCluster();
  const host = await busyHost(cluster, {});
  await cluster.during(host.module.command("wlbs.drainstop", {}), 10_000);
  expect(host.reloads.units).toEqual([]);
});

test("a failed reload is reported until one succeeds", async () => {
  using cluster = new TestCluster();
  const host = await busyHost(cluster);
  host.reloads.failure = "Job type reload is not applicable for unit nginx.service.";
  await cluster.during(host.module.command("wlbs.drainstop", {}), 5_000);
  expect(host.status().findings).toMatchObject([{ kind: "reload-failed", evidence: [host.reloads.failure] }]);
  host.reloads.failure = null;
  await cluster.pass(5_000);
  expect(host.status().findings).toEqual([]);
});

/** The commands that change something, and the result. */
async function reloadWith(state: string, properties: string): Promise<[string[], string | null]> {
  const sent: string[] = [];
  const problem = await reloadUnit("app.service", async (_file, args) => {
    const stdout = args[0] === "is-system-running" ? state : args[0] === "show" ? properties : null;
    if (stdout === null) sent.push(args.join(" "));
    return { code: 0, stdout: stdout ?? "", stderr: "" };
  });
  return [sent, problem];
}

const execReload = (command: string): string =>
  `ExecReload={ path=${command.split(" ")[0]} ; argv[]=${command} ; ignore_errors=no ; pid=0 }\n`;

test("systemd reloads the unit while the machine is running", async () => {
  expect(await reloadWith("degraded\n", "")).toEqual([["reload -- app.service"], null]);
});

test.each([
  ["HUP", execReload("/usr/sbin/nginx -g daemon on; master_process on; -s reload")],
  ["USR1", execReload("/usr/sbin/apachectl graceful")],
  ["USR1", execReload("/usr/sbin/httpd $OPTIONS -k graceful")],
  ["USR2", execReload("/usr/sbin/haproxy -Ws -f $CONFIG -c") + execReload("/bin/kill -USR2 $MAINPID")],
  ["HUP", execReload("/bin/kill -s HUP $MAINPID")],
  ["12", "Type=notify-reload\nReloadSignal=12\n"],
])("during a shutdown, the main process gets the unit's own signal %s", async (signal, properties) => {
  const [sent] = await reloadWith("stopping\n", properties);
  expect(sent).toEqual([`kill --kill-who=main --signal=${signal} -- app.service`]);
});

test("during a shutdown, a server with an unknown signal gets none", async () => {
  const properties = `Type=notify\nReloadSignal=1\n${execReload("/usr/bin/caddy reload --force")}`;
  expect(await reloadWith("stopping\n", properties)).toEqual([[], expect.stringContaining("unknown")]);
});
