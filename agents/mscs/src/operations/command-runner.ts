/**
 * Runs commands: fills in defaults, rejects invalid ones, and allows only one operation per object at a time.
 * Operations interrupted by an agent crash are cleaned up on the next start.
 */

import { createRefusal, errorText, type Refusal, refusalLine } from "@bulkhead/core/fleet";
import {
  affectedGroups,
  type ClusterView,
  commandDeadlineS,
  namesOf,
  type PairCommand,
  type PairOperation,
  refusePairCommand,
  resolvePairCommand,
} from "@bulkhead/core/mscs";
import type { PacemakerRunner } from "@bulkhead/pacemaker";
import type { Logger, WaitContext } from "@bulkhead/runtime";
import { Handover } from "./handover.ts";
import { type OperationStore } from "./operation-store.ts";
import type { OperationPlan, OperationTools } from "./plan.ts";
import { buildPlan } from "./plans.ts";
import { type RunContext, runPlan } from "./run-plan.ts";
import { type AddressProbe, refuseRunningPeer } from "./running-peer.ts";

export interface CommandRequest {
  id: string;
  /** A user, `policy` or `local`. */
  by: string;
  command: PairCommand;
  handover?: Handover | undefined;
}

export interface Submission {
  operation: PairOperation;
  refusal: Refusal | null;
  /** Resolves to the finished operation, or to null if the agent was stopped first. */
  finished: Promise<PairOperation | null>;
}

export interface CommandRunnerOptions extends WaitContext {
  log: Logger;
  store: OperationStore;
  runner: PacemakerRunner;
  answers: AddressProbe;
  /** Called for each command, so a new policy applies from the next command on. */
  tools(): OperationTools;
  /** Called whenever an operation finishes. */
  onFinished(): void;
}

/** Most pins are those of the other node's move, which the check must not slow down. */
const pinCheckMs = 5_000;

export type CommandRunner = ReturnType<typeof createCommandRunner>;

export function createCommandRunner(options: CommandRunnerOptions) {
  const { store, clock, runner, log } = options;
  const handovers = new Map<string, Handover>();
  /** The latest `online` of each object. It can last until its deadline if the start keeps failing, and `offline` must not wait for that. */
  const starts = new Map<string, { giveUp: AbortController; finished: Promise<unknown> }>();

  async function giveUpStart(order: PairCommand): Promise<null> {
    const start = order.verb === "offline" ? starts.get(objectKey(order)) : undefined;
    start?.giveUp.abort();
    await start?.finished;
    return null;
  }

  async function runToCompletion(
    operation: PairOperation,
    plan: OperationPlan,
    own: Pick<RunContext, "handover" | "superseded">,
  ): Promise<PairOperation | null> {
    const outcome = await runPlan({ ...options, ...own }, operation, plan).catch((error: unknown) => ({
      state: "failed" as const,
      message: errorText(error),
    }));
    if (outcome === null) return null;
    const ended: PairOperation = {
      ...(store.find(operation.id) ?? operation),
      ...outcome,
      endedAt: clock.nowMs(),
    };
    log.info({ act: operation.id, verb: operation.order.verb, state: ended.state }, ended.message);
    await store.put(ended);
    options.onFinished();
    return ended;
  }

  /** The operations that were running when the agent last stopped. */
  let interrupted: PairOperation[] | null = null;
  let recovery: Promise<void> | null = null;

  async function cleanUp(): Promise<void> {
    interrupted ??= (await store.load()).filter(({ state }) => state === "running");
    const tools = options.tools();
    for (const operation of interrupted.filter(({ id }) => store.find(id)?.state === "running")) {
      const { order, deadlineAt } = operation;
      await buildPlan({ tools, command: order, before: await runner.read(), deadlineAt }).cleanup?.();
      const message =
        "The agent restarted during the operation. Pacemaker will finish any actions it had started";
      await store.put({ ...operation, state: "failed", endedAt: clock.nowMs(), message });
    }
    await tools.actions.unpin(tools.node, null);
  }

  /** Cleans up interrupted operations, once. Needs Pacemaker. If it rejects, the next call tries again. */
  function recover(): Promise<void> {
    return (recovery ??= cleanUp().catch((error: unknown) => {
      recovery = null;
      throw error;
    }));
  }

  /** Since when a group has been pinned without a command on this node. */
  let pinnedSince: number | null = null;

  return {
    /** Call it on every view. A pin that this node has removed during a split comes back with the other node's configuration. */
    async removeLeftPins({ groups }: ClusterView): Promise<void> {
      const isLeft =
        groups.some(({ isPinned }) => isPinned) && store.acts().every(({ state }) => state !== "running");
      pinnedSince = isLeft ? (pinnedSince ?? clock.monotonicMs()) : null;
      if (pinnedSince === null || clock.monotonicMs() - pinnedSince < pinCheckMs) return;
      [pinnedSince, recovery] = [null, null];
      await recover().catch((error: unknown) =>
        log.warn({ error: errorText(error) }, "cannot remove the constraint of a move"),
      );
    },

    async submit(request: CommandRequest) {
      pinnedSince = null;
      // A later cleanup would undo this command. Some commands must also work without Pacemaker.
      await recover().catch(() => undefined);
      const known = store.find(request.id);
      if (known !== undefined) return { operation: known, refusal: null, finished: Promise.resolve(known) };
      const tools = options.tools();
      // This confirmation overrides fencing and quorum, so it is checked against the current votes.
      const before = await (request.command.verb === "confirmOff" ? runner.readAll() : runner.read());
      const order = resolvePairCommand(tools.policy, before, request.command);
      const others = affectedGroups(tools.policy, before, namesOf(order).group);
      const refusal =
        refusePairCommand({ policy: tools.policy, view: before, order }) ??
        (await refuseRunningPeer(tools.policy, order, options.answers)) ??
        (await giveUpStart(order)) ??
        refuseIfBusy(store, order, others);
      const startedAt = clock.nowMs();
      const deadlineAt =
        startedAt + commandDeadlineS(tools.model, order, { tokenMs: tools.policy.tokenMs, others }) * 1000;
      const fresh = { id: request.id, by: request.by, order, startedAt, deadlineAt, steps: [] };
      if (refusal !== null) {
        const message = refusalLine(refusal);
        const operation: PairOperation = { ...fresh, state: "refused", endedAt: startedAt, message };
        await store.put(operation);
        return { operation, refusal, finished: Promise.resolve(operation) };
      }
      const operation: PairOperation = { ...fresh, state: "running", endedAt: null, message: "Starting" };
      await store.put(operation);
      const giveUp = new AbortController();
      const finished = runToCompletion(operation, buildPlan({ tools, command: order, before, deadlineAt }), {
        handover: request.handover,
        superseded: giveUp.signal,
      });
      if (order.verb === "online")
        starts.set(objectKey(order), { giveUp, finished: finished.catch(() => null) });
      return { operation, refusal: null, finished };
    },

    recover,
    handovers,

    /** Call it before anything is awaited, because the controller's first question follows its command at once. */
    openHandover(id: string): Handover {
      const handover = new Handover(clock, (text) => {
        if (store.find(id)?.message !== text)
          store.addStep(id, { at: clock.nowMs(), text }).catch(() => undefined);
      });
      handovers.set(id, handover);
      return handover;
    },
  };
}

/**
 * A group, its resources and the `others` that are tied to it count as one object, because their operations would
 * interfere with each other.
 */
function refuseIfBusy(
  store: OperationStore,
  command: PairCommand,
  others: readonly string[],
): Refusal | null {
  const isGroup = objectKey(command).startsWith("group ");
  const keys = [objectKey(command), ...(isGroup ? others.map((name) => `group ${name}`) : [])];
  const other = store
    .acts()
    .find((operation) => operation.state === "running" && keys.includes(objectKey(operation.order)));
  if (other === undefined) return null;
  const { verb, object } = other.order;
  return createRefusal("B-busy", object.kind === "pair" ? [] : [{ kind: object.kind, name: object.name }], {
    message: `"${verb}" is still running on ${object.name}`,
    reason: `${other.message}.`,
    fix: "Wait for it to finish, then try again.",
  });
}

function objectKey(command: PairCommand): string {
  const { kind, name } = command.object;
  return kind === "group" || kind === "resource" ? `group ${namesOf(command).group}` : `${kind} ${name}`;
}
