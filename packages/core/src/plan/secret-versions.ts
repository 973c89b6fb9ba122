/** Decides whether a plan deploys the new value of a named secret. The device or service may not have that value yet. */
import { defineMessages, getOwn, type Service } from "../fleet/index.ts";
import { isSecretId, secretNameOf, secretsUsedBy } from "../secrets/index.ts";
import { type ClusterKey, clustersOf, type Policies, pairsOf } from "./clusters.ts";
import { type RefusalMessage, warning } from "./refusals.ts";
import type { Intent, Inventory } from "./types.ts";

type Versions = NonNullable<Inventory["secrets"]>;

interface SecretChoice {
  secrets: Versions;
  /** The clusters and pairs that get a new value. */
  rotated: string[];
  warnings: RefusalMessage[];
}

const say = defineMessages({
  "secret-kept": (tier: Service, cluster: string, name: string) =>
    warning("B-secret-version", [[`${tier}-cluster`, cluster]], {
      message: `Secret ${name} has a new value, but ${cluster} keeps the deployed one`,
      reason: "Neither an undo nor a change to another cluster deploys a new value.",
      fix: `When the device or service has the new value, apply the fleet file with --only ${cluster}, or without changes.`,
      about: [name],
    }),
  "secret-rotated": (tier: Service, cluster: string, name: string) =>
    warning("B-secret-version", [[`${tier}-cluster`, cluster]], {
      message: `This plan changes the value of secret ${name} in ${cluster}`,
      reason:
        "Fencing, resources, probes and hooks that use it fail unless their device or service has the same value.",
      fix: "Change the password in the device or service before you apply this plan.",
      about: [name],
    }),
});

/** `offered` has the newest versions. A cluster for which `keeps` is true stays at those in `before`. */
export function chooseSecretVersions(
  offered: Versions,
  { intent, before }: { intent: Intent; before: Policies },
  keeps: (cluster: ClusterKey) => boolean,
): SecretChoice {
  const choice: SecretChoice = { secrets: [], rotated: [], warnings: [] };
  const policies = { wlbs: clustersOf(before), mscs: pairsOf(before) };
  for (const [cluster, versions] of Map.groupBy(offered, (version) => version.cluster)) {
    const ids = new Map(versions.map(({ id }) => [secretNameOf(id), id]));
    for (const tier of ["wlbs", "mscs"] as const)
      for (const deployedId of secretsUsedBy(policies[tier].get(cluster)).filter(isSecretId)) {
        const name = secretNameOf(deployedId);
        const isPending = (ids.get(name) ?? deployedId) !== deployedId;
        if (!isPending || !secretsUsedBy(getOwn<object>(intent[tier], cluster)).includes(name)) continue;
        const isKept = keeps(`${tier}.${cluster}`);
        if (isKept) ids.set(name, deployedId);
        else choice.rotated.push(cluster);
        choice.warnings.push(say(isKept ? "secret-kept" : "secret-rotated", tier, cluster, name));
      }
    choice.secrets.push(...[...ids.values()].map((id) => ({ cluster, id })));
  }
  return choice;
}
