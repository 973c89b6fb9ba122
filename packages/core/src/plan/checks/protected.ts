/** B-protected: a plan cannot remove a cluster or pair that has `protected: true`. */
import { defineMessages, type Service } from "../../fleet/index.ts";
import { type RefusalMessage, refusal } from "../refusals.ts";
import type { Intent } from "../types.ts";

const say = defineMessages({
  "protected-removed": (tier: Service, name: string) =>
    refusal("B-protected", [[`${tier}-cluster`, name]], {
      message: `${tier === "wlbs" ? `WLBS cluster ${name}` : `Pair ${name}`} is protected, but it is missing from this file`,
      reason: `${tier}.${name} is deployed with "protected: true", so that no plan removes it by mistake.`,
      fix: `Add ${tier}.${name} back to the file. To remove it, deploy it once without "protected" first.`,
    }),
});

/** Reads the flag from the deployed fleet file, so that one deployment cannot remove both the flag and the cluster. */
export function checkProtected(before: Intent | null, after: Intent): RefusalMessage[] {
  return (["wlbs", "mscs"] as const).flatMap((tier) =>
    Object.entries<{ protected?: true }>(before?.[tier] ?? {})
      .filter(([name, cluster]) => cluster.protected === true && !Object.hasOwn(after[tier], name))
      .map(([name]) => say("protected-removed", tier, name)),
  );
}
