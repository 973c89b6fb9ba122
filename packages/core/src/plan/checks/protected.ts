/** `protected: true`: a cluster or pair that no plan ends by leaving it out. */
import type { Refusal } from "../../fleet/index.ts";
import { refusal } from "../refuse.ts";
import type { Intent } from "../types.ts";

/** What counts is the fleet file in force, so that the word and the cluster cannot go in one deployment. */
export function checkProtected(before: Intent | null, after: Intent): Refusal[] {
  if (before === null) return [];
  return [
    ...leftOut(before.wlbs, after.wlbs).map((name) => endsProtected("wlbs", name)),
    ...leftOut(before.mscs, after.mscs).map((name) => endsProtected("mscs", name)),
  ];
}

type Clusters = Intent["wlbs"] | Intent["mscs"];

function leftOut(before: Clusters, after: Clusters): string[] {
  return Object.entries<{ protected?: true }>(before).flatMap(([name, cluster]) =>
    cluster.protected === true && !Object.hasOwn(after, name) ? [name] : [],
  );
}

function endsProtected(tier: "wlbs" | "mscs", name: string): Refusal {
  const what = tier === "wlbs" ? `WLBS cluster ${name}` : `Pair ${name}`;
  return refusal("B-protected", [[tier === "wlbs" ? "wlbs-cluster" : "mscs-cluster", name]], {
    message: `${what} is protected, and this file leaves it out`,
    reason: `${tier}.${name} is deployed with "protected: true", so that no plan removes it by mistake.`,
    cure: `Put ${tier}.${name} back into the file. To remove it, first deploy it without "protected", then leave it out.`,
  });
}
