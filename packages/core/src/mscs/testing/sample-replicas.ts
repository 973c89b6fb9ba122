/** Test fixtures: live groups with resources that run on both nodes. */
import { stateOfResources } from "../live/cluster-view.ts";
import { bothSummary, replicatedSummary } from "../live/instance-view.ts";
import type { GroupView, InstanceView } from "../live/view.ts";
import { sampleGroupView, sampleResourceView } from "./sample.ts";

type Instance = Omit<InstanceView, "node">;

export const primary: Instance = { state: "online", role: "primary" };
export const replica: Instance = { state: "online", role: "replica", canBePromoted: true };
export const staleReplica: Instance = { ...replica, canBePromoted: false };
export const runningCopy: Instance = { state: "online", role: "copy" };

const onNodes = (first: Instance, second: Instance): InstanceView[] => [
  { ...first, node: "db-1" },
  { ...second, node: "db-2" },
];

/** The group `sql`, with these instances of `db` on db-1 and db-2. Its address runs wherever the primary is online. */
export function replicatedGroup(
  first: Instance,
  second: Instance,
  change: Partial<GroupView> = {},
): GroupView {
  const instances = onNodes(first, second);
  const summary = replicatedSummary(instances, false);
  const resources = [
    sampleResourceView({ name: "db", runs: "replicated", instances, ...summary }),
    sampleResourceView(summary.state === "online" ? summary : { state: "offline", owner: null }),
  ];
  return sampleGroupView({ state: stateOfResources(resources), owner: summary.owner, resources, ...change });
}

/** The group `web`, with these instances of `nginx` on db-1 and db-2. */
export function ownerlessGroup(first: Instance, second: Instance): GroupView {
  const instances = onNodes(first, second);
  const summary = bothSummary(instances, null);
  const resources = [sampleResourceView({ name: "nginx", runs: "both", instances, ...summary })];
  return sampleGroupView({ name: "web", ...summary, resources });
}
