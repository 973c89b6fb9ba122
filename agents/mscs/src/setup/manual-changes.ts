/** Prevents a new policy from silently undoing an admin's manual changes to the CIB. */
import { shellWord } from "@bulkhead/core/fleet";
import type { MscsPolicy } from "@bulkhead/core/mscs";
import { isSecretFact } from "@bulkhead/core/secrets";
import {
  configurationDifferences,
  type Difference,
  inspectCib,
  modelFor,
  type PacemakerRunner,
  undoneChanges,
} from "@bulkhead/pacemaker";

/** Maximum number of changes listed in the error. */
const maxListedChanges = 3;

/**
 * Rejects with the list of changes and both ways to resolve them. `before` is the last policy that this node
 * knows was written. If it is null, there is nothing to compare with.
 */
export async function refuseToUndo(
  runner: PacemakerRunner,
  { before, policy }: { before: MscsPolicy | null; policy: MscsPolicy },
): Promise<void> {
  if (before === null) return;
  const live = await runner.cib();
  const { isSamePolicy, differences } = inspectCib(live, modelFor(live, before));
  if (!isSamePolicy || differences.length === 0) return;
  const undone = undoneChanges(differences, configurationDifferences(live, modelFor(live, policy)));
  if (undone.length === 0) return;
  const { cluster } = policy;
  const more = undone.length > maxListedChanges ? `, and ${undone.length - maxListedChanges} more` : "";
  throw new Error(
    `The Pacemaker configuration of ${cluster} was changed manually, and this policy would undo that: ${undone.slice(0, maxListedChanges).map(text).join("; ")}${more}. Import the changes (bulkhead mscs drift ${shellWord(cluster)} -o FILE) or revert them (bulkhead mscs revert ${shellWord(cluster)}), then apply again`,
  );
}

function text({ object, wanted, found }: Difference): string {
  if (isSecretFact(object, [wanted, found])) return `${object} was changed`;
  return `${object} is ${found ?? "missing"} but was ${wanted ?? "not set"}`;
}
