/** The claims on nodes and addresses that the database stores. Its constraints name a conflict only by these phrases, so they never change. */
import { type ObjectRef, servedPairs } from "../fleet/index.ts";
import type { NodePolicy, Plan } from "../plan/index.ts";

/** `place` completes the sentence "Node web-1 is ...". */
export function nodeClaims({ policies }: Plan): { node: string; place: string }[] {
  return Object.entries(policies).flatMap(([node, policy]) => {
    const place = membershipText(policy);
    return place === null ? [] : [{ node, place }];
  });
}

function membershipText(policy: NodePolicy): string | null {
  if (policy.service === "wlbs") return `in WLBS cluster ${policy.wlbs.cluster}`;
  if (policy.service === "mscs") return `in MSCS pair ${policy.mscs.cluster}`;
  if (policy.service === "none") return null;
  const pairs = servedPairs(policy.witness).map(({ cluster }) => `MSCS pair ${cluster}`);
  return `the witness of ${pairs.join(" and ")}`;
}

/**
 * `use` completes the sentence "192.0.2.100 is ...". Claims are deduplicated, because every policy of a
 * cluster lists its addresses.
 */
export function addressClaims({ policies }: Plan): { address: string; use: string }[] {
  const uses = Object.values(policies)
    .flatMap(usesOf)
    .map(([address, use]) => ({ address, use }));
  return [...new Map(uses.map((claim) => [`${claim.address} ${claim.use}`, claim])).values()];
}

type Use = [address: string, use: string];

function usesOf(policy: NodePolicy): Use[] {
  if (policy.service === "none") return [];
  if (policy.service === "witness") {
    const pairs = servedPairs(policy.witness);
    const served = pairs.map(({ cluster }) => `mscs-cluster ${cluster}`).join(" and ");
    return pairs.map(({ address }) => [address, `the witness address of ${served}`]);
  }
  if (policy.service === "wlbs") {
    const { cluster, vips, hosts } = policy.wlbs;
    return [
      ...vips.map(({ address }): Use => [address, `the virtual IP of wlbs-cluster ${cluster}`]),
      ...hosts.map(({ node, dedicatedIp }): Use => [dedicatedIp, `the dedicated IP of wlbs-host ${node}`]),
    ];
  }
  const { cluster, nodes, groups } = policy.mscs;
  return [
    ...nodes.map(({ node, address }): Use => [address, `the heartbeat address of node ${node}`]),
    ...nodes.flatMap(({ node, secondAddress }): Use[] =>
      secondAddress === null ? [] : [[secondAddress, `the second heartbeat address of node ${node}`]],
    ),
    ...groups.flatMap((group) =>
      group.resources.flatMap((resource): Use[] => {
        if (resource.type !== "ipAddress") return [];
        const name = `${cluster}/${group.name}/${resource.name}`;
        return [[resource.address, `the floating address of resource ${name}`]];
      }),
    ),
  ];
}

export function ruleOfUses(uses: string[]): "R4" | "R5" | "R6" | "R7" {
  const vips = uses.filter((use) => use.startsWith("the virtual IP")).length;
  const isFront = uses.every((use) => /^the (virtual|dedicated) IP/.test(use));
  if (isFront) return vips === 2 ? "R7" : "R6";
  return vips === 1 ? "R4" : "R5";
}

export function objectsIn(text: string): ObjectRef[] {
  const kinds = text.replaceAll("WLBS cluster", "wlbs-cluster").replaceAll("MSCS pair", "mscs-cluster");
  const found = kinds.matchAll(/(node|wlbs-cluster|wlbs-host|mscs-cluster|resource) (\S+)/g);
  return [...found].map(([, kind, name]) => ({ kind: kind as ObjectRef["kind"], name: name ?? "" }));
}
