import { expect, test } from "vitest";
import { render } from "../fleet/index.ts";
import { sampleRule } from "../wlbs/testing/sample.ts";
import type { RuleView, WlbsStatus } from "../wlbs/types.ts";
import { hostVerdict } from "./host.ts";
import { say } from "./rule-texts.ts";

const timing = { periodMs: 1000, timeoutMs: 500, rise: 1, fall: 1, whenAllFail: "serve" } as const;
const rule = sampleRule(2, {
  unit: "nginx",
  probe: { ...timing, check: { kind: "tcp", port: 80 } },
  moreProbes: [{ ...timing, check: { kind: "mount", path: "/srv/uploads" } }],
});

/** The reason and the fix for hosts whose probes fail in these ways. */
function adviceFor(...failures: NonNullable<RuleView["failure"]>[]): string {
  const nodes = failures.map((failure, at) => {
    const view = { name: rule.name, state: "enabled", health: "failing", ownedCount: 2048, failure };
    const status = {
      state: "converged",
      leaseAlive: true,
      members: [],
      rules: [view],
    } as unknown as WlbsStatus;
    return hostVerdict(rule, { node: `web-${at + 1}`, hostId: at + 1, status, isFresh: true, ageMs: 0 });
  });
  return JSON.stringify(
    render(say("all-fail", { cluster: "web", replaces: undefined, rule, nodes, epochs: 1 })),
  );
}

const server = { probe: 0, isTimeout: false };
const application = { ...server, isGatewayError: true } as const;
const mount = { probe: 1, isTimeout: true };

test("a failing server is restarted, also if its rule probes a mount", () => {
  expect(adviceFor(server, server)).toContain("bulkhead restart web nginx.service");
});

test.each([
  [application, "Start or repair the application on web-1 and web-2"],
  [mount, "Repair the mount on web-1 and web-2"],
])("the server is not blamed for %j", (failure, fix) => {
  expect(adviceFor(failure, failure)).toContain(fix);
  expect(adviceFor(failure, failure)).not.toContain("nginx");
});

test("only the host whose server fails is restarted", () => {
  const advice = adviceFor(application, server);
  expect(advice).toContain('"host":"web-2"');
  expect(advice).not.toContain("on every host");
});
