/** How the hosts' evidence about real clients changes a port rule's state. */
import { describe, expect, it } from "vitest";
import { cluster, type Host } from "./testing/monitor-rig.ts";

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
