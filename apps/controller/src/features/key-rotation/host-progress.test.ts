import { render } from "@bulkhead/core/fleet";
import { describe, expect, it } from "vitest";
import {
  blockedReason,
  type HostProgress,
  mayRetry,
  rotationRefusal,
  unconfirmedHosts,
} from "./host-progress.ts";
import type { StepProgress } from "./rotation-job.ts";

const host = (node: string, change: Partial<HostProgress> = {}): HostProgress => {
  return { node, isOnline: true, applied: 5, desired: 5, refusal: null, ...change };
};
const hosts = (changes: Record<string, Partial<HostProgress>> = {}) =>
  ["web-1", "web-2", "web-3"].map((node) => host(node, changes[node]));
const step = (change: Partial<StepProgress> = {}): StepProgress => {
  return { phase: "add", since: 0, generations: { "web-1": 5, "web-2": 5, "web-3": 5 }, ...change };
};
const waiting = (progress: StepProgress, changes: Record<string, Partial<HostProgress>> = {}) =>
  unconfirmedHosts(hosts(changes), progress).map(({ node }) => node);

describe("unconfirmedHosts", () => {
  it("is empty when every host runs the step's bundle or a later one", () => {
    expect(waiting(step(), { "web-2": { applied: 9, desired: 9 } })).toEqual([]);
  });

  it("lists hosts with an older bundle, whether or not they are connected", () => {
    const changes = { "web-2": { applied: 4 }, "web-3": { applied: 4, isOnline: false } };
    expect(waiting(step(), changes)).toEqual(["web-2", "web-3"]);
  });

  it("lists every host until the bundles are issued", () => {
    expect(waiting(step({ generations: null }))).toEqual(["web-1", "web-2", "web-3"]);
  });

  it("lists a newly added host until it has accepted its first policy", () => {
    const joined = step({ generations: { "web-1": 5, "web-2": 5 } });
    expect(waiting(joined, { "web-3": { applied: 3, desired: 4 } })).toEqual(["web-3"]);
    expect(waiting(joined, { "web-3": { applied: 4, desired: 4 } })).toEqual([]);
  });
});

describe("blockedReason", () => {
  it("reports an offline host immediately, and an unresponsive one after a while", () => {
    expect(render(blockedReason([host("web-3", { isOnline: false })], step(), 0)!)).toMatch(
      /^web-3 is not connected: .*Hosts sign with the old key until all of them have the new one/,
    );
    const silent = [host("web-2", { applied: 4 })];
    expect(blockedReason(silent, step({ phase: "sign" }), 5_000)).toBeNull();
    expect(render(blockedReason(silent, step({ phase: "sign" }), 20_000)!)).toContain("journalctl");
  });

  it("explains why a host refused its bundle, and how to fix it", () => {
    const texts = { message: "Pacemaker runs here", reason: "r", cure: "Stop it." };
    const refusal = { rule: "R3", severity: "error" as const, objects: [], ...texts };
    expect(render(blockedReason([host("web-2", { applied: 4, refusal })], step(), 20_000)!)).toContain(
      "web-2 refused its bundle (R3: Pacemaker runs here). Stop it.",
    );
  });

  it("points to a halted deployment, which a retry never bypasses", () => {
    const halted = host("web-2", { applied: 5, desired: 6 });
    expect(waiting(step(), { "web-2": halted })).toEqual(["web-2"]);
    expect(render(blockedReason([halted], step(), 20_000)!)).toContain("apply the fleet file again");
    expect(mayRetry(halted, step())).toBe(false);
    expect(mayRetry(host("web-2", { applied: 4 }), step())).toBe(true);
    expect(mayRetry(host("web-2", { applied: 4, isOnline: false }), step())).toBe(false);
  });
});

it("refuses to start while a host is offline or has an older policy", () => {
  const refusal = render(
    rotationRefusal("web", hosts({ "web-1": { isOnline: false }, "web-3": { applied: 4 } }))!,
  );
  expect(refusal?.message).toBe(
    "The heartbeat key of web cannot be changed now: web-1 is not connected, and web-3 has not accepted the current policy",
  );
  expect(refusal?.objects.map(({ name }) => name)).toEqual(["web", "web-1", "web-3"]);
  expect(rotationRefusal("web", hosts())).toBeNull();
});
