/**
 * The front tier under faults, with real agents and real packets (see `testing/faults`). Every fault is reported with its fix, the
 * other hosts keep serving, no connection is lost, and the cluster recovers once the fault is cleared.
 */
import { beforeAll, describe, expect, test } from "vitest";
import type { HostFaultResults, NetworkFaultResults, ScenarioResults } from "./testing/faults/results.ts";
import { canRunScenarios, runScenario } from "./testing/run-scenario.ts";

const leavingModes = ["multicast", "unicast", "igmp", "direct"];
let all: ScenarioResults;

beforeAll(async () => {
  if (!canRunScenarios) return;
  const [machine, segment, leaving, kinds] = await Promise.all([
    runScenario("faults/host-faults-scenario.ts"),
    runScenario("faults/network-faults-scenario.ts"),
    runScenario("faults/cleanup-scenario.ts", { WLBS_HARD_HOSTS: "0", WLBS_MODES: leavingModes.join() }),
    runScenario("faults/traffic-scenario.ts"),
  ]);
  all = { machine, segment, leaving, kinds } as ScenarioResults;
}, 600_000);

const allHosts = ["host-1", "host-2", "host-3"];
const withoutSecond = ["host-1", "host-3"];

function expectAnswered({ twice, refused }: { twice: number; refused: number }): void {
  expect({ twice, refused }).toEqual({ twice: 0, refused: 0 });
}

describe.skipIf(!canRunScenarios)("faults on one host", () => {
  let results: HostFaultResults;
  beforeAll(() => {
    results = all.machine;
  });

  test.each([
    { fault: "link", text: "eth0 on host-2 has no link", cure: "Check the cable" },
    { fault: "deleted", text: "There is no interface eth0 on host-2", cure: "Restore eth0" },
    { fault: "address gone", text: "no interface has its dedicated IP 10.9.0.2", cure: "Configure 10.9.0.2" },
    { fault: "port of a bridge", text: "on eth0, which is a port of br1", cure: "configure it on br1" },
    { fault: "nft fails", text: "Operation not permitted", cure: "retries automatically" },
    { fault: "nft hangs", text: "has not responded for 2 s", cure: "retries automatically" },
  ] as const)(
    "$fault: is reported with its fix, and the host is taken over and recovers without losing a silent connection",
    ({ fault, text, cure }) => {
      const { finding, onHost2, during, after, held } = results[fault];
      expect(finding).toMatchObject({
        text: expect.stringContaining(text),
        cure: expect.stringContaining(cure),
      });
      expect(onHost2).toBeGreaterThan(0);
      expect(Object.keys(during)).toEqual(withoutSecond);
      expect(Object.keys(after)).toEqual(allHosts);
      expect(held).toMatchObject({ same: 60, of: 60 });
    },
  );

  test("an unplugged host loses exactly its own lasting connections, and returns", () => {
    const { onHost2, held, after } = results["link, with lasting connections"];
    expect(onHost2).toBeGreaterThan(0);
    expect(held).toMatchObject({ same: 60 - onHost2, of: 60 });
    expect(Object.keys(after)).toEqual(allHosts);
  });

  test.each(["renamed", "renamed back", "bridged", "moved while the agent was down"] as const)(
    "%s: the host follows its dedicated IP and loses no connection",
    (move) => {
      expect(results[move]).toMatchObject({ held: { same: 60, of: 60 } });
      expect(Object.keys(results[move].after)).toEqual(allHosts);
    },
  );

  test("a host on a bridge takes only its share of a port that it forwards by DNAT", () => {
    expect(results["DNAT on a bridge"]).toMatchObject({ held: { same: 60, of: 60 } });
    expect(Object.keys(results["DNAT on a bridge"].after)).toEqual(allHosts);
  });

  test("a virtual IP that is removed returns without waiting for the 5 s poll", () => {
    const { backMs } = results["virtual IP removed"];
    expect(backMs).toHaveLength(3);
    expect(Math.max(...backMs)).toBeLessThan(2_000);
  });

  test("a host that starts without nft is left out, and joins once nft is available", () => {
    const { lastError, during, after } = results["nft gone at start"];
    expect(lastError).toContain("Install it (package nftables or iproute2)");
    expect(Object.keys(during)).toEqual(withoutSecond);
    expect(Object.keys(after)).toEqual(allHosts);
  });

  test.each(["flushed", "table gone", "different layout", "partly deleted"] as const)(
    "%s: restores rules that another program changed, and logs a warning",
    (harm) => {
      const { warning, held, after } = results[harm];
      expect(warning).toContain("restored the data plane after another program changed it");
      expect(held).toMatchObject({ same: 60, of: 60 });
      expect(Object.keys(after)).toEqual(allHosts);
    },
  );

  test("another program's table at the same hook is left unchanged", () => {
    const { untouched, held } = results["unrelated table"];
    expect(untouched).toBe(true);
    expect(held).toMatchObject({ same: 60, of: 60 });
  });

  test.each([
    { disk: "full disk", error: "ENOSPC" },
    { disk: "read-only disk", error: "EROFS" },
  ] as const)("$disk: a command takes effect, and is saved once the disk is writable", ({ disk, error }) => {
    const { answer, complaint, during, after } = results[disk];
    expect(answer.code).toBe("ok");
    expect(complaint).toContain(error);
    expect(complaint).toMatch(/Make \S+wlbs\.json writable again/);
    expect(Object.keys(during)).toEqual(withoutSecond);
    expect(Object.keys(after)).toEqual(allHosts);
  });

  test("an agent that is suspended for two seconds loses no connection", () => {
    expect(results["stopped process"].held).toMatchObject({ same: 60, of: 60 });
  });

  test("a thread that runs out of memory is reported and replaced", () => {
    const { complaint, held, after } = results.memory;
    expect(complaint).toContain("memory limit");
    expect(complaint).toContain("It is being restarted");
    expect(held).toMatchObject({ same: 60, of: 60 });
    expect(Object.keys(after)).toEqual(allHosts);
  });

  test("no SYN was answered twice, and no connection was reset", () => {
    expect(results.answers.connections).toBeGreaterThan(1_000);
    expectAnswered(results.answers);
  });
});

describe.skipIf(!canRunScenarios)("faults on the network segment", () => {
  let results: NetworkFaultResults;
  beforeAll(() => {
    results = all.segment;
  });

  test.each([
    {
      intrusion: "duplicate host id",
      own: "duplicate-host-id",
      text: "Host ID 2 is used by both host-2 and host-4",
      cure: "Give one of them a free host ID in the fleet file",
    },
    {
      intrusion: "forged",
      // The visitor's policy lists the other hosts, so it does not report them as unknown.
      own: "wrong-key",
      text: "an invalid signature",
      cure: "Find it by its source address",
    },
    {
      intrusion: "unknown key",
      own: "wrong-key",
      text: "an unknown key",
      cure: "Apply the fleet file",
    },
  ] as const)(
    "$intrusion: is reported on both sides, and does not affect the cluster",
    ({ intrusion, own, text, cure }) => {
      const { finding, own: theirs, isAdmitted, held } = results[intrusion];
      expect(finding).toMatchObject({
        text: expect.stringContaining(text),
        cure: expect.stringContaining(cure),
      });
      expect(theirs.map(({ kind }) => kind)).toContain(own);
      expect(isAdmitted).toBe(false);
      expect(held).toMatchObject({ same: 60, of: 60 });
    },
  );

  test("a switch that filters the cluster MAC from one port is detected, and the port is reported", () => {
    const { findings, onThird } = results.filtered;
    for (const { text, cure } of findings) {
      expect(text).toContain("03:bf:0a:09:00:64 from the port of host-3 do not reach");
      expect(cure).toContain("Make the switch flood this MAC");
    }
    expect([findings.length, onThird]).toEqual([2, null]);
  });

  test("another machine with the virtual IPs is reported with its MAC", () => {
    const { found } = results["duplicate vip"];
    expect(found.text).toMatch(/Another machine claims the virtual IP \S+: 02:00:00:00:00:42/);
    expect(found.cure).toContain("remove");
  });

  test("both sides of a healed partition report it and merge", () => {
    const { sides, held } = results.split;
    expect(sides.map(({ text }) => text)).toEqual([
      expect.stringContaining("web was partitioned: host-1 and host-3"),
      expect.stringContaining("web was partitioned: host-3 and host-"),
    ]);
    // One side may receive the other's new epoch before it has started its own.
    for (const { evidence } of sides) {
      const epochs = evidence.map((line) => /^host-\d: epoch (\d+\.\d) with hosts [123]/.exec(line)?.[1]);
      expect(new Set(epochs).size).toBe(2);
      expect(epochs).not.toContain(undefined);
    }
    expect(held).toMatchObject({ same: 60, of: 60 });
  });

  test.each(["firewall on one", "port closed on one", "firewall on all"] as const)(
    "%s, which drops the heartbeats: clients are not affected, and the host and port are reported",
    (where) => {
      const { findings, epochs, during, held } = results[where];
      for (const { text, cure } of findings) {
        expect(text).toMatch(/^The firewall on host-\d drops heartbeats from host-\d/);
        expect(cure).toMatch(/^Open incoming UDP port 7719 on host-\d/);
      }
      expect({ findings: findings.length, epochs }).toEqual({
        findings: where === "firewall on all" ? 3 : 1,
        epochs: 1,
      });
      expect(Object.keys(during)).toEqual(allHosts);
      expect(held).toMatchObject({ same: 60, of: 60 });
    },
  );

  test("a host that starts behind a firewall joins the others, and never serves independently", () => {
    const { wasAlone, held } = results["starts behind a firewall"];
    expect(wasAlone).toBe(false);
    expect(held).toMatchObject({ same: 60, of: 60 });
  });

  test("a clock that jumps by an hour changes nothing", () => {
    const { stale, isSaid, takers } = results["clock jumps"];
    expect({ stale, isSaid }).toEqual({ stale: [0, 0, 0], isSaid: false });
    expect(Object.keys(takers)).toEqual(allHosts);
  });

  test("hosts that start with three different clocks form one cluster", () => {
    expect(results["wrong clock"].isSaid).toBe(false);
    expect(Object.keys(results.after.takers)).toEqual(allHosts);
  });

  test("no SYN was answered twice, and no connection was reset", () => expectAnswered(results.answers));
});

describe.skipIf(!canRunScenarios)("a host that leaves", () => {
  test.each(leavingModes)("%s: leaves everything exactly as it was", (mode) => {
    const { during = 0, killed = 0, ...left } = all.leaving[mode] ?? {};
    expect(Math.min(during, killed)).toBeGreaterThan(50);
    expect(left).toEqual({ stopped: [], released: [], releasedLater: [] });
  });
});

describe.skipIf(!canRunScenarios)("traffic types", () => {
  test("with extended affinity a client stays on its host when another host joins, over IPv4 and IPv6", () => {
    const { clients, moved, movedPlain, again } = all.kinds.sticky;
    expect({ clients, moved, again }).toEqual({ clients: 32, moved: [], again: [] });
    // Without extended affinity, a third of the clients move. The chance that none of 32 moves is 1 in 400,000.
    expect(movedPlain).toBeGreaterThan(0);
  });

  test("each fragmented datagram reaches one host intact, over IPv4 and IPv6", () => {
    const { datagrams, whole, hosts } = all.kinds.fragments;
    expect({ datagrams, whole }).toEqual({ datagrams: 32, whole: 32 });
    expect(hosts).toBeGreaterThan(1);
  });
});
