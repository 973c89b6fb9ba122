/** Converts manual CIB changes to fleet file changes, so that drift can be imported instead of reverted. */
import {
  type AdoptionFindings,
  type AdoptionItem,
  type CibModel,
  type MscsPolicy,
  withDrift,
} from "@bulkhead/core/mscs";
import {
  configurationDifferences,
  type Difference,
  mergeCib,
  modelFor,
  readCib,
  undoneChanges,
  type XmlElement,
} from "@bulkhead/pacemaker";

/** `cib` is the live CIB of a pair that has `policy` applied. */
export function driftAdoption(policy: MscsPolicy, cib: XmlElement): AdoptionFindings {
  const taken = withDrift(
    policy,
    readCib(cib).model,
    policy.keepSettings ? reverted(policy, cib) : undefined,
  );
  const found = configurationDifferences(cib, modelFor(cib, policy));
  const left = undoneChanges(found, configurationDifferences(cib, modelFor(cib, taken)));
  const changes = found.filter((item) => !left.includes(item)).map(importedItem);
  return {
    pair: policy.cluster,
    asIs: [],
    changes,
    kept: left.map(skippedItem),
    obstacles: obstaclesOf(policy.cluster, { found, changes }),
    policy: changes.length === 0 ? null : taken,
  };
}

/** The configuration as writing the policy again would leave it. */
function reverted(policy: MscsPolicy, cib: XmlElement): CibModel {
  return readCib(mergeCib(cib, modelFor(cib, policy))).model;
}

function importedItem({ object, wanted, found }: Difference): AdoptionItem {
  return { object, text: `The fleet file changes from ${wanted ?? "nothing"} to ${found ?? "nothing"}.` };
}

function skippedItem({ object, wanted, found }: Difference): AdoptionItem {
  return {
    object,
    text: `The fleet file has no field for ${found ?? "nothing"}. The next policy resets it to ${wanted ?? "nothing"}.`,
  };
}

function obstaclesOf(
  cluster: string,
  { found, changes }: { found: readonly Difference[]; changes: readonly AdoptionItem[] },
): string[] {
  if (changes.length > 0) return [];
  return [
    found.length === 0
      ? `The Pacemaker configuration of ${cluster} matches its policy, so there is nothing to import.`
      : `None of the manual changes to ${cluster} can be expressed in a fleet file. Revert them.`,
  ];
}
