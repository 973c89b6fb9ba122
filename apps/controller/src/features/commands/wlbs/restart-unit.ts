/** Restarts the server of a port rule or a worker, and waits until the host's checks pass again. */
import type { Actor, CommandOutcome, RestartRequest, UnitsContext } from "@bulkhead/api";
import { unconfirmedText } from "@bulkhead/core/evidence";
import { serverUnits } from "@bulkhead/core/fields";
import { formatList, fullUnitName } from "@bulkhead/core/fleet";
import {
  hostsToRetry,
  judgeUnit,
  refuseRestart,
  refuseWorkerRestart,
  type Service,
  type UnitVerdict,
  workerHostOf,
} from "@bulkhead/core/services";
import { formatRuleTarget, type WlbsPolicy } from "@bulkhead/core/wlbs";
import type { CommandResult } from "@bulkhead/protocol";
import type { Base } from "../../../base/feature.ts";
import type { NodesFeature } from "../../nodes/feature.ts";
import { hostEvidence } from "../../services/evidence.ts";
import { readServerLog } from "../../services/server-log.ts";
import { auditRefusals, isDone, outcomeOf } from "../outcomes.ts";
import { logRequest } from "./command-audit.ts";
import { resolveTargets } from "./service.ts";
import {
  isCutOff,
  type PlacedWorker,
  poll,
  type WorkerSources,
  withState,
  workerService,
  workerViews,
} from "./worker-reports.ts";

type Options = Base & WorkerSources & Pick<NodesFeature, "hub" | "confirmations" | "readLogs">;

interface Server {
  policy: WlbsPolicy;
  unit: string;
}

const action = "node.restart-unit";
/** Longer than the agent's own limit, which allows for the 90 s that systemd waits for a hung server. */
const timeoutMs = 130_000;
/** systemd can report a server as started before it listens. */
const startMs = 10_000;
/** After a failure, a worker counts as running only once it has been active for 10 s. */
const workerStartMs = 20_000;
const pollMs = 250;

export function unitsService(options: Options): UnitsContext {
  return { restart: (actor, request) => restart(options, actor, request) };
}

async function restart(options: Options, actor: Actor, request: RestartRequest) {
  const place = resolveTargets(options.fleetCache, request.cluster, request.host);
  if ("missing" in place) return place;
  const { policy } = place;
  const args = { cluster: policy.cluster, unit: fullUnitName(request.unit) };
  const { cluster, unit } = args;
  const host = request.host === null ? null : (place.nodes[0] ?? null);
  const worker = policy.workers?.find((each) => each.unit === unit);
  const service = worker && workerService(options, { policy, worker });
  if (worker && service) return await restartWorker(options, actor, { policy, worker, service, host });
  const known = [...serverUnits(policy), ...(policy.workers ?? []).map((each) => each.unit)];
  if (!known.includes(unit))
    return {
      missing: `Unit ${unit} of ${cluster}`,
      fix: `Only the unit of a port rule or worker can be restarted. The fleet file names ${formatList(known) || "none"}.`,
    };
  const targets = verdictsOf(options, { policy, unit }).filter(({ node, failures }) =>
    host === null ? failures.length > 0 : node === host,
  );
  const refusal = refuseRestart(targets, { ...args, confirm: request.confirm });
  if (refusal) {
    const kind = host === null ? "wlbs-cluster" : "wlbs-host";
    await auditRefusals(options, actor, { action, kind, name: host ?? cluster, args, refusals: [refusal] });
    return { refusals: [refusal] };
  }
  const logAnswer = await logRequest(options, actor, {
    action,
    nodes: targets.map(({ node }) => node),
    args,
  });
  const run = async ({ node }: UnitVerdict, skipped?: CommandResult): Promise<CommandOutcome> => {
    const result: Result = skipped ?? (await restartOn(options, { policy, unit }, node));
    await logAnswer(node, result);
    // The audit log has readers who may not see a server's log.
    const log = result.code === "failed" ? await readServerLog(options.readLogs, { node, unit }) : null;
    const message = log?.isOwn
      ? `${result.message} Its log ends with: ${log.lines.join(" ")}`
      : result.message;
    return {
      ...outcomeOf(node, { ...result, message }),
      ...(result.isUnconfirmed && { isUnconfirmed: true }),
    };
  };
  const outcomes = await Promise.all(
    targets.filter(({ serving }) => serving.length === 0).map((one) => run(one)),
  );
  // Where the unit still serves another rule, a restart that fails on every host would take that rule down too.
  for (const target of targets.filter(({ serving }) => serving.length > 0)) {
    const failed = outcomes.find(({ code }) => code !== "ok");
    const message = `Not restarted: it serves ${formatList(target.serving)}, and the restart did not help on ${failed?.node}.`;
    outcomes.push(await run(target, failed && { code: "refused", message }));
  }
  return outcomes;
}

async function restartWorker(
  options: Options,
  actor: Actor,
  { service, host, ...placed }: PlacedWorker & { service: Service; host: string | null },
): ReturnType<UnitsContext["restart"]> {
  const { cluster } = service;
  const args = { cluster, unit: placed.worker.unit };
  const refusal = refuseWorkerRestart(service, host);
  if (refusal) {
    await auditRefusals(options, actor, {
      action,
      kind: "wlbs-cluster",
      name: cluster,
      args,
      refusals: [refusal],
    });
    return { refusals: [refusal] };
  }
  const owner = workerHostOf(service);
  const nodes = owner === null ? hostsToRetry(service, host) : [owner];
  const logAnswer = await logRequest(options, actor, { action, nodes, args });
  const target = formatRuleTarget({ vip: null, port: null, worker: placed.worker.name });
  // Enabling a worker ends the host's wait for its next retry.
  const retry = async (node: string): Promise<Result | null> => {
    if (isCutOff(options, placed, node))
      return {
        code: "refused",
        message: `${node} has lost contact with most hosts, so it may not run ${service.id}.`,
      };
    const result = await options.hub.command({
      node,
      verb: "wlbs.enable",
      args: { target },
      timeoutMs: startMs,
    });
    return isDone(result) ? null : result;
  };
  const failures = await Promise.all(
    nodes.map((node) => (owner === null ? retry(node) : sendRestart(options, { node, unit: args.unit }))),
  );
  const started = failures.includes(null) ? await awaitWorker(options, placed) : null;
  return await Promise.all(
    nodes.map(async (node, index) => {
      const result: Result = failures[index] ?? started ?? unconfirmedOn(node);
      await logAnswer(node, result);
      return { ...outcomeOf(node, result), ...(result.isUnconfirmed && { isUnconfirmed: true as const }) };
    }),
  );
}

async function awaitWorker(options: Options, placed: PlacedWorker): Promise<Result> {
  const { unit } = placed.worker;
  const host = await poll(
    options,
    workerStartMs,
    () => [...workerViews(options, placed)].find(([, { phase }]) => phase === "running")?.[0] ?? null,
  );
  return host === null
    ? withState(options, placed, { code: "failed", message: `Restarted ${unit}, but it is not running.` })
    : { code: "ok", message: `Restarted ${unit}. It is running on ${host}.` };
}

function verdictsOf({ live, clock }: Options, { policy, unit }: Server): UnitVerdict[] {
  return hostEvidence(policy, live, clock.nowMs()).map((host) => judgeUnit(policy, unit, host));
}

type Result = CommandResult & Pick<CommandOutcome, "isUnconfirmed">;

const unconfirmedOn = (node: string): Result => ({
  code: "timeout",
  message: unconfirmedText(node),
  isUnconfirmed: true,
});

/** Null once the unit has restarted, and the host has reported since. */
async function sendRestart(
  { hub, confirmations }: Options,
  { node, unit }: { node: string; unit: string },
): Promise<Result | null> {
  if (!hub.isOnline(node)) return { code: "failed", message: `${node} is not connected to the controller.` };
  const result = await hub.command({ node, verb: "node.restartUnit", args: { unit }, timeoutMs });
  if (result.code !== "ok") return result;
  return (await confirmations.observe(node, "health")).state === "done" ? null : unconfirmedOn(node);
}

async function restartOn(options: Options, server: Server, node: string): Promise<Result> {
  const { clock } = options;
  const { unit } = server;
  const failure = await sendRestart(options, { node, unit });
  if (failure) return failure;
  const deadline = clock.monotonicMs() + startMs;
  for (;;) {
    const {
      failures = [],
      isUnknown = true,
      isChecked,
    } = verdictsOf(options, server).find((one) => one.node === node) ?? {};
    const checks = isChecked
      ? "Its checks pass."
      : "systemd has started it, but nothing checks it on this host now.";
    if (failures.length === 0 && !isUnknown) return { code: "ok", message: `Restarted ${unit}. ${checks}` };
    if (clock.monotonicMs() >= deadline)
      return failures.length === 0
        ? unconfirmedOn(node)
        : { code: "failed", message: `Restarted ${unit}, but it still fails (${failures.join("; ")}).` };
    await new Promise<void>((resolve) => clock.after(pollMs, resolve));
  }
}
