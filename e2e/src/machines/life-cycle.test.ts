/** The life cycle of fresh machines, from installation to uninstall, using only the manual's commands. */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { groupOwner, servedBy, steadyTraffic, waitForHealthyPair } from "../fleet.ts";
import { inNode, lab, until, vip } from "../system.ts";
import { runPlaybook } from "./ansible.ts";
import type { Background } from "./background.ts";
import { bareSystem } from "./bare-system.ts";
import { captureState, differences, type MachineState } from "./machine-state.ts";
import { command, databaseCommands, installCommandFor, roles, unusedCommands } from "./manual.ts";
import { hasRelease, startRelease } from "./released.ts";
import {
  apply,
  applyFirstFleet,
  enroll,
  expectSuccess,
  install,
  installPackages,
  isControllerUp,
  reboot,
  risksFromDoctor,
  runInTerminal,
  runLocally,
  setUpWebServer,
  startController,
  startMachines,
  startRequests,
  tokenFromApi,
  tokenFromCli,
  uninstall,
  waitUntilOnline,
} from "./steps.ts";

const front = ["web-1", "web-2"];
const pair = ["db-1", "db-2"];
const all = [...front, ...pair, "witness-1"];

/** A fleet file with only a front tier. */
const frontTierOnly = `
version: 1
wlbs:
  web:
    vips: [${vip}/24]
    heartbeat: default
    hosts:
      web-1: { id: 1, interface: eth0, dedicatedIp: 10.77.0.1/24 }
      web-2: { id: 2, interface: eth0, dedicatedIp: 10.77.0.2/24 }
    rules: { http: { ports: 80, protocol: tcp, affinity: none } }
`;

/** The Debian release that the machines run; empty = this machine's system. */
const suite = process.env["BULKHEAD_SUITE"] ?? "";

/** Debian enables Pacemaker, Corosync and sbd on installation. They stay disabled after the pair is removed. */
const isPacemakerDisabled = (line: string) => /^(gone: .*|new: unit )(corosync|pacemaker|sbd)/.test(line);

describe(`fresh machines ${suite}`.trim(), () => {
  const before = new Map<string, MachineState>();
  let system = "/";
  let machines: Background;
  let controller: Background | null = null;

  beforeAll(async () => {
    if (suite !== "") system = await bareSystem(suite);
    machines = startMachines("--system", system);
    const [released] = await Promise.all([
      hasRelease ? startRelease() : null,
      machines.waitForLine('"ready":true'),
    ]);
    controller = released ?? (await startController());
    await Promise.all(all.map((node) => inNode(node, ["systemctl", "is-system-running", "--wait"])));
    // These tests send their own requests.
    await steadyTraffic("stop");
    if (suite !== "") {
      await Promise.all(front.map((node) => installPackages(node, "front", suite)));
      await Promise.all(pair.map((node) => installPackages(node, "pair", suite)));
      await installPackages("witness-1", "witness", suite);
    }
    await Promise.all(front.map(setUpWebServer));
    await Promise.all(all.map(async (node) => before.set(node, await captureState(node, system))));
  });
  afterAll(async () => {
    await controller?.stop();
    await machines.stop();
  });

  it.skipIf(!hasRelease)("serves with the released version", async () => {
    await until("the released controller to respond", isControllerUp, 120_000);
    await Promise.all(front.map(async (node) => enroll(node, await tokenFromApi(node))));
    await waitUntilOnline(front);
    await apply(frontTierOnly);
    await until("both hosts to serve", () => servedBy(front));
  });

  it.skipIf(!hasRelease)(
    "keeps serving while the controller is replaced and the agents are updated in place",
    async () => {
      const visited = await startRequests();
      await controller?.stop();
      controller = await startController();
      await waitUntilOnline(front);
      await until("both hosts to serve", () => servedBy(front));
      for (const node of front) expect(await install(node)).toContain("This host has joined its cluster.");
      await waitUntilOnline(front);
      await until("both hosts to serve", () => servedBy(front));
      expect(await visited()).toMatch(/^0 of /);
    },
  );

  it("enrolls machines with the Ansible playbook, which changes nothing the second time", async () => {
    const output = await runPlaybook(pair);
    expect(output).toContain("is installed");
    expect(output, "a token").not.toContain("bh1.");
    await waitUntilOnline(pair);
    for (const node of pair)
      expect((await inNode(node, ["ls", "/run"])).stdout).not.toContain("bulkhead-token");
    expect((await runPlaybook(pair)).match(/changed=\d+/g)).toEqual(["changed=0", "changed=0"]);
  });

  it("enrolls the other nodes and forms a pair that runs a systemd service", async () => {
    const others = hasRelease ? ["witness-1"] : [...front, "witness-1"];
    await Promise.all(others.map(async (node) => enroll(node, await tokenFromCli(node))));
    await waitUntilOnline(all);
    await applyFirstFleet({ without: ["sql"] });
    await expectSuccess(runInTerminal("web-1", command(/^bulkhead-agent firewall/)));
    await until("both hosts to serve", () => servedBy(front));
    await waitForHealthyPair();
    const status = await runLocally(`${command(/^bulkhead status/)} --json || true`);
    const services = (JSON.parse(status) as { id: string }[]).map(({ id }) => id);
    expect(services.sort()).toEqual(["data/intranet", "web/http"]);
    expect(await groupOwner("intranet")).toBe("db-1");
    expect((await inNode("db-1", ["systemctl", "is-active", "nginx"])).stdout.trim()).toBe("active");
    expect((await inNode("client", ["curl", "-fsS", "http://10.77.0.50/"])).code).toBe(0);
  });

  it("has the timers that the doctor expects, and can be drilled", async () => {
    const risks = (await risksFromDoctor()).join("\n");
    expect(risks).toContain("fencing-unproven");
    expect(risks).not.toMatch(/timers-short|not-checked/);
    expect(await runLocally(`${command(/^bulkhead drill/)} --dry-run`)).toContain("db-2");
  });

  it("lets the agent outrank other services on a front host, but not Pacemaker", async () => {
    const show = ["systemctl", "show", "--value", "--property=CPUWeight", "bulkhead-agent"];
    expect((await inNode("web-1", show)).stdout.trim()).toBe("1000");
    expect((await inNode("db-1", show)).stdout.trim()).toBe("50");
  });

  it("recovers after each reboot", async () => {
    const rounds = [
      ["web-1", "db-1"],
      ["web-2", "witness-1"],
    ];
    for (const together of process.env["BULKHEAD_LONG"] === "1" ? rounds : rounds.slice(0, 1)) {
      await Promise.all(together.map(reboot));
      await until("both hosts to serve", () => servedBy(front));
      await waitForHealthyPair();
    }
  });

  it("keeps serving when machines lose power, and lets them rejoin", async () => {
    const owner = await until("an owner", () => groupOwner("intranet"));
    const peer = owner === "db-1" ? "db-2" : "db-1";
    await lab({ verb: "kill", node: owner });
    await lab({ verb: "kill", node: "web-1" });
    await until("web-2 to serve alone", () => servedBy(["web-2"]));
    await until(
      "the peer to serve",
      async () => ((await groupOwner("intranet")) === peer ? true : null),
      120_000,
    );
    expect((await inNode("client", ["curl", "-fsS", `http://${vip}/whoami`])).stdout.trim()).toBe("web-2");
    expect((await inNode("client", ["curl", "-fsS", "http://10.77.0.50/"])).code).toBe(0);
    await lab({ verb: "heal", node: "web-1" });
    await lab({ verb: "heal", node: owner });
    await until("both hosts to serve", () => servedBy(front));
    await waitForHealthyPair();
  });

  it("installs the optional rules that an agent omits if nft rejects them", async () => {
    // Direct mode has no early drop.
    await apply(frontTierOnly);
    const { stdout } = await inNode("web-1", ["nft", "list", "chain", "netdev", "bulkhead", "in"]);
    expect(stdout, "heartbeat copies").toContain('dup to "lo"');
    expect(stdout, "early drop").toContain("jhash");
  });

  it("restores every machine to its original state on uninstall", async () => {
    await apply("version: 1\n");
    await Promise.all(all.map(uninstall));
    const left = await Promise.all(
      all.map(async (node) =>
        differences(before.get(node) ?? [], await captureState(node, system))
          .filter((line) => suite === "" || !isPacemakerDisabled(line))
          .map((line) => `${node} ${line}`),
      ),
    );
    expect(left.flat()).toEqual([]);
    // This machine's system has the packages already, so their commands are only looked up.
    if (suite === "") for (const role of roles) installCommandFor(role, suite);
    expect(unusedCommands().filter((line) => !databaseCommands.test(line))).toEqual([]);
  });
});
