/** Long polls that tell a script whether a drain or an operation has finished. */
import { findName, isSameName } from "@bulkhead/core/fleet";
import { ruleTargetHint } from "@bulkhead/core/wlbs";
import { TRPCError } from "@trpc/server";
import * as z from "zod";
import type { Services } from "../context.ts";
import { type DrainProgress, drainState, rulesForTarget, waitUntilDrained } from "../drain-progress.ts";
import type { MscsSnapshot } from "../snapshot.ts";
import { notFound } from "../trpc.ts";

/** Long enough for every host to report again, and shorter than the 60 s after which proxies commonly give up. */
export const timeoutInput = z.number().int().min(5).max(50).default(30);

interface DrainResult {
  /** `serving`: a host still accepts new connections, because no drain was started or it was canceled. `unknown`: a host is not reporting. */
  state: Exclude<DrainProgress["state"], "ended"> | "serving";
  hosts: (Omit<DrainProgress, "state"> & Pick<DrainResult, "state">)[];
}

type Fleet = Services["fleet"];
type Operation = MscsSnapshot["acts"][number];

export async function waitForDrain(
  fleet: Fleet,
  input: { cluster: string; host: string | null; target: string | null; timeoutS: number },
  signal: AbortSignal | undefined,
): Promise<DrainResult> {
  const poll = async () => {
    stopIfDisconnected(signal);
    const { at, wlbs } = fleet.snapshot();
    return { at, cluster: named(wlbs, input.cluster, "WLBS cluster") };
  };
  const { cluster } = await poll();
  const all = cluster.hosts.map(({ node }) => node);
  const nodeOf = (host: string): string =>
    findName(all, host) ??
    cluster.hosts.find(({ hostId }) => String(hostId) === host)?.node ??
    notFound(`Host ${host} in WLBS cluster ${cluster.name}`, `Its hosts are ${all.join(", ")}.`);
  const nodes = input.host === null ? all : [nodeOf(input.host)];
  const rules = input.target === null ? null : rulesForTarget(cluster, input.target);
  // An empty selection would count as drained.
  if (rules?.length === 0) notFound(`Port rule ${input.target} in ${cluster.name}`, ruleTargetHint);
  const rows = await waitUntilDrained(poll, { nodes, rules }, { limitS: input.timeoutS });
  // The CLI's `ended` could be mistaken for "finished".
  const shown = (state: DrainProgress["state"]) => (state === "ended" ? "serving" : state);
  return { state: shown(drainState(rows)), hosts: rows.map((row) => ({ ...row, state: shown(row.state) })) };
}

export async function waitForOperation(
  fleet: Fleet,
  input: { cluster: string; id: string; timeoutS: number; knownSteps?: number | undefined },
  signal: AbortSignal | undefined,
): Promise<Operation> {
  const { cluster, id, timeoutS, knownSteps = Number.POSITIVE_INFINITY } = input;
  const end = AbortSignal.any([AbortSignal.timeout(timeoutS * 1_000), ...(signal ? [signal] : [])]);
  let operation: Operation | undefined;
  for await (const { mscs } of fleet.live(end)) {
    operation = named(mscs, cluster, "MSCS pair").acts.find((each) => each.id === id);
    if (operation && (operation.state !== "running" || operation.steps.length > knownSteps)) return operation;
  }
  stopIfDisconnected(signal);
  return operation ?? notFound(`Operation ${id}`, "No node reports it. Check the pair before you retry.");
}

function named<T extends { name: string }>(all: readonly T[], name: string, kind: string): T {
  return (
    all.find((each) => isSameName(each.name, name)) ??
    notFound(`${kind} ${name}`, `Deployed: ${all.map((each) => each.name).join(", ") || "none"}.`)
  );
}

function stopIfDisconnected(signal: AbortSignal | undefined): void {
  if (signal?.aborted) throw new TRPCError({ code: "CLIENT_CLOSED_REQUEST" });
}
