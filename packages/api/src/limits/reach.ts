/** The procedures that a role may call if it is limited to clusters. One that is not listed here is closed to it. */
import { isSameName } from "@bulkhead/core/fleet";
import { outOfReach, reaches } from "@bulkhead/core/people";
import { TRPCError } from "@trpc/server";
import type { Services } from "../context.ts";
import { forbid } from "../refusal-error.ts";
import { ownServices } from "./services.ts";

/** Their input has a `cluster` of this tier, which must be one of the role. */
const named = {
  wlbs: ["wlbs.command", "wlbs.ask", "wlbs.filter", "wlbs.tables", "clusters.rotateKey", "fleet.look"],
  mscs: [
    "mscs.command",
    "mscs.move",
    "mscs.whatIf",
    "mscs.history",
    "mscs.drift",
    "mscs.validate",
    "mscs.agents",
    "mscs.agentForm",
  ],
};

/** `ownServices` keeps what they do and tell within the limit. */
const narrowed = [
  "fleet.snapshot",
  "fleet.live",
  "fleet.changes",
  "nodes.list",
  "controllers.list",
  "mscs.foreign",
  "mscs.validation",
  "mscs.validations",
  "intent.current",
  "plans.create",
  "plans.get",
  "plans.list",
  "deployments.start",
  "deployments.get",
  "deployments.list",
  "deployments.live",
  "incidents.list",
  "incidents.get",
  "audit.list",
  "audit.summary",
  "audit.whyNone",
  "audit.targets",
  "work.begin",
  "work.end",
];

/** They check the limit themselves. */
const selfChecked = ["secrets.list", "secrets.set", "secrets.remove"];

/** They tell nothing of any cluster. */
const neutral = ["session.me", "session.factors", "wlbs.ip2mac", "audit.head", "audit.integrity"];

const open = new Set([...named.wlbs, ...named.mscs, ...narrowed, ...selfChecked, ...neutral]);

export const reachOf = (path: string): "own" | "fleet" => (open.has(path) ? "own" : "fleet");

/** Throws 403 if the call names another cluster, whether that exists or not. */
export function limitedServices(
  all: Services,
  clusters: readonly string[],
  { path, input }: { path: string; input: unknown },
): Services {
  const own = ownServices(all, clusters);
  const tier = (["wlbs", "mscs"] as const).find((each) => named[each].includes(path));
  if (tier === undefined) return own;
  const cluster = (input as { cluster?: unknown } | null | undefined)?.cluster;
  if (typeof cluster !== "string") forbid(outOfReach({ clusters }, "The request names no cluster"));
  if (!reaches({ clusters }, cluster))
    forbid(outOfReach({ clusters }, `${cluster.slice(0, 128)} is outside your role`));
  if (own.fleet.snapshot()[tier].some(({ name }) => isSameName(name, cluster))) return own;
  // The services would answer with the names of all that there are.
  const what = tier === "wlbs" ? "WLBS cluster" : "MSCS pair";
  throw new TRPCError({
    code: "NOT_FOUND",
    message: `${what} ${cluster} was not found. The overview shows what is deployed.`,
  });
}
