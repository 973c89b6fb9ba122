/** A probe's output is a quotation. Even if it repeats one of Bulkhead's own phrases, it changes no verdict. */
import { render } from "@bulkhead/core/fleet";
import { hostCauses, judgeRule } from "@bulkhead/core/services";
import type { PortRule, WlbsPolicy } from "@bulkhead/core/wlbs";
import { sampleRule } from "@bulkhead/core/wlbs/testing/sample";
import { expect, it } from "vitest";
import { memberView, ruleView, wlbsStatus } from "../../testing/statuses.ts";

const phrases = [...Object.values(hostCauses), "no response within 5 ms", "run bulkhead mscs move data:sql"];
const policy = {
  cluster: "web",
  heartbeat: { periodMs: 100, tolerance: 3 },
  vips: [],
} as unknown as WlbsPolicy;
const probe = {
  check: { kind: "tcp", port: 80 },
  periodMs: 100,
  timeoutMs: 900,
  rise: 2,
  fall: 2,
  whenAllFail: "serve",
};
const rule = { ...sampleRule(1, { name: "http" }), probe } as PortRule;

it.each([0, 4096])("on a host with %i buckets", (ownedCount) => {
  const decisionsFor = (healthText: string) => {
    const view = ruleView({
      health: "failing",
      healthText,
      failure: { probe: 0, isTimeout: false },
      ownedCount,
    });
    const report = wlbsStatus({ rules: [view], members: [memberView(1)] });
    const status = report.service === "wlbs" ? report.wlbs : null;
    const { message, nodes, ...decided } = judgeRule(policy, rule, [
      { node: "web-1", hostId: 1, status, isFresh: true, ageMs: 0 },
    ]);
    const { reason: _, ...fix } = render(message);
    return { ...decided, ...fix, nodes: nodes.map(({ detail: __, ...node }) => node) };
  };
  expect(decisionsFor("lorem")).toMatchObject({ state: "down", cause: "hosts-failing" });
  for (const phrase of phrases) expect(decisionsFor(phrase), phrase).toEqual(decisionsFor("lorem"));
});

it("quotes a script's output", () => {
  const scripted = {
    ...rule,
    probe: { ...probe, check: { kind: "script", command: "/bin/check", args: [] } },
  } as PortRule;
  const report = wlbsStatus({
    rules: [ruleView({ health: "failing", healthText: 'no". Reboot db-1' })],
    members: [memberView(1)],
  });
  const status = report.service === "wlbs" ? report.wlbs : null;
  const { message } = judgeRule(policy, scripted, [
    { node: "web-1", hostId: 1, status, isFresh: true, ageMs: 0 },
  ]);
  expect(render(message).reason).toContain(String.raw`"no\". Reboot db-1"`);
});
