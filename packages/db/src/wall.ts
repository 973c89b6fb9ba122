/**
 * The database's part of the wall. Applying a plan replaces the claims on nodes and addresses, and exclusion constraints allow one place per
 * node and one use per address. Claims are phrases, so that an admin at a SQL prompt can read a conflict in the server's error.
 */
import {
  canonicalAddress,
  createRefusal,
  type ObjectRef,
  type Refusal,
  type RefusalCode,
  servedPairs,
} from "@bulkhead/core/fleet";
import type { NodePolicy, Plan } from "@bulkhead/core/plan";

export interface AddressClaim {
  address: string;
  kind: "vip" | "dedicated" | "mscs";
  owners: ObjectRef[];
  /** Completes "192.0.2.100 is ...". It ends with the owner's name, which the audit log's search reads. */
  use: string;
}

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

/** Deduplicated, because every policy of a cluster lists its addresses. */
export function addressClaims({ policies }: Plan): AddressClaim[] {
  const claims = Object.values(policies).flatMap(claimsOf);
  return [...new Map(claims.map((one) => [`${one.address} ${one.use}`, one])).values()];
}

const roles = {
  "virtual IP": ["vip", "wlbs-cluster"],
  "dedicated IP": ["dedicated", "wlbs-host"],
  "witness address": ["mscs", "mscs-cluster"],
  "heartbeat address": ["mscs", "node"],
  "second heartbeat address": ["mscs", "node"],
  "floating address": ["mscs", "resource"],
} as const;

function claim(address: string, role: keyof typeof roles, names: readonly string[]): AddressClaim {
  const [kind, owner] = roles[role];
  const use = `the ${role} of ${names.map((name) => `${owner} ${name}`).join(" and ")}`;
  return { address, kind, owners: names.map((name) => ({ kind: owner, name })), use };
}

function claimsOf(policy: NodePolicy): AddressClaim[] {
  if (policy.service === "none") return [];
  if (policy.service === "witness") {
    const pairs = servedPairs(policy.witness);
    const names = pairs.map(({ cluster }) => cluster);
    return pairs.map(({ address }) => claim(address, "witness address", names));
  }
  if (policy.service === "wlbs") {
    const { cluster, vips, hosts } = policy.wlbs;
    return [
      ...vips.map(({ address }) => claim(address, "virtual IP", [cluster])),
      ...hosts.map(({ node, dedicatedIp }) => claim(dedicatedIp, "dedicated IP", [node])),
    ];
  }
  const { cluster, nodes, groups } = policy.mscs;
  return [
    ...nodes.map(({ node, address }) => claim(address, "heartbeat address", [node])),
    ...nodes.flatMap(({ node, secondAddress }) =>
      secondAddress === null ? [] : claim(secondAddress, "second heartbeat address", [node]),
    ),
    ...groups.flatMap(({ name, resources }) =>
      resources.flatMap((resource) =>
        resource.type === "ipAddress"
          ? claim(resource.address, "floating address", [`${cluster}/${name}/${resource.name}`])
          : [],
      ),
    ),
  ];
}

/** Explains why the database has rejected these claims. Null if none of them conflict with each other. */
export function addressConflict(claims: readonly AddressClaim[]): Refusal | null {
  const byAddress = Map.groupBy(claims, ({ address }) => canonicalAddress(address) ?? address);
  const [held, wanted] = [...byAddress.values()].find((same) => same.length > 1) ?? [];
  if (!held || !wanted) return null;
  const { address } = wanted;
  const rule = violatedRule([held, wanted]);
  return createRefusal(rule, [{ kind: "address", name: address }, ...wanted.owners, ...held.owners], {
    message: `${address} cannot be ${wanted.use} because it is already ${held.use}`,
    reason:
      rule === "R4"
        ? "An MSCS address must never be a WLBS virtual IP (KB Q223157)."
        : "An address can be used only once in the fleet.",
    fix: "Keep the address where it is in use now, and choose a free one for the new use.",
  });
}

function violatedRule(both: readonly AddressClaim[]): RefusalCode {
  const vips = both.filter(({ kind }) => kind === "vip").length;
  if (both.some(({ kind }) => kind === "mscs")) return vips === 1 ? "R4" : "R5";
  return vips === 2 ? "R7" : "R6";
}
