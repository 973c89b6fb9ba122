/** Checks that each node of a pair can be fenced, and that no group waits longer for that than it must. */

import { fixWith } from "../../fixes/fix.ts";
import { defineMessages, formatList, type Message, termPort } from "../../fleet/index.ts";
import { gapKeys } from "../../stored/problem-keys.ts";
import { attemptParameter, limitedAttempts } from "../fencing/attempts.ts";
import { fenceDevicesOf, fenceOrder, fencingSummary, watchdogId } from "../fencing/devices.ts";
import { groupObstacles, groupsBehindFencing } from "../fencing/group-obstacles.ts";
import { needsFencing, usesWitnessTerm, waitsForFencing } from "../fencing/needs.ts";
import { termObstacles } from "../fencing/term-obstacles.ts";
import { watchdogOf } from "../fencing/watchdog.ts";
import type { ClusterView } from "../live/view.ts";
import { needsUnfencing, powerFencingFix, unfencingText } from "../pacemaker/fence-agents.ts";
import { limitSeconds } from "../time-limits.ts";
import type { MscsPolicy } from "../types.ts";
import { type Inspection, nodesOf, splitBrainResult } from "../validation/facts.ts";
import type { FencingFact, NodeFacts } from "../validation/node-facts.ts";
import { failed, notApplicable, type Outcome, passed, skipped } from "../validation/outcomes.ts";
import { perNode, rowsOf } from "../validation/rows.ts";
import type { Scenario } from "../what-if/reasons.ts";
import {
  fault,
  gapFix,
  gapText,
  type LivePair,
  type PairCheck,
  type PairFinding,
  renderFinding,
  type Suggestion,
  unknown,
  warning,
  withView,
} from "./check.ts";

type DeviceView = ClusterView["fencing"][number];

const row = rowsOf("configuration");

export const fencingChecks: readonly PairCheck[] = [
  {
    find: ({ policy }) => weighed(policy, unusableFencing(policy)),
    watch: withView((view, { policy }) => weighed(policy, brokenFencing(policy, view))),
    test: ({ policy }) => [row("fencing", "The pair has fencing for both nodes", hasDevices(policy))],
    whatIf: fencingWarnings,
  },
  {
    test: perNode((facts, all) => row("fencing-answers", "The fence devices respond", responds(facts, all))),
    watch: failedFenceTests,
  },
  // Informational only. The test of the prerequisites reports what watchdog fencing lacks.
  { test: perNode((facts) => row("watchdog", "Watchdog", say("watchdog", facts))), whatIf: watchdogWarnings },
  { suggest: waitingDatabases },
  { suggest: slowFallback },
];

const revertFix = "Revert this change";

const responseText = ({ target, said }: FencingFact): string => `${target}: ${said}`;

const miswiredText = ({ target }: FencingFact): string =>
  `The fence device for ${target} reports it as off, but it is running: the device controls a different machine.`;

const say = defineMessages({
  "no-fencing": () => ({
    message: "There is no fencing: if the nodes lose contact with each other, both may run the same group",
    fix: "Set up fencing for the pair",
  }),
  "no-fencing-for": (groups: string[], canSkip: boolean) => ({
    message: `There is no fencing for ${formatList(groups)}, which may run on both nodes if they lose contact. The other groups need no fencing`,
    fix: `Set up fencing for the pair${canSkip ? `, or set waitForFencing: false for ${formatList(groups)} if no data there must survive` : ""}`,
  }),
  "only-for": (gap: PairFinding, groups: string[]) => {
    const { message, fix, repair } = renderFinding(gap);
    return { message: `${message}. This affects only ${formatList(groups)}`, fix, repair };
  },
  "needs-unfencing": (agent: string) => ({
    message: `Fencing cannot isolate a node: ${unfencingText(agent)}`,
    fix: powerFencingFix,
  }),
  disabled: () => ({ message: "Fencing is disabled in Pacemaker (stonith-enabled)", fix: revertFix }),
  "device-missing": () => ({
    message: "A node cannot be fenced: Pacemaker has no fence device for it",
    fix: revertFix,
  }),
  "watchdog-inactive": (engine: MscsPolicy["engine"]) =>
    engine === "made"
      ? 'Watchdog fencing is not active: it begins when sbd runs on both nodes. If both are up and this persists, see "journalctl -u sbd" on them'
      : "Watchdog fencing is not active: stonith-watchdog-timeout is not set in Pacemaker",
  "device-unverified": (device: string, why: string | null) =>
    `Fence device ${device} is not verified: ${why ?? "it has not been checked yet"}`,
  "device-broken": (device: string, why: string | null) => ({
    message: `Fence device ${device} is not working: ${why ?? "its check failed"}`,
    fix: "Repair it; if the problem is still shown a minute later, clear the pair's failures",
  }),
  "has-substitute": (gap: PairFinding, substitute: string) =>
    `${gapText(gap)}. Until then, its node is fenced by ${substitute}`,
  "test-failed": (node: string, failure: string) => ({
    message: `The last fence test of ${node} failed. ${failure}`.replace(/\.$/, ""),
    ...gapFix(fixWith`Repair its fencing, then ${{ kind: "drill", target: node }}.`),
  }),

  "not-managed": () => notApplicable("Bulkhead does not manage the fencing of an adopted pair."),
  "not-needed": () => notApplicable("No group waits for fencing."),
  devices: (policy: MscsPolicy) =>
    passed(`${policy.fencing && fencingSummary(policy.fencing)} for ${nodesOf(policy).join(" and ")}`),
  "no-device": (missing: { node: string; agent: string }[], hasOthers: boolean) =>
    failed(
      missing.map(({ node, agent }) => `${node} has no fence device${hasOthers ? ` of type ${agent}` : ""}.`),
      "Set fencing parameters for both nodes.",
      missing.map(({ node, agent }) => `${node} ${agent}`),
    ),
  "nothing-to-query": () => notApplicable("The pair has no fencing."),
  "only-watchdogs": () => notApplicable("The pair is fenced only by its watchdogs."),
  "none-queried": (node: string, said?: string) => skipped(said || `${node} could not query them.`),
  "some-not-queried": skipped,
  "devices-respond": (tried: FencingFact[]) => passed(tried.map(responseText).join("\n")),
  "devices-faulty": (broken: FencingFact[], miswired: FencingFact[]) =>
    failed(
      [...broken.map(responseText), ...miswired.map(miswiredText)],
      "Correct the address, plug and credentials of the device in the fleet file, and check that this node can reach it.",
      [...broken.map(({ target }) => target), ...miswired.map(({ target }) => `${target} off`)],
    ),
  watchdog: ({ watchdog }: NodeFacts) =>
    watchdog === null ? notApplicable("There is no watchdog device.") : passed(watchdog),

  "assumed-dead": (node: string) =>
    `The pair has no fencing: ${node} is only assumed to be dead. If it is still running, the same groups may run on both nodes.`,
  "fencing-fails": (node: string, agent: string | null) => {
    const cause =
      agent === null
        ? "Watchdog fencing is not active"
        : `The fence device for ${node} failed its last check`;
    return `${cause}. The groups on ${node} are not taken over until fencing succeeds.`;
  },
  "watchdog-resets": (node: string) => `${node} loses quorum, so its watchdog resets it.`,
  "waits-for-watchdog": (node: string, waitS: number) =>
    `The takeover waits ${waitS} s, until the watchdog of ${node} must have reset it.`,

  "slow-fallback": ({ cluster, fencing, tokenMs }: MscsPolicy) => ({
    message:
      "If a node is lost together with its first fence device, the failover waits a minute or more for that device.",
    evidence: [`${fencing?.agent} has no ${attemptParameter}.`],
    fix: `Add ${attemptParameter}: ${limitSeconds("fenceAttempt", tokenMs)}s to mscs.${cluster}.fencing.parameters. Then run a drill, to see that the device is fast enough.`,
  }),
  "waits-for-fencing": (group: string, resource: string, witness: string) => ({
    message: `If a node loses power together with its fence device, ${group} stops committing until that node is fenced another way.`,
    evidence: [`Resource ${resource} waits for fencing.`],
    fix: `Open TCP port ${termPort} on ${witness}, and set waitForFencing: false for ${group}/${resource}. That restarts nothing.`,
  }),
});

/** If no group waits for fencing, the pair needs none, and a broken device only fails to reset a lost node. */
function weighed(policy: MscsPolicy, gaps: PairFinding[]): PairFinding[] {
  const { groups, fencing } = policy;
  if (!needsFencing(groups)) return fencing === null ? [] : gaps.map((gap) => ({ ...gap, severity: "warn" }));
  return gaps.map((gap) => scoped(policy, gap));
}

/** Limits a gap in fencing to the groups that rely on fencing. Without any fencing, Pacemaker lets no group wait for another's. */
function scoped({ groups, fencing, witness }: MscsPolicy, gap: PairFinding): PairFinding {
  const waiting = groups.filter(waitsForFencing);
  const only = fencing === null ? waiting.map(({ name }) => name) : groupsBehindFencing(groups);
  if (only.length === groups.length || gap.severity === "warn") return gap;
  if (fencing !== null) return { ...gap, only, text: say("only-for", gap, only) };
  const canSkip = witness !== null && waiting.every((group) => groupObstacles(group, []).length === 0);
  return { ...gap, only, text: say("no-fencing-for", only, canSkip) };
}

function unusableFencing(policy: MscsPolicy): PairFinding[] {
  if (policy.fencing === null)
    return [{ ...fault(gapKeys.noFencing, say("no-fencing")), result: splitBrainResult(policy) }];
  const { agent } = fenceDevicesOf(policy.fencing).find((device) => needsUnfencing(device.agent)) ?? {};
  if (policy.engine === "adopted" || agent === undefined) return [];
  return [{ ...fault("unfencing", say("needs-unfencing", agent)), result: "fail" }];
}

function brokenFencing(policy: MscsPolicy, view: ClusterView): PairFinding[] {
  const { fencing, engine, nodes } = policy;
  if (fencing === null || unusableFencing(policy).length > 0) return [];
  if (!view.fencingEnabled) return [fault(gapKeys.fencingDisabled, say("disabled"))];
  const devices = fenceDevicesOf(fencing);
  const seen = view.fencing.filter(({ device }) => device !== watchdogId);
  if (seen.length < (engine === "made" ? nodes.length * devices.length : Math.min(devices.length, 1)))
    return [fault("fence-device missing", say("device-missing"))];
  const lacksWatchdog = fencing.watchdog && seen.length === view.fencing.length;
  return [
    ...(lacksWatchdog ? [fault("watchdog inactive", say("watchdog-inactive", engine))] : []),
    ...seen.flatMap((device) => deviceGaps(device, substituteFor(policy, view, device))),
  ];
}

/** A working device that fences the same node. */
function substituteFor({ fencing, nodes }: MscsPolicy, view: ClusterView, { device }: DeviceView) {
  const order = nodes.map(({ node }) => fenceOrder(fencing, node)).find((ids) => ids.includes(device));
  return order?.find((id) => view.fencing.some((other) => other.device === id && other.working === true));
}

function deviceGaps({ device, working, why }: DeviceView, substitute: string | undefined): PairFinding[] {
  if (working === true) return [];
  const gap =
    working === null
      ? unknown(`fence-device ${device}`, say("device-unverified", device, why))
      : fault(gapKeys.fenceDeviceFails(device), say("device-broken", device, why));
  return [substitute ? warning(gap.key, say("has-substitute", gap, substitute)) : gap];
}

function failedFenceTests({ policy, failedTests = [] }: LivePair): PairFinding[] {
  return failedTests.map(({ node, failure }) =>
    scoped(policy, {
      key: `fence-test ${node}`,
      text: say("test-failed", node, failure),
      ...(needsFencing(policy.groups) ? { severity: "error", isFailedTest: true } : { severity: "warn" }),
    }),
  );
}

function hasDevices(policy: MscsPolicy): Outcome {
  const { engine, fencing, groups } = policy;
  if (fencing === null && engine === "adopted") return say("not-managed");
  if (fencing === null && !needsFencing(groups)) return say("not-needed");
  const devices = fenceDevicesOf(fencing);
  const missing = devices.flatMap(({ agent, nodes, parameters }) =>
    nodesOf(policy)
      .filter((node) => !Object.hasOwn(nodes, node) && !("pcmk_host_map" in parameters))
      .map((node) => ({ node, agent })),
  );
  return missing.length > 0 ? say("no-device", missing, devices.length > 1) : say("devices", policy);
}

function responds({ node, fencing }: NodeFacts, { policy, known }: Inspection): Outcome {
  if (policy.fencing === null) return say("nothing-to-query");
  if (policy.fencing.agent === null) return say("only-watchdogs");
  const tried = (fencing ?? []).filter(({ works }) => works !== null);
  const untried = fencing?.find(({ works }) => works === null);
  if (tried.length === 0) return say("none-queried", node, untried?.said);
  const broken = tried.filter(({ works }) => works === false);
  // Fencing would report success without touching the node.
  const miswired = tried
    .filter((fact) => fact.works && fact.isOff)
    .filter(({ target }) => known.some((facts) => facts.node === target));
  if (broken.length + miswired.length > 0) return say("devices-faulty", broken, miswired);
  return untried ? say("some-not-queried", untried.said) : say("devices-respond", tried);
}

function fencingWarnings({ policy: { fencing, groups }, state, membership }: Scenario): Message[] {
  if (!membership.hasQuorum || !needsFencing(groups)) return [];
  if (fencing === null) return membership.lost.map((node) => say("assumed-dead", node));
  return membership.lost
    .filter((node) => state.brokenFencing.includes(node))
    .map((node) => say("fencing-fails", node, fencing.agent));
}

export function watchdogWarnings({ policy, state, membership }: Scenario): Message[] {
  const watchdog = watchdogOf(policy);
  if (watchdog === null) return [];
  const { members, cutOff, lost, hasQuorum } = membership;
  const isUp = (node: string) => state.nodes.some((item) => item.name === node && item.state !== "down");
  // A node that has had no quorum since it started only waits.
  const hadQuorum = state.hasWitness || policy.nodes.every(({ node }) => isUp(node));
  const resetting = [...(hasQuorum ? [] : members), ...cutOff].filter((node) => hadQuorum && isUp(node));
  const waitedFor = hasQuorum && policy.fencing?.agent === null && needsFencing(policy.groups) ? lost : [];
  return [
    ...resetting.map((node) => say("watchdog-resets", node)),
    ...waitedFor
      .filter((node) => !state.brokenFencing.includes(node))
      .map((node) => say("waits-for-watchdog", node, watchdog.waitS)),
  ];
}

function slowFallback(policy: MscsPolicy): Suggestion[] {
  const { engine, fencing, groups, nodes } = policy;
  const isUnlimited = nodes.some(({ node }) => limitedAttempts(fencing, node)[0] === false);
  if (engine === "adopted" || !isUnlimited || !needsFencing(groups)) return [];
  return [{ code: "slow-fence-fallback", service: null, text: say("slow-fallback", policy) }];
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
        text: say("waits-for-fencing", group.name, name, witness.node),
      })),
  );
}
