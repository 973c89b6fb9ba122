/** The commands for what a job's message suggests. The console has buttons instead. */

import type { JobView } from "@bulkhead/api";
import { shellWord } from "@bulkhead/core/fleet";
import { shortHash } from "@bulkhead/core/format";

export const redeployCommands = (id: string): string[] => [
  "Retry: bulkhead apply -f FILE",
  `Undo: bulkhead deployments undo ${shellWord(shortHash(id))}`,
];

export function jobCommands({ id, kind, state, subject, patch }: JobView): string[] {
  if (kind === "maintenance" && patch?.isWaitingForAdmin)
    return [`Return to service: bulkhead maintain ${shellWord(subject)} --done`];
  if (state === "running" || state === "done") return [];
  if (kind === "key-rotation") return [`Start again: bulkhead wlbs rotate-key ${shellWord(subject)}`];
  if (kind === "agent-update") return ["Start again: bulkhead nodes update"];
  if (kind !== "deployment") return [];
  return state === "canceled"
    ? redeployCommands(id)
    : [`Details: bulkhead deployments show ${shellWord(shortHash(id))}`];
}
