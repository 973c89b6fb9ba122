/** Moves a worker: drains it on the hosts that must not get it, and enables it there again as soon as another host is elected. */

import type { Actor, ApiContext, CommandOutcome, WorkerMoveRequest } from "@bulkhead/api";
import { findName, formatList, shellLine } from "@bulkhead/core/fleet";
import { handoverMaxMs, refuseWorkerMove, serviceId, workerHostOf } from "@bulkhead/core/services";
import { formatRuleTarget, type WorkerView } from "@bulkhead/core/wlbs";
import type { CommandResult } from "@bulkhead/protocol";
import { createSerialQueue, type SerialQueue } from "@bulkhead/runtime";
import { auditCommand, auditRefusals, outcomeOf } from "../outcomes.ts";
import { command, resolveTargets, type WlbsServiceOptions } from "./service.ts";
import {
  isCutOff,
  type PlacedWorker,
  poll,
  type WorkerSources,
  withState,
  workerService,
  workerViews,
} from "./worker-reports.ts";

type Options = WlbsServiceOptions & WorkerSources;
type MoveWorker = ApiContext["wlbs"]["moveWorker"];

interface Move extends PlacedWorker {
  actor: Actor;
  from: string;
  to: string | null;
}

const isDone = ({ code }: Pick<CommandOutcome, "code">): boolean => code === "ok" || code === "already";

const action = "wlbs.move-worker";
/** The hosts have confirmed the drain by then, and converge within a second. */
const electionMs = 10_000;
/** HTTP clients give up after five minutes. The hosts continue the handover. */
const responseMaxMs = 200_000;

export function workerMover(options: Options): MoveWorker {
  /** Two moves at once could drain the worker on every host. */
  const queues = new Map<string, SerialQueue>();
  return async (actor, request) => {
    const key = serviceId(request.cluster, request.worker).toLowerCase();
    const queue = queues.get(key) ?? createSerialQueue();
    queues.set(key, queue);
    try {
      return await queue.run(() => moveWorker(options, actor, request));
    } finally {
      if (queue.isIdle()) queues.delete(key);
    }
  };
}

async function moveWorker(
  options: Options,
  actor: Actor,
  request: WorkerMoveRequest,
): ReturnType<MoveWorker> {
  const place = resolveTargets(options.fleetCache, request.cluster, request.to);
  if ("missing" in place) return place;
  const { policy } = place;
  const { cluster, workers = [] } = policy;
  const names = workers.map(({ name }) => name);
  const worker = workers.find(({ name }) => name === findName(names, request.worker));
  const service = worker && workerService(options, { policy, worker });
  if (!worker || !service)
    return {
      missing: `worker ${request.worker} in ${cluster}`,
      fix: `The fleet file names ${formatList(names) || "none"}.`,
    };
  const to = request.to === null ? null : (place.nodes[0] ?? null);
  const args = { cluster, worker: worker.name, ...(to !== null && { to }) };
  const entry = { action, kind: "wlbs-cluster", name: cluster, args };
  // The same request continues to wait for a handover that has outlasted the last one.
  const phase = to === null ? undefined : workerViews(options, { policy, worker }).get(to)?.phase;
  if (to !== null && (phase === "waiting" || phase === "starting")) {
    const [from = null] = stoppingHosts(options, { policy, worker });
    await auditCommand(options, actor, {
      ...entry,
      result: { code: "already", message: `${service.id} is already moving to ${to}.` },
    });
    return outcomeOf(to, await awaitStart(options, { policy, worker, from, to }, to));
  }
  const refusal = refuseWorkerMove(service, worker, to);
  if (refusal) {
    await auditRefusals(options, actor, { ...entry, refusals: [refusal] });
    return { refusals: [refusal] };
  }
  const from = workerHostOf(service) ?? "";
  const result: CommandResult =
    from === to
      ? { code: "already", message: `${service.id} is already running on ${to}.` }
      : await handOver(options, { policy, worker, actor, from, to });
  await auditCommand(options, actor, { ...entry, result });
  const [elected] =
    [...workerViews(options, { policy, worker })].find(([node, { owner }]) => node === owner) ?? [];
  return outcomeOf(elected ?? to ?? from, result);
}

function stoppingHosts(options: Options, placed: PlacedWorker): string[] {
  return [...workerViews(options, placed)].flatMap(([node, { phase }]) => (phase === "stopping" ? node : []));
}

async function handOver(options: Options, move: Move): Promise<CommandResult> {
  const drained: string[] = [];
  const [election] = await Promise.allSettled([elect(options, move, drained)]);
  const stuck = await enableAgain(options, move, drained);
  if (election.status === "rejected") throw election.reason;
  const result =
    typeof election.value === "string" ? await awaitStart(options, move, election.value) : election.value;
  if (stuck.length === 0) return result;
  const enable = ["wlbs", "enable", `${move.policy.cluster}:${stuck[0]}`, move.worker.name];
  return {
    code: "failed",
    message: `${result.message} It may still be disabled on ${formatList(stuck)}. To enable it, run: bulkhead ${shellLine(enable)}`,
  };
}

/** Returns the elected host, or why there is none. Adds each host that may have taken the drain to `drained`. */
async function elect(options: Options, move: Move, drained: string[]): Promise<string | CommandResult> {
  const { policy, worker, from, to } = move;
  const isOpen = ({ node, health }: { node: string; health: string }): boolean =>
    to !== null &&
    node !== to &&
    node !== from &&
    !isCutOff(options, move, node) &&
    (health === "works" || health === "fails");
  const bystanders = (workerService(options, move)?.nodes ?? []).filter(isOpen).map(({ node }) => node);
  // The worker's host is last, so that the worker moves only once.
  for (const nodes of [bystanders, [from]]) {
    const answers = await Promise.all(nodes.map((node) => send(options, move, { verb: "drain", node })));
    drained.push(
      ...nodes.filter((_, index) => answers[index]?.code === "ok" || answers[index]?.code === "timeout"),
    );
    const index = answers.findIndex((answer) => !isDone(answer));
    if (index >= 0) {
      const message = `Could not drain ${serviceId(policy.cluster, worker.name)} on ${nodes[index]}: ${answers[index]?.message}`;
      return { code: "failed", message };
    }
  }
  const elected = await poll(options, electionMs, () => {
    const views = [...workerViews(options, move)];
    return views.find(([node, { owner }]) => node === owner && node !== from)?.[0] ?? null;
  });
  return (
    elected ?? withState(options, move, { code: "timeout", message: "The hosts elected no other host." })
  );
}

/** Returns the hosts that did not confirm. The worker stays where it is, because it has no failback. */
async function enableAgain(options: Options, move: Move, nodes: readonly string[]): Promise<string[]> {
  const answers = await Promise.allSettled(
    nodes.map((node) => send(options, move, { verb: "enable", node })),
  );
  return nodes.filter((_, index) => answers[index]?.status !== "fulfilled" || !isDone(answers[index].value));
}

/** The code `draining` means that the old host is still finishing its work. */
async function awaitStart(
  options: Options,
  move: PlacedWorker & Record<"from" | "to", string | null>,
  elected: string,
): Promise<CommandResult> {
  const { policy, worker, from, to } = move;
  const { clock } = options;
  const id = serviceId(policy.cluster, worker.name);
  const oldView = (): WorkerView | undefined =>
    from === null ? undefined : workerViews(options, move).get(from);
  const startedAt = clock.monotonicMs();
  let finishedAt = startedAt;
  const phase = await poll(options, responseMaxMs, () => {
    const view = workerViews(options, move).get(elected);
    if (oldView()?.isFinishing) finishedAt = clock.monotonicMs();
    const isOverdue = clock.monotonicMs() - finishedAt >= handoverMaxMs(worker);
    // The old host says whether its work was cut off, and its report can arrive after the new host's.
    const isOldBehind = oldView()?.phase === "stopping" || oldView()?.phase === "running";
    if (view?.phase === "running") return isOldBehind && !isOverdue ? null : "running";
    if (view && (view.phase === "failed" || view.owner !== elected)) return "failed";
    return isOverdue ? "overdue" : null;
  });
  const route = `${from === null ? "" : `from ${from} `}to ${elected}`;
  if (phase !== "failed" && to !== null && to !== elected)
    return { code: "failed", message: `The hosts moved ${id} ${route} instead of ${to}.` };
  if (phase === "running") {
    const cutOff = oldView()?.cutOff;
    const note = cutOff ? ` On ${from}, ${cutOff.text}.` : "";
    return { code: "ok", message: `Moved ${id} ${route}. It is running there.${note}` };
  }
  if (phase === null && finishedAt > startedAt)
    return {
      code: "draining",
      message: `${id} is finishing its work on ${from}, and then starts on ${elected}.`,
    };
  return withState(
    options,
    move,
    phase !== "failed"
      ? { code: "timeout", message: `${elected} has not reported ${id} running.` }
      : { code: "failed", message: `${id} did not start on ${elected}.` },
  );
}

async function send(
  options: Options,
  { actor, policy, worker }: Move,
  { verb, node }: { verb: "drain" | "enable"; node: string },
): Promise<Pick<CommandOutcome, "code" | "message">> {
  const target = formatRuleTarget({ vip: null, port: null, worker: worker.name });
  const order = { cluster: policy.cluster, host: node, verb, target, deadlineS: null, confirm: true };
  const answer = await command(options, actor, order);
  const [outcome] = Array.isArray(answer) ? answer : [];
  return outcome ?? { code: "not-found", message: `${node} is no longer in ${policy.cluster}.` };
}
