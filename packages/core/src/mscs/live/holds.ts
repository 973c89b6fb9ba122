/** What the live state says about holds, during which new connections wait (docs/internals/decisions/0017). */
import { resourceNameOf } from "../pacemaker/cib-model.ts";
import { addressAgentName, gateId } from "../pacemaker/compile-gates.ts";
import type { CrmMonData } from "../pacemaker/crm-mon-data.ts";
import { stateOfResources } from "./cluster-view.ts";
import type { ClusterView, GroupView, ResourceView } from "./view.ts";

/** The kernel ends a hold after 60 s (agents/mscs/ocf/.hold). Pacemaker's times are rounded down to seconds. */
const holdMs = 62_000;

interface HoldEvidence {
  data: CrmMonData;
  /** The group in the previous view. */
  before: GroupView | undefined;
  /** The IDs of the gates at that time. */
  gatesBefore: readonly string[];
  nowMs: number;
}

/** An address is pending until its gate has opened, because it accepts no new client before that. */
export function withHeldAddresses(group: GroupView, evidence: HoldEvidence): GroupView {
  const members = evidence.data.groups.find(({ id }) => id === group.name)?.resources ?? [];
  const resources = group.resources.map((resource): ResourceView => {
    const member = members.find(({ id }) => resourceNameOf(group.name, id) === resource.name);
    return member && isHeld(member.id, resource, evidence) ? { ...resource, state: "pending" } : resource;
  });
  if (resources.every((resource, index) => resource === group.resources[index])) return group;
  return { ...group, resources, state: stateOfResources(resources) };
}

function isHeld(id: string, { name, state, owner }: ResourceView, evidence: HoldEvidence): boolean {
  const { data, before, gatesBefore, nowMs } = evidence;
  const gate = data.gates?.find((item) => item.id === gateId(id));
  if (state !== "online" || gate === undefined) return false;
  if (gate.active && gate.pending !== "Starting") return false;
  const isRecent = (resource: string, task: string) =>
    data.operations.some(
      (item) =>
        item.node === owner &&
        item.resource === resource &&
        item.task === task &&
        nowMs - (item.at ?? 0) < holdMs,
    );
  const was = before?.resources.find((item) => item.name === name);
  // An upgrade adds the gate to an address that is already serving, even if the previous view was too early to show that.
  const isUpgraded = was !== undefined && !gatesBefore.includes(gate.id);
  const wasServing = isUpgraded || (was?.state === "online" && was.owner === owner);
  return isRecent(gate.id, "stop") || (isRecent(id, "start") && !wasServing);
}

/** Sentences for a command's result, if a node could not hold the addresses of these groups. */
export function holdNotes({ nodes }: ClusterView, groups: readonly GroupView[]): string {
  const hasAddress = groups.some(({ resources }) => resources.some(({ type }) => type === addressAgentName));
  return nodes
    .filter(({ holdError }) => hasAddress && holdError !== undefined)
    .map(({ name, holdError }) => `. ${name} may have refused new connections meanwhile: ${holdError}`)
    .join("");
}
