/** A cluster or pair has the state of its worst service. A risk appears beside that state, and never in its place. */
import { placeCondition, serviceCondition } from "@bulkhead/api/conditions";
import { type Service, serviceStates } from "@bulkhead/core/services";
import { expect, test } from "vitest";
import { samplePairSnapshot } from "../mscs/testing/sample-pair.ts";
import { sampleCluster, sampleHost } from "../wlbs/testing/sample-cluster.ts";
import { placeRisk } from "./service-states.ts";
import { sampleProblem } from "./testing/sample-fleet.ts";

const service = (cluster: string, name: string, state: Service["state"]): Service => ({
  id: `${cluster}/${name}`,
  tier: "wlbs",
  cluster,
  name,
  title: name,
  state,
  cause: "serving",
  reason: "a reason",
  fix: null,
  affectsClients: state === "down",
  isPlanned: false,
  since: 0,
  isNew: false,
  nodes: [],
});

test.each(serviceStates)("a cluster with a service that is %s has the word of bulkhead status", (state) => {
  const services = [
    service("web", "admin", "up"),
    service("web", "http", state),
    service("shop", "http", "down"),
  ];
  expect(placeCondition(services, "web").word.toLowerCase()).toBe(state);
  expect(serviceCondition(services, "web", "http").word.toLowerCase()).toBe(state);
});

test("the reason names the worst service, and counts those that are up", () => {
  const services = [service("web", "a", "up"), service("web", "b", "off"), service("web", "c", "down")];
  expect(placeCondition(services, "web").why).toBe("web/c is down: a reason. 1 other service is up.");
  expect(placeCondition(services, "empty").word).toBe("No services");
  expect(serviceCondition(services, "web", "gone").word).toBe("Unknown");
});

test("only a place's own alerts are its risk", () => {
  const cluster = sampleCluster([sampleHost(1)]);
  const conflict = sampleProblem("duplicate-vip", { kind: "wlbs", name: "web" });
  expect(placeRisk(cluster, [conflict])).toEqual({ role: "bad", word: "1 problem", why: conflict.message });
  const others = [
    sampleProblem("duplicate-vip", { kind: "wlbs", name: "shop" }),
    { ...conflict, isPlanned: true as const },
  ];
  expect(placeRisk(cluster, others)).toBeNull();
});

test("a pair that cannot survive another failure is not protected", () => {
  const protection = { isProtected: false, why: ["There is no witness."], warnings: [] };
  expect(placeRisk(samplePairSnapshot({ protection }), [])).toEqual({
    role: "bad",
    word: "Not protected",
    why: "There is no witness.",
  });
  expect(placeRisk(samplePairSnapshot({}), [])).toBeNull();
});
