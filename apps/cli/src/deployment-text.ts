/** Formats deployments for a terminal. */
import type { DeploymentView } from "@bulkhead/api";
import { deploymentStatus, rolloutStatus } from "@bulkhead/api/conditions";
import { shortHash } from "@bulkhead/core/format";
import { redeployCommands } from "./job-commands.ts";
import { refusalText, table, timeText } from "./output.ts";

export function deploymentText(view: DeploymentView): string {
  const { id, summary, comment, why, services = [], nodes } = view;
  const logs = services.flatMap(({ name, log }) =>
    log.length === 0 ? [] : [`Last log lines (${name}):`, ...log.map((line) => `  | ${line}`)],
  );
  return [
    `deployment ${shortHash(id)}: ${deploymentStatus(view)}`,
    ...(why === null ? [] : [why]),
    ...(isLeftUnfinished(view) ? redeployCommands(id) : []),
    ...logs,
    ...(summary ? [`Summary: ${summary}`] : []),
    ...(comment ? [`Comment: ${comment}`] : []),
    ...nodes.map(
      (one) =>
        `  ${one.node}: ${rolloutStatus(view, one)}${one.refusal === null ? "" : `\n${refusalText(one.refusal)}`}`,
    ),
  ].join("\n");
}

/** It failed or was canceled, and its change is still in the fleet file. */
function isLeftUnfinished({ state, rollbackOf, rollbacks = [] }: DeploymentView): boolean {
  return (
    state === "failed" && !rollbackOf && (rollbacks.length === 0 || rollbacks.some(({ id }) => id === null))
  );
}

export function deploymentsText(views: readonly DeploymentView[]): string {
  if (views.length === 0) return "Nothing has been deployed yet.";
  const rows = views.map((view) => [
    shortHash(view.id),
    deploymentStatus(view),
    timeText(view.startedAt),
    view.by,
    [view.summary ?? [], view.comment ? `(${view.comment})` : []].flat().join(" "),
  ]);
  return table(["id", "state", "started", "by", "summary"], rows);
}
