/** After a drain command, either waits for it to finish or prints the remaining connections. */

import type { CommandOutcome } from "@bulkhead/api";
import {
  type Drain,
  type DrainProgress,
  drainProgress,
  drainState,
  rulesForTarget,
  waitUntilDrained,
} from "@bulkhead/api/drain-progress";
import { shellLine } from "@bulkhead/core/fleet";
import { deployed } from "../../fleet-names.ts";
import { print } from "../../output.ts";
import type { Session } from "../../session.ts";
import { writeLine } from "../../terminal.ts";
import type { HostSelector } from "./arguments.ts";
import { printOutcomes } from "./outcomes.ts";

const exitCodes = { drained: 0, ended: 1, unknown: 1, draining: 3 };

/** True waits indefinitely; a number is a timeout in seconds. */
export type Wait = true | number;

export interface DrainRequest {
  place: HostSelector;
  /** The port rules to drain, or null for the whole host. */
  target: string | null;
  wait: Wait | undefined;
}

export async function reportDrain(
  session: Session,
  outcomes: readonly CommandOutcome[],
  { place, target, wait }: DrainRequest,
): Promise<void> {
  // A stopped host counts as drained.
  const isDraining = ({ code }: CommandOutcome) => code === "ok" || code === "already" || code === "stopped";
  const nodes = outcomes.filter(isDraining).map(({ node }) => node);
  if (wait === undefined || nodes.length < outcomes.length) {
    printOutcomes(session, outcomes);
    if (wait === undefined && nodes.length > 0 && !session.json())
      await printOpenConnections(session, nodes, { place, target });
    return;
  }
  const drain = { nodes, rules: await resolveRules(session, place, target) };
  if (!session.json()) printOutcomes(session, outcomes);
  process.exitCode = 0;
  const limitS = wait === true ? null : wait;
  const poll = async () => {
    const fleet = await session.api().fleet.snapshot.query();
    return { at: fleet.at, cluster: deployed(fleet.wlbs, place.cluster, "WLBS cluster") };
  };
  const rows = await waitUntilDrained(poll, drain, {
    limitS,
    onProgress: (now) => printProgress(session, now),
  });
  const answer = outcomes.map((outcome) => ({
    ...outcome,
    ...rows.find(({ node }) => node === outcome.node),
  }));
  if (session.json()) print(true, answer, () => "");
  else writeLine(resultText(rows));
  process.exitCode = exitCodes[drainState(rows)];
}

async function resolveRules(
  session: Session,
  { cluster }: HostSelector,
  target: string | null,
): Promise<Drain["rules"]> {
  if (target === null) return null;
  return rulesForTarget(
    deployed((await session.api().fleet.snapshot.query()).wlbs, cluster, "WLBS cluster"),
    target,
  );
}

function printProgress(session: Session, rows: readonly DrainProgress[]): void {
  if (!session.json()) writeLine(progressText(rows));
}

/** For example, "web-1: 9 open, web-2: drained". */
function progressText(rows: readonly DrainProgress[]): string {
  const labels = {
    drained: () => "drained",
    draining: (left: number) => `${left} open`,
    ended: () => "accepting new connections again",
    unknown: () => "no report",
  };
  return rows
    .map(
      ({ node, state, left, isCountUnknown }) =>
        `${node}: ${isCountUnknown ? "connection count unavailable" : labels[state](left)}`,
    )
    .join(", ");
}

function resultText(rows: readonly DrainProgress[]): string {
  const silent = rows.filter(({ state }) => state === "unknown").map(({ node }) => node);
  return {
    drained: "Drained: no open connections remain.",
    ended: "The drain was canceled before it finished.",
    unknown: `Drain status unknown: no report from ${silent.join(", ")}.`,
    draining: "Not drained in time. The drain is still running; run the command again to keep waiting.",
  }[drainState(rows)];
}

/** Writes to stderr, because scripts parse the hosts' responses on stdout. */
async function printOpenConnections(
  session: Session,
  nodes: readonly string[],
  { place, target }: Pick<DrainRequest, "place" | "target">,
): Promise<void> {
  const fleet = await session.api().fleet.snapshot.query();
  const cluster = deployed(fleet.wlbs, place.cluster, "WLBS cluster");
  const rules = target === null ? null : rulesForTarget(cluster, target);
  const rows = drainProgress(cluster, { nodes, rules }, 0);
  const open = rows.filter(({ left }) => left > 0).map(({ node, left }) => `${left} on ${node}`);
  if (open.length === 0) return;
  const where = place.host === null ? place.cluster : `${place.cluster}:${place.host}`;
  const waitCommand = target === null ? ["drainstop", where] : ["drain", where, target];
  writeLine(
    `Still open: ${open.join(", ")}. To wait for them to close, run: bulkhead wlbs ${shellLine(waitCommand)} --wait`,
    "stderr",
  );
}
