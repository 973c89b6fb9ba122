/** Checks for virtual IPs that keepalived has on an enrolled machine (B-keepalived). */
import { cureBy, cureWith } from "../../fixes/fix.ts";
import { formatList, type Refusal } from "../../fleet/index.ts";
import { keepalivedLabel, keepalivedUse } from "../../wlbs/index.ts";
import { bareAddress, nodeNamed, nodeRoles, virtualIps } from "../intent-queries.ts";
import { refs, refusal, warning } from "../refusals.ts";
import type { Intent, Inventory, WlbsIntent } from "../types.ts";

/** Hides the virtual IPs that keepalived holds from the address checks. On a node of a pair they still break the wall. */
export function withoutKeepalivedVips(inventory: Inventory, intent: Intent): Inventory {
  const vips = virtualIps(intent).map(({ address }) => address);
  const backTier = new Set(nodeRoles(intent).flatMap(({ node, role }) => (role === "wlbs" ? [] : [node])));
  const nodes = inventory.nodes.map((node) => {
    const held = backTier.has(node.name) ? undefined : keepalivedUse(node, vips)?.held;
    return held
      ? { ...node, addresses: node.addresses.filter(({ address }) => !held.includes(address)) }
      : node;
  });
  return { ...inventory, nodes };
}

/** `deployed` is null before the first deployment. */
export function checkKeepalived(intent: Intent, inventory: Inventory, deployed: Intent | null): Refusal[] {
  return Object.entries(intent.wlbs).flatMap(([cluster, wlbs]) => {
    const before = deployed && Object.hasOwn(deployed.wlbs, cluster) ? deployed.wlbs[cluster] : undefined;
    return checkCluster({ cluster, wlbs, before }, inventory);
  });
}

interface Cluster {
  cluster: string;
  wlbs: WlbsIntent;
  before: WlbsIntent | undefined;
}

function checkCluster({ cluster, wlbs, before }: Cluster, inventory: Inventory): Refusal[] {
  const objects = [["wlbs-cluster", cluster]] satisfies Parameters<typeof refusal>[1];
  const users = inventory.nodes.flatMap((node) => {
    const use = keepalivedUse(node, wlbs.vips.map(bareAddress));
    return use && use.role !== "replaced" ? [{ node: node.name, ...use }] : [];
  });
  if (users.length === 0) return wlbs.replaces ? checkStoppedHosts({ cluster, wlbs, before }) : [];
  const vips = [...new Set(users.flatMap((user) => user.vips))];
  const message = `keepalived has ${formatList(vips)} of ${cluster}, on ${formatList(users.map(keepalivedLabel))}`;
  const mentions = refs(
    "node",
    users.map(({ node }) => node),
  );
  const isStarted = Object.keys(before?.hosts ?? {}).some((node) =>
    nodeNamed(inventory, node)?.servicesSeen.includes("wlbs"),
  );
  if (wlbs.replaces && !isStarted) {
    const reason = "keepalived keeps serving the clients, and the hosts stay stopped.";
    const cure = cureBy("After this deployment, hand the addresses over", { kind: "switch", cluster });
    return [warning("B-keepalived", objects, { message, reason, ...cure, mentions, about: vips })];
  }
  const reason =
    "keepalived and the cluster would both answer for the same address, and connections would fail.";
  const isDeployed = isStarted && vips.every((vip) => before?.vips.map(bareAddress).includes(vip));
  if (isDeployed) {
    const cure = `If the cluster serves the clients, run systemctl disable --now keepalived on ${formatList(users.map(({ node }) => node))}.`;
    return [
      warning("B-keepalived", objects, {
        message,
        reason,
        cure,
        mentions,
        about: [...vips, ...users.map(({ node }) => node)],
      }),
    ];
  }
  const cure = isStarted
    ? `To take it over, put it in a new cluster with replaces: keepalived. Otherwise choose a free virtual IP.`
    : `To take it over, set replaces: keepalived in wlbs.${cluster}. The hosts then wait for bulkhead wlbs switch.`;
  return [refusal("B-keepalived", objects, { message, reason, cure, mentions })];
}

/** With `replaces`, new hosts stay stopped even if no agent sees a keepalived. */
function checkStoppedHosts({ cluster, wlbs, before }: Cluster): Refusal[] {
  const added = Object.keys(wlbs.hosts).filter((node) => !Object.hasOwn(before?.hosts ?? {}, node));
  if (added.length === 0) return [];
  return [
    warning("B-keepalived", [["wlbs-cluster", cluster]], {
      message: `${formatList(added)} will stay stopped, because ${cluster} has replaces: keepalived`,
      reason: "No enrolled machine runs keepalived for its virtual IPs.",
      ...cureWith`If keepalived runs on other machines, enroll them, and then ${{ kind: "switch", cluster }}. If the cluster has replaced it, remove replaces.`,
    }),
  ];
}
