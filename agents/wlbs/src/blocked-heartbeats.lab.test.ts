/**
 * Firewalls that drop every datagram, with real agents and real packets. If they leave loopback open, clients notice
 * nothing. Otherwise a deaf host accepts no new clients, one host serves if all are deaf, and clients see only a takeover.
 */

import type { DeliveryMode } from "@bulkhead/core/wlbs";
import { beforeAll, describe, expect, test } from "vitest";
import { canRunScenarios, runScenario } from "./testing/run-scenario.ts";

interface Lost {
  probes: number;
  lost: number;
  lastLostMs: number;
}

interface ReportedProblem {
  text: string;
  cure: string;
}

interface Heard {
  /** New connections during the change. */
  during: Lost;
  takers: Record<string, number>;
  held: { same: number; of: number };
}

interface Changed extends Heard {
  /** New connections after the change. */
  settled: Lost;
  findings: ReportedProblem[];
}

type ScenarioResults = Record<`open: ${"one" | "all but one" | "all" | "another" | "none"}`, Heard> &
  Record<`closed: ${"first" | "all but one" | "all" | "none"}`, Changed> & { findings: ReportedProblem[] };

const expectedFix = /^Open incoming UDP port 7719 on host-\d+/;

interface Scenario {
  size: number;
  mode: DeliveryMode;
  whileOpen: "serve" | "majority";
  /** If undefined, loopback stays open. */
  whileClosed?: "serve" | "majority";
}

const usual: Scenario[] = [{ size: 3, mode: "multicast", whileOpen: "majority" }];
/** Run with BULKHEAD_LONG=1. */
const more: Scenario[] = [
  { size: 3, mode: "multicast", whileOpen: "majority", whileClosed: "serve" },
  { size: 3, mode: "multicast", whileOpen: "serve", whileClosed: "majority" },
  { size: 2, mode: "multicast", whileOpen: "serve" },
  { size: 2, mode: "direct", whileOpen: "majority" },
  { size: 3, mode: "unicast", whileOpen: "serve" },
  { size: 3, mode: "igmp", whileOpen: "majority" },
  { size: 3, mode: "direct", whileOpen: "serve" },
  { size: 32, mode: "multicast", whileOpen: "serve" },
];
const scenarios = process.env["BULKHEAD_LONG"] === "1" ? more : usual;

/** The serving hosts when loopback is closed too. Under `majority`, a host with the majority serves even if deaf. */
const takersWhileClosed = {
  serve: { first: ["host-2", "host-3"], "all but one": ["host-3"], all: ["host-1"] },
  majority: { first: ["host-2", "host-3"], "all but one": ["host-2"], all: ["host-2"] },
};

describe.skipIf(!canRunScenarios).each(scenarios)(
  "$size hosts, $mode, $whileOpen",
  ({ size, mode, whileOpen, whileClosed }) => {
    const allHosts = Array.from({ length: size }, (_, index) => `host-${index + 1}`);
    let results: ScenarioResults;
    beforeAll(async () => {
      results = (await runScenario("faults/deaf-hosts-scenario.ts", {
        WLBS_HARD_HOSTS: `${size}`,
        WLBS_MODE: mode,
        WLBS_PARTITIONS: [whileOpen, whileClosed].join(" ").trim(),
      })) as ScenarioResults;
      // Otherwise the tests below would blame the firewall, or pass with fewer hosts.
      expect(results).not.toHaveProperty("boot.failed");
    }, 600_000);

    test.each(["one", "all but one", "all", "another", "none"] as const)(
      "loopback is open, deaf: %s; all hosts keep serving and no connection is lost",
      (deaf) => {
        const { during, takers, held } = results[`open: ${deaf}`];
        expect(during.probes).toBeGreaterThan(100);
        expect(during.lost).toBe(0);
        // With 32 hosts and so few connections, some hosts may get none.
        if (size < 8) expect(Object.keys(takers).sort()).toEqual(allHosts);
        expect(held).toMatchObject({ same: 60, of: 60 });
      },
    );

    test("each host reports that its firewall drops heartbeats", () => {
      expect(results.findings).toHaveLength(size);
      for (const finding of results.findings) {
        expect(finding.text).toMatch(/^The firewall on host-\d+ drops heartbeats from host-\d+/);
        expect(finding.cure).toMatch(expectedFix);
      }
    });

    const deafCases = whileClosed ? (["first", "all but one", "all", "none"] as const) : [];
    test.each(deafCases)("loopback is closed, deaf: %s", (deaf) => {
      const { during, settled, findings, held, ...change } = results[`closed: ${deaf}`];
      const takers = deaf === "none" ? allHosts : takersWhileClosed[whileClosed!][deaf];
      expect(Object.keys(change.takers)).toEqual(takers);
      // Takeover time is asserted in the simulation. Here the machine may be busy.
      expect(during.lost).toBeLessThan(during.probes / 4);
      expect(settled.probes).toBeGreaterThan(100);
      expect(settled.lost).toBe(0);
      expect(held).toMatchObject({ same: 60, of: 60 });
      for (const finding of findings) {
        expect(finding.text).toMatch(
          /^Heartbeats from the other hosts of web reach the network interface of host-\d+, but not its agent/,
        );
        expect(finding.cure).toMatch(expectedFix);
      }
    });
  },
);
