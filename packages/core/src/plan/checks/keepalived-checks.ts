/** Checks for virtual IPs that keepalived has on an enrolled machine (B-keepalived). */
import { fixBy, fixWith } from "../../fixes/fix.ts";
import { defineMessages, formatList, getOwn } from "../../fleet/index.ts";
import { keepalivedLabel, keepalivedUse } from "../../wlbs/index.ts";
import { backTierNodes, bareAddress, nodeNamed, virtualIps } from "../intent-queries.ts";
import { type RefusalMessage, refs, refusal, warning } from "../refusals.ts";
import type { Intent, Inventory } from "../types.ts";
import { eachCluster } from "./iteration.ts";

/** A machine whose keepalived has virtual IPs of the cluster. */
type User = Parameters<typeof keepalivedLabel>[0];

const bothAnswer =
  "keepalived and the cluster would both answer for the same address, and connections would fail.";

const nodesOf = (users: User[]): string[] => users.map(({ node }) => node);

const heldText = (cluster: string, vips: string[], users: User[]): string =>
  `keepalived has ${formatList(vips)} of ${cluster}, on ${formatList(users.map(keepalivedLabel))}`;

const say = defineMessages({
  "awaits-switch": (cluster: string, vips: string[], users: User[]) =>
    warning("B-keepalived", [["wlbs-cluster", cluster]], {
      message: heldText(cluster, vips, users),
      reason: "keepalived keeps serving the clients, and the hosts stay stopped.",
      ...fixBy("After this deployment, hand the addresses over", { kind: "switch", cluster }),
      mentions: refs("node", nodesOf(users)),
      about: vips,
    }),
  "both-serve": (cluster: string, vips: string[], users: User[]) =>
    warning("B-keepalived", [["wlbs-cluster", cluster]], {
      message: heldText(cluster, vips, users),
      reason: bothAnswer,
      fix: `If the cluster serves the clients, run systemctl disable --now keepalived on ${formatList(nodesOf(users))}.`,
      mentions: refs("node", nodesOf(users)),
      about: [...vips, ...nodesOf(users)],
    }),
  "vip-taken": (
    { cluster, isStarted }: { cluster: string; isStarted: boolean },
    vips: string[],
    users: User[],
  ) =>
    refusal("B-keepalived", [["wlbs-cluster", cluster]], {
      message: heldText(cluster, vips, users),
      reason: bothAnswer,
      fix: isStarted
        ? `To take it over, put it in a new cluster with replaces: keepalived. Otherwise choose a free virtual IP.`
        : `To take it over, set replaces: keepalived in wlbs.${cluster}. The hosts then wait for bulkhead wlbs switch.`,
      mentions: refs("node", nodesOf(users)),
    }),
  "hosts-stay-stopped": (cluster: string, hosts: string[]) =>
    warning("B-keepalived", [["wlbs-cluster", cluster]], {
      message: `${formatList(hosts)} will stay stopped, because ${cluster} has replaces: keepalived`,
      reason: "No enrolled machine runs keepalived for its virtual IPs.",
      ...fixWith`If keepalived runs on other machines, enroll them, and then ${{ kind: "switch", cluster }}. If the cluster has replaced it, remove replaces.`,
    }),
});

/** Hides the virtual IPs that keepalived holds from the address checks. On a node of a pair they still break the wall. */
export function withoutKeepalivedVips(inventory: Inventory, intent: Intent): Inventory {
  const vips = virtualIps(intent).map(({ address }) => address);
  const backTier = backTierNodes(intent);
  const nodes = inventory.nodes.map((node) => {
    const held = backTier.has(node.name) ? undefined : keepalivedUse(node, vips)?.held;
    return held
      ? { ...node, addresses: node.addresses.filter(({ address }) => !held.includes(address)) }
      : node;
  });
  return { ...inventory, nodes };
}

/** `deployed` is null before the first deployment. */
export function checkKeepalived(
  intent: Intent,
  inventory: Inventory,
  deployed: Intent | null,
): RefusalMessage[] {
  return eachCluster(intent, (cluster, wlbs) => {
    const before = getOwn(deployed?.wlbs, cluster);
    const oldHosts = Object.keys(before?.hosts ?? {});
    const users = inventory.nodes.flatMap((node) => {
      const use = keepalivedUse(node, wlbs.vips.map(bareAddress));
      return use && use.role !== "replaced" ? [{ node: node.name, ...use }] : [];
    });
    if (users.length === 0) {
      // With `replaces`, new hosts stay stopped even if no agent sees a keepalived.
      const added = Object.keys(wlbs.hosts).filter((node) => !oldHosts.includes(node));
      return wlbs.replaces && added.length > 0 ? say("hosts-stay-stopped", cluster, added) : [];
    }
    const vips = [...new Set(users.flatMap((user) => user.vips))];
    const isStarted = oldHosts.some((node) => nodeNamed(inventory, node)?.servicesSeen.includes("wlbs"));
    if (wlbs.replaces && !isStarted) return say("awaits-switch", cluster, vips, users);
    if (isStarted && vips.every((vip) => before?.vips.map(bareAddress).includes(vip)))
      return say("both-serve", cluster, vips, users);
    return say("vip-taken", { cluster, isStarted }, vips, users);
  });
}
