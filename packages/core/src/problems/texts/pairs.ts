/** The texts of the problems of a pair. */
import { fixTo, fixWith } from "../../fixes/fix.ts";
import type { FixAction } from "../../fixes/fix-action.ts";
import { formatList, shellWord, withPeriod } from "../../fleet/index.ts";
import { plural } from "../../format/format.ts";
import { lagText } from "../../mscs/live/instances.ts";
import type { InstanceView } from "../../mscs/live/view.ts";
import { pendingLinksFix } from "../../mscs/pacemaker/links.ts";
import { clockSkewFix, clockSkewText } from "../../mscs/validation/clock.ts";
import { notReporting } from "./nodes.ts";
import type { OfMember, OfNode } from "./text.ts";

type OfPair = { cluster: string };
type OfResource = OfPair & { group: string; resource: string };
type Quorum = OfMember & {
  peer: string;
  /** Null if the pair has none, or if it votes for the peer. */
  witness: string | null;
  /** Confirming that the peer is off would be accepted, and would start the groups. */
  mayForce: boolean;
};

function confirmOff(cluster: string, node: string): FixAction {
  return { kind: "node", verb: "confirmOff", cluster, node };
}

export function stuckText({ node, groups }: OfNode & { groups: readonly string[] }): string {
  const effect = groups.length > 0 ? `, so ${formatList(groups)} cannot start on the other node` : "";
  return `${node} is lost and could not be fenced${effect}.`;
}

export const pairTexts = {
  "pair-not-reporting": ({ cluster }: OfPair) => ({
    message: `The state of ${cluster} is unknown: neither node has a current report.`,
    fix: "Check the agents on both nodes: systemctl status bulkhead-agent.",
  }),
  "member-not-reporting": notReporting,
  "pacemaker-not-responding": ({ node, error }: OfNode & { error: string }) => ({
    message: `Pacemaker is not responding on ${node}: ${withPeriod(error)}`,
    fix: `Check it on ${node}: systemctl status pacemaker corosync. Services may still be running there, so do not start them elsewhere.`,
  }),
  "quorum-forced": ({ node, peer }: Quorum) => ({
    message: `Quorum is forced on ${node}: an admin confirmed that ${peer} is powered off.`,
    fix: `Restore ${peer} or the witness.`,
  }),
  "no-quorum": ({ cluster, node, peer, witness, mayForce }: Quorum) => {
    const fix =
      witness === null
        ? `Start ${peer}, or restore its network.`
        : `Start the witness ${witness} and ${peer}, or restore their network. One of them is enough for quorum.`;
    return {
      message: `${node} has no quorum, so no group can run there${witness === null ? "" : `: it reaches neither ${peer} nor the witness ${witness}`}.`,
      ...(mayForce
        ? fixWith`${fix} If that is impossible, verify on site that ${peer} is powered off, and only then ${confirmOff(cluster, peer)}.`
        : { fix }),
    };
  },
  "pair-maintenance": ({ cluster }: OfPair) => ({
    message: "The pair is in maintenance: failures go unnoticed and no group fails over.",
    ...fixWith`When the work is done, ${{ kind: "pair", verb: "maintenanceOff", cluster }}.`,
  }),
  "node-paused": ({ cluster, node, keepsGroups }: OfMember & { keepsGroups: boolean }) => ({
    message: `${node} is paused: it ${keepsGroups ? "keeps its groups but takes over no others" : "runs no groups"}.`,
    ...fixTo("resume it", { kind: "node", verb: "resume", cluster, node }),
  }),
  "fence-failed": ({ cluster, node, groups }: OfMember & { groups: readonly string[] }) => ({
    message: stuckText({ node, groups }),
    ...fixWith`Repair its fence device. Or verify on site that ${node} is powered off, and only then ${confirmOff(cluster, node)}.`,
  }),
  "node-unclean": ({ cluster, node }: OfMember) => ({
    message: `${node} is lost: it must be fenced before its groups can move.`,
    // Pacemaker can take minutes to report that a dead device has failed.
    ...fixWith`Pacemaker is trying that. If its fence device has lost power too, verify on site that ${node} is powered off, and only then ${confirmOff(cluster, node)}.`,
  }),
  "group-not-online": ({ cluster, group, state }: OfPair & { group: string; state: string }) => ({
    message: `Group ${group} is not in the fleet file, and its state is ${state}.`,
    fix: `Check its resources with bulkhead mscs groups ${shellWord(cluster)}.`,
  }),
  "resource-warning": ({ group, resource, node, text }: OfResource & { node?: string; text: string }) => ({
    message: withPeriod(`${group}/${resource}${node ? ` on ${node}` : ""}: ${text}`),
    fix: `Check ${resource} itself. Pacemaker keeps it running.`,
  }),
  "replica-lagging": ({ cluster, group, resource, replica }: OfResource & { replica: InstanceView }) => ({
    message: `A failover of ${cluster}/${group} would take longer: the replica of ${resource} on ${replica.node} is ${lagText(replica)} behind.`,
    fix: `Check the load and the disk of ${replica.node}.`,
  }),
  "network-down": ({ name, state }: { name: string; state: "down" | "partitioned" }) => ({
    message:
      state === "down" ? `Network ${name} is down.` : `The nodes cannot reach each other on network ${name}.`,
    fix: `Check the cables, NICs and switches of network ${name}.`,
  }),
  "links-pending": ({ text }: { text: string }) => ({ message: withPeriod(text), fix: pendingLinksFix }),
  "clock-wrong": ({ node, aheadMs, isHost }: OfNode & { aheadMs: number; isHost?: true }) => ({
    message: `The clock of ${node} is ${clockSkewText(aheadMs)} the controller's, so its history and ${isHost ? "logs" : "failback windows"} use the wrong time.`,
    fix: clockSkewFix,
  }),
  "cib-copies-differ": ({ newer, older }: { newer: string; older: string }) => ({
    message: `A change may not be in effect, or may take effect at the next failover: ${newer} has a newer configuration of Pacemaker than ${older}.`,
    fix: `Compare cibadmin --query on both nodes. If the newer one is right, run this on ${newer}: cibadmin --query | cibadmin --replace --xml-pipe`,
  }),
  "config-drift": ({ cluster, count }: OfPair & { count: number }) => ({
    message: `Pacemaker's configuration has manual changes to ${plural(count, "object")}.`,
    ...fixWith`${{ kind: "show", what: "drift", name: cluster }}. Then copy them to the fleet file, or if they are not wanted, ${{ kind: "pair", verb: "revert", cluster }}.`,
  }),
};
