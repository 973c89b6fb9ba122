/** Checks that each node of a pair can be fenced, and that no group waits longer for that than it must. */
import { fixWith } from "../../fixes/fix.ts";
import { termPort } from "../../fleet/index.ts";
import { isReportedOff } from "../../released/fence-devices.ts";
import { gapKeys } from "../../released/gap-keys.ts";
import { attemptParameter, limitedAttempts, shortAttemptS } from "../fencing/attempts.ts";
import { fenceDevicesOf, fenceOrder, fencingSummary, watchdogId } from "../fencing/devices.ts";
import { needsFencing, usesWitnessTerm } from "../fencing/needs.ts";
import { termObstacles } from "../fencing/term-obstacles.ts";
import { watchdogOf } from "../fencing/watchdog.ts";
import type { ClusterView } from "../live/view.ts";
import { needsUnfencing, powerFencingFix, unfencingText } from "../pacemaker/fence-agents.ts";
import type { MscsPolicy } from "../types.ts";
import {
  type Found,
  type Inspection,
  notApplicable,
  passed,
  passOrFail,
  perNode,
  skipped,
  splitBrainResult,
  subjectsOf,
} from "../validation/facts.ts";
import type { NodeFacts } from "../validation/node-facts.ts";
import type { ValidationTest } from "../validation/report.ts";
import type { Scenario } from "../what-if/reasons.ts";
import {
  fault,
  type Gap,
  gapFix,
  gapText,
  type LivePair,
  type PairCheck,
  type Suggestion,
  unknown,
  warning,
  withView,
} from "./check.ts";

type DeviceView = ClusterView["fencing"][number];

const subject = subjectsOf("configuration");

export const fencingChecks: readonly PairCheck[] = [
  {
    find: ({ policy }) => weighed(policy, unusableFencing(policy)),
    watch: withView((view, { policy }) => weighed(policy, brokenFencing(policy, view))),
    test: ({ policy }) => [hasDevices(policy)],
    whatIf: fencingWarnings,
  },
  { test: perNode(fencingResponds), watch: failedFenceTests },
  { test: perNode(watchdog), whatIf: watchdogWarnings },
  { suggest: waitingDatabases },
  { suggest: slowFallback },
];

/** If no group waits for fencing, the pair needs none, and a broken device only fails to reset a lost node. */
function weighed({ groups, fencing }: MscsPolicy, gaps: Gap[]): Gap[] {
  if (needsFencing(groups)) return gaps;
  return fencing === null ? [] : gaps.map((gap) => ({ ...gap, level: "warning" }));
}

function unusableFencing(policy: MscsPolicy): Gap[] {
  if (policy.fencing === null) {
    const cause =
      "There is no fencing: if the nodes lose contact with each other, both may run the same group";
    return [
      { ...fault(gapKeys.noFencing, cause, "Set up fencing for the pair"), result: splitBrainResult(policy) },
    ];
  }
  const { agent } = fenceDevicesOf(policy.fencing).find((device) => needsUnfencing(device.agent)) ?? {};
  if (policy.engine === "adopted" || agent === undefined) return [];
  const cause = `Fencing cannot isolate a node: ${unfencingText(agent)}`;
  return [{ ...fault("unfencing", cause, powerFencingFix), result: "fail" }];
}

function brokenFencing(policy: MscsPolicy, view: ClusterView): Gap[] {
  const { fencing, engine, nodes } = policy;
  if (fencing === null || unusableFencing(policy).length > 0) return [];
  const revert = "Revert this change";
  if (!view.fencingEnabled)
    return [fault(gapKeys.fencingDisabled, "Fencing is disabled in Pacemaker (stonith-enabled)", revert)];
  const devices = fenceDevicesOf(fencing);
  const seen = view.fencing.filter(({ device }) => device !== watchdogId);
  if (seen.length < (engine === "made" ? nodes.length * devices.length : Math.min(devices.length, 1)))
    return [
      fault("fence-device missing", "A node cannot be fenced: Pacemaker has no fence device for it", revert),
    ];
  return [
    ...(fencing.watchdog && seen.length === view.fencing.length ? [inactiveWatchdog(policy)] : []),
    ...seen.flatMap((device) => deviceGaps(device, substituteFor(policy, view, device))),
  ];
}

function inactiveWatchdog({ engine }: MscsPolicy): Gap {
  return fault(
    "watchdog inactive",
    engine === "made"
      ? 'Watchdog fencing is not active: it begins when sbd runs on both nodes. If both are up and this persists, see "journalctl -u sbd" on them'
      : "Watchdog fencing is not active: stonith-watchdog-timeout is not set in Pacemaker",
  );
}

/** A working device that fences the same node. */
function substituteFor({ fencing, nodes }: MscsPolicy, view: ClusterView, { device }: DeviceView) {
  const order = nodes.map(({ node }) => fenceOrder(fencing, node)).find((ids) => ids.includes(device));
  return order?.find((id) => view.fencing.some((other) => other.device === id && other.working === true));
}

function deviceGaps({ device, working, why }: DeviceView, substitute: string | undefined): Gap[] {
  if (working === true) return [];
  const gap =
    working === null
      ? unknown(
          `fence-device ${device}`,
          `Fence device ${device} is not verified: ${why ?? "it has not been checked yet"}`,
        )
      : fault(
          gapKeys.fenceDeviceFails(device),
          `Fence device ${device} is not working: ${why ?? "its check failed"}`,
          "Repair it; if the problem is still shown a minute later, clear the pair's failures",
        );
  return [
    substitute ? warning(gap.key, `${gapText(gap)}. Until then, its node is fenced by ${substitute}`) : gap,
  ];
}

function failedFenceTests({ policy, failedTests = [] }: LivePair): Gap[] {
  return failedTests.map(({ node, failure }) => ({
    key: `fence-test ${node}`,
    cause: `The last fence test of ${node} failed. ${failure}`.replace(/\.$/, ""),
    ...gapFix(fixWith`Repair its fencing, then ${{ kind: "drill", target: node }}.`),
    ...(needsFencing(policy.groups) ? { level: "fault", isFailedTest: true } : { level: "warning" }),
  }));
}

function hasDevices({ engine, fencing, groups, nodes }: MscsPolicy): ValidationTest {
  const test = subject("fencing", "The pair has fencing for both nodes");
  if (engine === "adopted" && fencing === null)
    return notApplicable(test, "Bulkhead does not manage the fencing of an adopted pair.");
  if (fencing === null && !needsFencing(groups)) return notApplicable(test, "No group waits for fencing.");
  const devices = fenceDevicesOf(fencing);
  const lost = devices.flatMap(({ agent, nodes: named, parameters }) =>
    nodes
      .filter(({ node }) => !Object.hasOwn(named, node) && !("pcmk_host_map" in parameters))
      .map(
        ({ node }): Found => [
          `${node} ${agent}`,
          `${node} has no fence device${devices.length > 1 ? ` of type ${agent}` : ""}.`,
        ],
      ),
  );
  return passOrFail(test, lost, {
    fine: `${fencing && fencingSummary(fencing)} for ${nodes.map(({ node }) => node).join(" and ")}`,
    cure: "Set fencing parameters for both nodes.",
  });
}

function fencingResponds({ node, fencing }: NodeFacts, { policy, known }: Inspection): ValidationTest {
  const test = subject("fencing-answers", "The fence devices respond", node);
  if (policy.fencing === null) return notApplicable(test, "The pair has no fencing.");
  if (policy.fencing.agent === null) return notApplicable(test, "The pair is fenced only by its watchdogs.");
  const tried = (fencing ?? []).filter(({ works }) => works !== null);
  const untried = fencing?.find(({ works }) => works === null);
  if (tried.length === 0) return skipped(test, untried?.said || `${node} could not query them.`);
  const faults = tried
    .filter(({ works }) => works === false)
    .map(({ target, said }): Found => [target, `${target}: ${said}`]);
  // Fencing would report success without touching the node.
  const wrong = tried
    .filter((fact) => fact.works && isReportedOff(fact))
    .filter(({ target }) => known.some((facts) => facts.node === target))
    .map(
      ({ target }): Found => [
        `${target} off`,
        `The fence device for ${target} reports it as off, but it is running: the device controls a different machine.`,
      ],
    );
  if (untried && faults.length + wrong.length === 0) return skipped(test, untried.said);
  return passOrFail(test, [...faults, ...wrong], {
    fine: tried.map(({ target, said }) => `${target}: ${said}`).join("\n"),
    cure: "Correct the address, plug and credentials of the device in the fleet file, and check that this node can reach it.",
  });
}

/** Informational only. The test of the prerequisites reports what watchdog fencing lacks. */
function watchdog({ node, watchdog: device }: NodeFacts): ValidationTest {
  const test = subject("watchdog", "Watchdog", node);
  return device === null ? notApplicable(test, "There is no watchdog device.") : passed(test, device);
}

function fencingWarnings({ policy, state, membership }: Scenario): string[] {
  if (membership.lost.length === 0 || !membership.hasQuorum || !needsFencing(policy.groups)) return [];
  if (policy.fencing === null) {
    return membership.lost.map(
      (node) =>
        `The pair has no fencing: ${node} is only assumed to be dead. If it is still running, the same groups may run on both nodes.`,
    );
  }
  const cause = (node: string) =>
    policy.fencing?.agent === null
      ? "Watchdog fencing is not active"
      : `The fence device for ${node} failed its last check`;
  return membership.lost
    .filter((node) => state.brokenFencing.includes(node))
    .map((node) => `${cause(node)}. The groups on ${node} are not taken over until fencing succeeds.`);
}

export function watchdogWarnings({ policy, state, membership }: Scenario): string[] {
  const watchdog = watchdogOf(policy);
  if (watchdog === null) return [];
  const { members, cutOff, lost, hasQuorum } = membership;
  const isUp = (node: string) => state.nodes.some((item) => item.name === node && item.state !== "down");
  // A node that has had no quorum since it started only waits.
  const hadQuorum = state.hasWitness || policy.nodes.every(({ node }) => isUp(node));
  const resetting = [...(hasQuorum ? [] : members), ...cutOff].filter((node) => hadQuorum && isUp(node));
  const waitedFor = hasQuorum && policy.fencing?.agent === null && needsFencing(policy.groups) ? lost : [];
  return [
    ...resetting.map((node) => `${node} loses quorum, so its watchdog resets it.`),
    ...waitedFor
      .filter((node) => !state.brokenFencing.includes(node))
      .map(
        (node) => `The takeover waits ${watchdog.waitS} s, until the watchdog of ${node} must have reset it.`,
      ),
  ];
}

function slowFallback({ cluster, engine, fencing, groups, nodes, tokenMs }: MscsPolicy): Suggestion[] {
  const isUnlimited = nodes.some(({ node }) => limitedAttempts(fencing, node)[0] === false);
  if (engine === "adopted" || !isUnlimited || !needsFencing(groups)) return [];
  return [
    {
      code: "slow-fence-fallback",
      service: null,
      message:
        "If a node is lost together with its first fence device, the failover waits a minute or more for that device.",
      evidence: [`${fencing?.agent} has no ${attemptParameter}.`],
      fix: `Add ${attemptParameter}: ${shortAttemptS(tokenMs)}s to mscs.${cluster}.fencing.parameters. Then run a drill, to see that the device is fast enough.`,
    },
  ];
}

function waitingDatabases({ engine, witness, groups }: MscsPolicy): Suggestion[] {
  if (engine === "adopted" || witness === null) return [];
  return groups.flatMap((group) =>
    group.resources
      .filter((item) => item.type === "replicatedPostgresql" && !usesWitnessTerm(item))
      .filter(({ name }) => termObstacles(name, group, groups).length === 0)
      .map(({ name }) => ({
        code: "waits-for-fencing",
        service: group.name,
        message: `If a node loses power together with its fence device, ${group.name} stops committing until that node is fenced another way.`,
        evidence: [`Resource ${name} waits for fencing.`],
        fix: `Open TCP port ${termPort} on ${witness.node}, and set waitForFencing: false for ${group.name}/${name}. That restarts nothing.`,
      })),
  );
}
