import type { Problem } from "@bulkhead/core/problems";
import type { Service } from "@bulkhead/core/services";
import { expect, test } from "vitest";
import { samplePairSnapshot } from "../mscs/testing/sample-pair.ts";
import { fleetStatus } from "./fleet-status.ts";
import { sampleFleet, sampleProblem } from "./testing/sample-fleet.ts";

const web = { kind: "wlbs", name: "web" } as const;
const data = { kind: "mscs", name: "data" } as const;
const service = (state: Service["state"], id = "web/http") => ({ state, id }) as Service;
const fleetWith = (...problems: Problem[]) =>
  sampleFleet({ mscs: [samplePairSnapshot()], services: [service("up")], problems });

test.each([
  [["up", "down"], "bad", "web/http is down"],
  [["down", "degraded", "down"], "bad", "2 services are down"],
  [["off", "degraded"], "warn", "web/http is degraded"],
  [["up", "unknown", "off"], "unknown", "The state of web/http is unknown"],
  [["up", "off"], "off", "web/http is off"],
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
  expect(headline("down")).toEqual({ role: "bad", word: "web/http is down" });
  expect(headline("off")).toEqual({ role: "bad", word: "web/http is off. 1 problem" });
});

test("counts root causes, and not their effects", () => {
  const cause = sampleProblem("not-protected", data, { key: "cause" });
  const fleet = fleetWith(
    sampleProblem("host-lost", web),
    sampleProblem("member-not-reporting", data, { rootCause: cause.key }),
    cause,
  );
  expect(fleetStatus(fleet)).toEqual({ role: "bad", word: "2 problems" });
});

test("a breach of the wall outranks all other problems", () => {
  const fleet = fleetWith(sampleProblem("wall-both-services", { kind: "wall", name: "wall" }));
  expect(fleetStatus(fleet)).toEqual({ role: "bad", word: "The wall is breached" });
});

test("is green only if a maintenance window covers every problem", () => {
  const planned = fleetWith(sampleProblem("host-lost", web, { isPlanned: true }));
  expect(fleetStatus(planned)).toEqual({ role: "ok", word: "All services are up" });
  const altered = sampleProblem("audit-log-altered", { kind: "audit", name: "audit" });
  expect(fleetStatus(fleetWith(altered))).toEqual({ role: "bad", word: "1 problem" });
  expect(fleetStatus(sampleFleet({}))).toEqual({ role: "off", word: "No services yet" });
});
