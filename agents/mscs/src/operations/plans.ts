/** Builds the plan for each command: the Pacemaker actions to run, and the conditions to wait for. */
import { formatList, serviceId, serviceList } from "@bulkhead/core/fleet";
import {
  type ClusterView,
  type CommandProgress,
  clearProgress,
  combinedProgress,
  dependentGroups,
  drainProgress,
  failureOutcome,
  failureSeen,
  followingMoves,
  forcedQuorumText,
  forcesQuorum,
  type GroupMove,
  groupPolicyOf,
  groupViewOf,
  isCloned,
  type MscsGroup,
  type MscsVerb,
  moveProgress,
  namesOf,
  nodesRunning,
  offlineProgress,
  offProgress,
  onlineProgress,
  type PairCommand,
  peerOf,
  possibleOwnersOf,
  postgresResources,
  prerequisiteGroups,
  promotionProgress,
  recopyProgress,
  renderProgress,
  resourceId,
  resourceViewOf,
  resumeProgress,
  sharesBeforeAddresses,
  takeoverProgress,
  targetName,
  tiedGroups,
  withDependencies,
} from "@bulkhead/core/mscs";
import type { GroupStop } from "@bulkhead/core/pools";
import { strandedGroups } from "@bulkhead/core/services/stranded-groups";
import type { OperationPlan, OperationStep, OperationTools, PlanInput } from "./plan.ts";
import { restartChecks, takeoverChecks } from "./replica-checks.ts";

export function buildPlan(input: PlanInput): OperationPlan {
  return plans[input.command.verb](input);
}

const plans: Record<MscsVerb, (input: PlanInput) => OperationPlan> = {
  move: (input) => movePlan(input, [input.command]),
  moveBack: (input) => movePlan(input, [input.command]),
  online: (input) => ({ steps: [onlineStep(input)] }),
  offline: (input) => ({ steps: [offlineStep(input)] }),
  restart: restartPlan,
  fail: failPlan,
  clear: clearPlan,
  promote: (input) =>
    requestPlan(input, `Promoting ${input.command.to} by force`, (view) =>
      promotionProgress(view, input.command),
    ),
  recopy: (input) =>
    requestPlan(input, `Copying the primary to ${input.command.to}`, (view) =>
      recopyProgress(input.before, view, input.command),
    ),
  pause: pausePlan,
  resume: resumePlan,
  evict: ({ tools, command }) => tools.membership.evict(command.object.name),
  rebuild: ({ tools, command }) => tools.membership.rebuild(command.object.name),
  confirmOff: confirmOffPlan,
  maintenance: maintenancePlan,
  revert: ({ tools }) => ({
    steps: [
      { text: "Overwriting manual changes with the policy", begin: () => tools.revert() },
      waitForRestartsStep(tools, `Pair ${tools.policy.cluster} matches its deployed policy again`),
    ],
  }),
};

/** Waits for Pacemaker to finish the restarts caused by a configuration change. */
function waitForRestartsStep({ actions: moves }: OperationTools, done: string): OperationStep {
  return {
    text: "Waiting for restarts to finish",
    begin: () => Promise.resolve(),
    async progress({ engineBlind }) {
      if (engineBlind !== null) return { state: "waiting", message: engineBlind };
      const left = await moves.pendingActions();
      if (left.length === 0) return { state: "done", message: done };
      return { state: "waiting", message: `Waiting for Pacemaker to finish the ${formatList(left)}` };
    },
  };
}

/** Pins each group to its destination. The pins are always removed afterward. */
function movePlan(input: PlanInput, commands: readonly PairCommand[]): OperationPlan {
  const { tools, before } = input;
  const groups = commands.map(({ object }) => object.name);
  return {
    steps: commands
      .map(({ object, to }) => ({ group: object.name, to: to ?? "" }))
      .flatMap((move) => [
        ...takeoverChecks(input, [move, ...followingMoves(tools.policy, before, move)]),
        moveStep(input, move),
      ]),
    async cleanup() {
      for (const group of groups.flatMap((name) => [name, ...tiedGroups(tools.policy, before, name)]))
        await tools.actions.unpin(tools.node, group);
    },
  };
}

/** The groups that are tied to this one are pinned in the same write, so that everything moves at once. */
function moveStep({ tools, command, before, deadlineAt }: PlanInput, move: GroupMove): OperationStep {
  const others = followingMoves(tools.policy, before, move);
  const { cluster } = tools.policy;
  const moves = [move, ...others];
  const also =
    others.length === 0
      ? ""
      : `, which also moves ${formatList(others.map(({ group, to }) => `${serviceId(cluster, group)} to ${to}`))}`;
  return {
    text: `Moving ${serviceId(cluster, move.group)} to ${move.to}${also}`,
    stops: leaving(before, moves),
    begin: () =>
      tools.actions.pin(...moves.map((item) => ({ ...item, by: tools.node, untilMs: deadlineAt }))),
    progress: (view) =>
      combinedProgress(
        moves.map(({ group, to }) =>
          moveProgress(view, { ...forGroup(command, group), to }, groupPolicyOf(tools.policy, group)),
        ),
      ),
  };
}

function leaving(before: ClusterView, moves: readonly GroupMove[]): GroupStop[] {
  return moves
    .map(({ group, to }) => ({ group, from: groupViewOf(before, group)?.owner ?? to, to }))
    .filter(({ from, to }) => from !== to);
}

/** The restart of another resource leaves a database's clients connected. */
function restarting(input: PlanInput): GroupStop[] {
  const { group: own, resource } = namesOf(input.command);
  const servers = postgresResources(input.tools.policy).filter(({ group }) => group.name === own);
  const isSpared =
    resource !== null &&
    servers.length > 0 &&
    !servers.some((one) => withDependencies(one.group, one.resource.name).includes(resource));
  return [...(isSpared ? [] : [own]), ...runningDependents(input)].flatMap((group) => {
    const to = groupViewOf(input.before, group)?.owner;
    return to ? { group, from: to, to } : [];
  });
}

function forGroup(command: PairCommand, name: string): PairCommand {
  return { ...command, object: { kind: "group", name } };
}

/** The groups that stop with the command's group and were online before it. */
function runningDependents({ tools, command, before }: PlanInput): string[] {
  return dependentGroups(tools.policy, namesOf(command).group).filter(
    (name) => groupViewOf(before, name)?.state === "online",
  );
}

function cibId({ tools, command }: Pick<PlanInput, "tools" | "command">): string {
  const { group, resource } = namesOf(command);
  return resource === null ? group : resourceId(group, resource, tools.policy.engine);
}

/**
 * Brings a resource online with its dependencies; the rest of an offline group stays offline. Recorded
 * failures are cleared first, because they would prevent the start that the admin asked for.
 */
function onlineStep({ tools, command, before }: PlanInput): OperationStep {
  const { group, resource } = namesOf(command);
  const policy = groupPolicyOf(tools.policy, group);
  const needed = resource === null || policy === undefined ? null : requiredResources(policy, resource);
  const wanted = (name: string) => needed?.includes(name) ?? true;
  const hasFailed = groupViewOf(before, group)?.resources.some(
    (item) => wanted(item.name) && item.failCount > 0,
  );
  const first = prerequisiteGroups(tools.policy, group).filter(
    (name) => groupViewOf(before, name)?.isOrderedOffline,
  );
  return {
    text: `Bringing ${targetName(tools.policy.cluster, command.object)} online${first.length === 0 ? "" : `, after ${serviceList(tools.policy.cluster, first)}`}`,
    async begin() {
      for (const name of first) await tools.actions.setGroupOnline(name);
      if (hasFailed === true) await tools.actions.clear(group);
      if (needed === null) return tools.actions.setGroupOnline(group);
      return tools.actions.setMembersOnline(
        group,
        needed.map((name) => resourceId(group, name, tools.policy.engine)),
      );
    },
    progress: (view) => allOnline(view, command, first),
  };
}

function allOnline(view: ClusterView, command: PairCommand, others: readonly string[]) {
  return combinedProgress(
    [command, ...others.map((name) => forGroup(command, name))].map((item) => onlineProgress(view, item)),
  );
}

/** An NFS share and its address need each other: one by the fleet file, the other by the start order. */
function requiredResources(group: MscsGroup, resource: string): string[] {
  const inStartOrder = sharesBeforeAddresses(group);
  return [
    ...new Set(withDependencies(group, resource).flatMap((name) => withDependencies(inStartOrder, name))),
  ];
}

function offlineStep(input: PlanInput): OperationStep {
  const { tools, command } = input;
  const others = command.object.kind === "group" ? runningDependents(input) : [];
  const commands = [command, ...others.map((name) => forGroup(command, name))];
  return {
    text: `Bringing ${targetName(tools.policy.cluster, command.object)} offline${others.length === 0 ? "" : `, which also stops ${serviceList(tools.policy.cluster, others)}`}`,
    begin: () => tools.actions.setOffline(cibId({ tools, command }), true),
    progress: (view) => combinedProgress(commands.map((item) => offlineProgress(view, item))),
  };
}

/**
 * The offline state is always cleared afterward, even if the restart fails. Pacemaker forgets a group's
 * location while it is offline, so a pin keeps it on its node. If that node fails in the meantime, the group
 * starts on the other one.
 */
function restartPlan(input: PlanInput): OperationPlan {
  const { tools, command, before, deadlineAt } = input;
  const { group } = namesOf(command);
  const to = groupViewOf(before, group)?.owner ?? null;
  const clearOffline = () => tools.actions.setOffline(cibId({ tools, command }), false);
  const offline = offlineStep(input);
  const pinnedOfflineStep: OperationStep = {
    ...offline,
    stops: restarting(input),
    async begin() {
      if (to !== null) await tools.actions.pin({ by: tools.node, group, to, untilMs: deadlineAt });
      await offline.begin();
    },
  };
  const online: OperationStep = {
    text: `Bringing ${targetName(tools.policy.cluster, command.object)} online again`,
    begin: clearOffline,
    progress: (view) => allOnline(view, command, runningDependents(input)),
  };
  return {
    steps: [...restartChecks(input), pinnedOfflineStep, online],
    async cleanup() {
      await clearOffline();
      await tools.actions.unpin(tools.node, group);
    },
  };
}

function failPlan({ tools, command, before }: PlanInput): OperationPlan {
  const seen = resourceViewOf(before, command);
  const owner = seen?.owner ?? (seen && nodesRunning(seen)[0]) ?? "";
  const notice: OperationStep = {
    text: `Reporting ${command.object.name} as failed on ${owner}`,
    begin: () => tools.actions.fail(cibId({ tools, command }), owner),
    progress: (view) => failureSeen(before, view, command),
  };
  const outcome: OperationStep = {
    text: "Waiting for Pacemaker to react",
    begin: () => Promise.resolve(),
    progress: (view) => failureOutcome(view, command),
  };
  return { steps: [notice, outcome] };
}

function clearPlan({ tools, command }: PlanInput): OperationPlan {
  const isPair = command.object.kind === "pair";
  return {
    steps: [
      {
        text: `Clearing the failures of ${targetName(tools.policy.cluster, command.object)}`,
        begin: () => tools.actions.clear(isPair ? null : cibId({ tools, command })),
        progress: (view) => clearProgress(view, command),
      },
    ],
  };
}

/** The resource agent on the target node carries out the request, so failures must not keep it from running. */
function requestPlan(
  { tools, command, before }: PlanInput,
  text: string,
  progress: (view: ClusterView) => CommandProgress,
): OperationPlan {
  const [id, node] = [cibId({ tools, command }), command.to ?? ""];
  const send: OperationStep = {
    text: `Sending the request to ${node}`,
    async begin() {
      await tools.actions.request(id, node, command.verb);
      if ((resourceViewOf(before, command)?.failCount ?? 0) > 0) await tools.actions.clearOn(id, node);
    },
    progress: async () =>
      (await tools.actions.isRequested(id, node))
        ? { state: "waiting", message: `${node} has not taken the request yet` }
        : { state: "done", message: `${node} has taken the request` },
  };
  return {
    steps: [send, { text, begin: () => Promise.resolve(), progress }],
    cleanup: () => tools.actions.request(id, node, null),
  };
}

function pausePlan(input: PlanInput): OperationPlan {
  const { tools, command, before } = input;
  const node = command.object.name;
  const moves = before.groups.map(({ name }) => ({ group: name, to: peerOf(tools.policy, node) ?? "" }));
  const stranded = strandedGroups(tools.policy, before, command).map(({ name }) => name);
  // A replica that isn't ready yet can still take over.
  const expected = before.groups.filter(
    ({ name, resources }) => !stranded.includes(name) || resources.some(({ runs }) => runs === "replicated"),
  );
  if (command.mode === "drain")
    return {
      steps: [
        ...takeoverChecks(input, moves),
        {
          text: `Moving groups off ${node}`,
          stops: leaving(before, moves),
          begin: () => tools.actions.drain(node),
          progress: (view) => drainProgress(view, node, expected),
        },
      ],
    };
  const bannedGroupNames = before.groups.filter((group) => group.owner !== node).map((group) => group.name);
  return {
    steps: [
      {
        text: `Pausing ${node}; it keeps its groups but accepts no new ones`,
        begin: () => tools.actions.pause(node, bannedGroupNames),
        done: `${node} is paused: it keeps its groups but accepts no new ones`,
      },
    ],
  };
}

/**
 * With `immediate`, groups that prefer this node move back now. `policy` and `none` leave that to each
 * group's failback settings.
 */
function resumePlan(input: PlanInput): OperationPlan {
  const { tools, command, before } = input;
  const node = command.object.name;
  const resume: OperationStep = {
    text: `Resuming ${node}`,
    begin: () => tools.actions.resume(node),
    progress: (view) => resumeProgress(view, node),
  };
  if (command.mode !== "immediate") return { steps: [resume] };
  const returning = tools.policy.groups.filter((group) => {
    const owner = before.groups.find((item) => item.name === group.name)?.owner;
    return group.preferredOwners[0] === node && owner !== undefined && owner !== null && owner !== node;
  });
  const moves = returning.map(
    ({ name }): PairCommand => ({ ...command, verb: "move", object: { kind: "group", name }, to: node }),
  );
  const back = movePlan(input, moves);
  const isReady = (view: ClusterView) =>
    combinedProgress([
      resumeProgress(view, node),
      ...returning
        .filter((group) => group.resources.some(isCloned))
        .map(({ name }) => takeoverProgress(view, name, node)),
    ]);
  return { ...back, steps: [{ ...resume, progress: isReady }, ...back.steps] };
}

/** Groups that the lost node may have been running are started on this node. */
function confirmOffPlan(input: PlanInput): OperationPlan {
  const { tools, command, before } = input;
  const node = command.object.name;
  const confirmStep: OperationStep = {
    text: `Confirming that ${node} is off`,
    begin: () => tools.actions.confirmOff(node),
    progress: (view) => offProgress(view, node),
  };
  // An evicted node is not listed, and Pacemaker does not wait for it.
  const confirming = before.nodes.some(({ name }) => name === node) ? [confirmStep] : [];
  const isForcing = forcesQuorum(before, command);
  // Confirm before forcing quorum. With quorum, Pacemaker would first try to fence the node, and a dead fence
  // device takes a minute to fail.
  const steps = isForcing ? [electionStep, ...confirming, forceStep(tools)] : confirming;
  const note = isForcing ? `. ${forcedQuorumText(tools.node, node)}` : "";
  const online = startingGroups(input).map((name): OperationStep => {
    const onlineCommand: PairCommand = { ...command, verb: "online", object: { kind: "group", name } };
    return {
      text: `Waiting for ${serviceId(tools.policy.cluster, name)}`,
      begin: () => Promise.resolve(),
      progress(view) {
        const progress = renderProgress(onlineProgress(view, onlineCommand));
        const { state, message } = progress;
        return { ...progress, message: `${message}${state === "waiting" ? "" : note.replace(/\.$/, "")}` };
      },
    };
  });
  return { steps: [...steps, ...online] };
}

/** The groups that were blocked by the lost node and can run on this one. */
function startingGroups({ tools: { node, policy }, before }: PlanInput): string[] {
  if (before.nodes.some(({ name, pause }) => name === node && pause === "drain")) return [];
  const mayRunHere = (name: string) =>
    possibleOwnersOf(groupPolicyOf(policy, name) ?? { resources: [] }, [node]).length > 0;
  return before.groups
    .filter(
      ({ name, state, isOrderedOffline }) => state === "unknown" && !isOrderedOffline && mayRunHere(name),
    )
    .map(({ name }) => name);
}

/** Only the coordinator can record that a node is off, so wait for its election. */
const electionStep: OperationStep = {
  text: "Waiting for Pacemaker to be ready",
  begin: () => Promise.resolve(),
  progress: ({ dc }) =>
    dc === null
      ? { state: "waiting", message: "Pacemaker is still starting" }
      : { state: "done", message: "Pacemaker is ready" },
};

function forceStep({ node, actions: moves }: OperationTools): OperationStep {
  return {
    text: `Forcing quorum on ${node}`,
    begin: () => moves.forceQuorum(),
    progress: ({ hasQuorum }) =>
      hasQuorum
        ? { state: "done", message: `Quorum is forced on ${node}` }
        : { state: "waiting", message: `${node} has no quorum yet` },
  };
}

function maintenancePlan({ tools, command }: PlanInput): OperationPlan {
  if (command.mode === "off")
    return {
      steps: [
        { text: "Resuming resource monitoring", begin: () => tools.actions.setMaintenance(false) },
        waitForRestartsStep(tools, "Resources are being monitored again"),
      ],
    };
  return {
    steps: [
      {
        text: "Suspending resource monitoring; nothing is restarted or moved until maintenance ends",
        begin: () => tools.actions.setMaintenance(true),
        done: "Resources keep running but are not monitored until maintenance ends",
      },
    ],
  };
}
