import type { Problem } from "@bulkhead/core/problems";
import type { Service } from "@bulkhead/core/services";
import { expect, test } from "vitest";
import { samplePairSnapshot } from "../mscs/testing/sample-pair.ts";
import { sampleFleet, sampleProblem } from "../states/testing/sample-fleet.ts";
import { fleetStatus, worstByPlace } from "./overview-summary.ts";

const web = { kind: "wlbs", name: "web" } as const;
const data = { kind: "mscs", name: "data" } as const;
const service = (state: Service["state"], title = "web port 80") => ({ state, title }) as Service;
const fleetWith = (...problems: Problem[]) =>
  sampleFleet({ mscs: [samplePairSnapshot()], services: [service("up")], problems });

test.each([
  [["up", "down"], "bad", "web port 80 is down"],
  [["down", "degraded", "down"], "bad", "2 services are down"],
  [["off", "degraded"], "warn", "web port 80 is degraded"],
  [["up", "unknown", "off"], "unknown", "The state of web port 80 is unknown"],
  [["up", "off"], "off", "web port 80 is off"],
  [["up", "up"], "ok", "All services are up"],
] as const)("the headline of %j names the worst state", (states, role, word) => {
  expect(fleetStatus(sampleFleet({ services: states.map((state) => service(state)) }))).toEqual({
    role,
    word,
  });
});

test("an outage leads the headline, and a service that is off hides no problem", () => {
  const problems = [sampleProblem("not-protected", data)];
  const headline = (state: Service["state"]) =>
    fleetStatus(sampleFleet({ services: [service(state)], problems }));
  expect(headline("down")).toEqual({ role: "bad", word: "web port 80 is down" });
  expect(headline("off")).toEqual({ role: "bad", word: "web port 80 is off. 1 problem" });
});

test("shows the worst problem of each place, worst place first", () => {
  const fleet = fleetWith(
    sampleProblem("host-stopped", web),
    sampleProblem("member-not-reporting", data),
    sampleProblem("not-protected", data),
  );
  expect(worstByPlace(fleet).map(({ worst, others }) => [worst.code, others])).toEqual([
    ["not-protected", 1],
    ["host-stopped", 0],
  ]);
  expect(fleetStatus(fleet)).toEqual({ role: "bad", word: "3 problems" });
});

test("a breach of the wall outranks all other problems", () => {
  const fleet = fleetWith(sampleProblem("wall-both-services", { kind: "wall", name: "wall" }));
  expect([worstByPlace(fleet), fleetStatus(fleet)]).toEqual([
    [],
    { role: "bad", word: "The wall is breached" },
  ]);
});

test("is green only if a maintenance window covers every problem", () => {
  const planned = fleetWith(sampleProblem("host-lost", web, { isPlanned: true }));
  expect([worstByPlace(planned), fleetStatus(planned)]).toEqual([
    [],
    { role: "ok", word: "All services are up" },
  ]);
  const altered = sampleProblem("audit-log-altered", { kind: "audit", name: "audit" });
  expect(fleetStatus(fleetWith(altered))).toEqual({ role: "bad", word: "1 problem" });
  expect(fleetStatus(sampleFleet({}))).toBeNull();
});
