/** How the hosts' evidence about real clients changes a port rule's state. */
import { sampleRule } from "@bulkhead/core/wlbs/testing/sample";
import { describe, expect, it } from "vitest";
import { ruleView } from "../../testing/statuses.ts";
import { cluster, type Host, webPolicy } from "./testing/monitor-rig.ts";

describe("a port rule's real clients", () => {
  const serving = { servedMsAgo: 100 };
  const unanswered = { clientFailure: "unanswered" } as const;
  const shutOut = { clientFailure: "shut-out" } as const;
  const certificate = (isRejected: boolean) => ({ certificate: { expiresAt: 5, isRejected } });
  const idle = { listener: "none", onDemand: "idle" } as const;

  it.each<[string, string, Host, Host]>([
    ["degraded", "no-replies", serving, unanswered],
    ["up", "serving", {}, unanswered],
    ["down", "no-replies", { clientFailure: "misaddressed" }, { clientFailure: "misaddressed" }],
    ["down", "sources", shutOut, {}],
    ["up", "serving", shutOut, serving],
    ["degraded", "certificate", {}, certificate(true)],
    ["up", "serving", {}, certificate(false)],
    ["up", "serving", idle, { ...idle, onDemand: "used" }],
    ["unknown", "unchecked", idle, idle],
  ])("make it %s (%s) with %j and %j", (state, cause, ...hosts) => {
    const { run, service } = cluster();
    run(5, ...hosts);
    expect(service()).toMatchObject({ state, cause });
  });
});

describe("a unit that fails the probe of one rule on one host", () => {
  const probeOf = (check: object) =>
    ({ check, periodMs: 1000, timeoutMs: 500, rise: 2, fall: 3, whenAllFail: "serve" }) as never;
  const [tcp, http] = [probeOf({ kind: "tcp", port: 443 }), probeOf({ kind: "http", port: 443 })];

  it.each([
    ["unknown", "nginx.service", null],
    ["unknown", "nginx.service", tcp],
    ["up", "nginx.service", http],
    ["up", "postfix.service", null],
  ])("makes another rule %s, with the unit %s and the probe %j", (state, unit, probe) => {
    const { run, service, deploy } = cluster();
    const plain = sampleRule(2, { name: "http", unit: "nginx.service", probe: tcp });
    deploy(webPolicy(plain, sampleRule(2, { name: "https", startPort: 443, endPort: 443, unit, probe })));
    const other = ruleView({
      name: "https",
      ownedCount: 2048,
      health: probe ? "healthy" : "none",
      listener: "listening",
    });
    const host = (view: object) => ({ host: { rules: [ruleView({ name: "http", ...view }), other] } });
    run(5, host({ health: "healthy", ownedCount: 4096 }), host({ health: "failing", ownedCount: 0 }));
    expect(service()).toMatchObject({ name: "https", state });
    if (state !== "up")
      expect(service()?.reason).toBe(
        "50 % of new clients may fail (web-2: nginx.service fails the health check of web/http)",
      );
  });
});
