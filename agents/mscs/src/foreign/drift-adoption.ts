/** What was changed in the engine by hand, as a part of a fleet file that says the same: taking drift over instead of reverting it. */
import { type AdoptionFindings, type AdoptionItem, type MscsPolicy, withDrift } from "@bulkhead/core/mscs";
import {
  configurationDifferences,
  type Difference,
  modelFor,
  readCib,
  undoneChanges,
  type XmlElement,
} from "@bulkhead/pacemaker";

/** `cib`: the live one of a pair that follows `policy`. */
export function driftAdoption(policy: MscsPolicy, cib: XmlElement): AdoptionFindings {
  const taken = withDrift(policy, readCib(cib).model);
  const found = configurationDifferences(cib, modelFor(cib, policy));
  const left = undoneChanges(found, configurationDifferences(cib, modelFor(cib, taken)));
  const changes = found.filter((item) => !left.includes(item)).map(taking);
  return {
    pair: policy.cluster,
    asIs: [],
    changes,
    kept: left.map(leaving),
    obstacles: obstaclesOf(policy.cluster, { found, changes }),
    policy: changes.length === 0 ? null : taken,
  };
}

function taking({ object, wanted, found }: Difference): AdoptionItem {
  return { object, text: `The fleet file changes from ${wanted ?? "nothing"} to ${found ?? "nothing"}.` };
}

function leaving({ object, wanted, found }: Difference): AdoptionItem {
  return {
    object,
    text: `The fleet file has no field for ${found ?? "nothing"}. The next policy sets it back to ${wanted ?? "nothing"}.`,
  };
}

function obstaclesOf(
  cluster: string,
  { found, changes }: { found: readonly Difference[]; changes: readonly AdoptionItem[] },
): string[] {
  if (changes.length > 0) return [];
  return [
    found.length === 0
      ? `Pacemaker's configuration of ${cluster} matches its policy, so there is nothing to take over.`
      : `None of the changes made to ${cluster} by hand can be written in a fleet file. Revert them.`,
  ];
}
