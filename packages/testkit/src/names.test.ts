import { inheritedNames } from "@bulkhead/core/plan/testing/names";
import { statusOf } from "@bulkhead/core/wlbs";
import { sampleRule } from "@bulkhead/core/wlbs/testing/sample";
import { expect, test } from "vitest";
import { WlbsLab } from "./wlbs-lab.ts";

test.each(inheritedNames)("hosts share a rule named %s", (name) => {
  const lab = new WlbsLab({ seed: 1, hosts: 2, policy: { cluster: name, rules: [sampleRule(2, { name })] } });
  lab.bootAll();
  lab.until(() => lab.isConverged(["web-1", "web-2"]), "convergence");
  for (const { state, clock } of lab.hosts)
    expect(statusOf(state, clock.now()).rules).toMatchObject([{ name, state: "enabled", ownedCount: 2048 }]);
});
