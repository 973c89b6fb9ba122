import { describe, expect, it } from "vitest";
import {
  changedNodes,
  deployedPlan,
  edited,
  pairEdit,
  replan,
  verdicts,
  webEdit,
} from "./testing/redeploy.ts";
import { sampleIntent } from "./testing/sample.ts";

const scsi = ["fence_lab", "fence_scsi"] as const;

describe.each([
  ["B-fencing", scsi, ["warn B-unprotected"]],
  ["R25", ["10.77.0.50", "10.77.0.255"], []],
] as const)("a setting that was deployed before %s refused it", (rule, setting, effects) => {
  const [deployed, intent] = [edited(deployedPlan(), setting), edited(sampleIntent(), setting)];

  it("is a warning, whichever cluster changes", () => {
    const reports = [
      replan(deployed, intent),
      replan(deployed, edited(intent, webEdit), { only: ["web"] }),
      replan(deployed, edited(intent, pairEdit)),
    ];
    expect(reports.map(changedNodes)).toEqual(["", "web-1 web-2 web-3", "db-1 db-2"]);
    for (const report of reports) expect(verdicts(report)).toEqual([`warn ${rule}`]);
  });

  it("comes back in a rollback, but not as a new setting", () => {
    expect(verdicts(replan(deployedPlan(), intent, { earlier: deployed.intent }))).toEqual([
      `warn ${rule}`,
      ...effects,
    ]);
    expect(verdicts(replan(deployedPlan(), intent))).toEqual([`error ${rule}`]);
  });
});

it("refuses a second mistake of the same kind", () => {
  const deployed = edited(deployedPlan(), scsi);
  const fallback = '"fence_scsi","fallbacks":[{"agent":"fence_scsi","parameters":{},"nodes":{}}]';
  for (const agent of ['"fence_mpath"', fallback])
    expect(verdicts(replan(deployed, edited(sampleIntent(), ['"fence_lab"', agent])))).toContain(
      "error B-fencing",
    );
});

it.each([
  ["R25", "10.77.0.50", "10.77.0.255", "10.77.0.0"],
  ["R26", '"dependsOn":[]', '"dependsOn":["gone"]', '"dependsOn":["lost"]'],
])("%s refuses another wrong value in the same place", (rule, ...[right, wrong, other]) => {
  const deployed = edited(deployedPlan(), [right, wrong]);
  const verdictsOf = (value: string) => verdicts(replan(deployed, edited(sampleIntent(), [right, value])));
  expect(verdictsOf(wrong)).not.toContain(`error ${rule}`);
  expect(verdictsOf(other)).toContain(`error ${rule}`);
});
