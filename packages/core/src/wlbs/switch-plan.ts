/** Plans the handover of a cluster's virtual IPs from keepalived, or back to it. */
import { cureWith } from "../fixes/fix.ts";
import { createRefusal, formatList, type Refusal, type RefusalText, serviceId } from "../fleet/index.ts";
import { probeResult } from "../probes/probed.ts";
import { type KeepalivedMachine, type KeepalivedUse, keepalivedUse } from "./keepalived.ts";
import { addressesOf } from "./rule-traffic.ts";
import type { HostState, PortRule, RuleView, WlbsPolicy } from "./types.ts";

export type SwitchTarget = "cluster" | "keepalived";

/** A host of the cluster, or another node with a keepalived for its virtual IPs. */
export interface SwitchMachine extends KeepalivedMachine {
  node: string;
  /** Why the machine cannot take part, as a sentence; null if it can. */
  obstacle: string | null;
  /** Null if it is not a host of the cluster. */
  hostState: HostState | null;
  /** The host's port rules. Its probes also run while it is stopped. */
  rules?: readonly Pick<RuleView, "name" | "health" | "healthText" | "ownedCount">[];
  scriptWarnings?: readonly string[];
}

export interface SwitchRequest {
  to: SwitchTarget;
  /** Stop keepalived even where it also has addresses that the cluster does not take over. */
  force: boolean;
}

export interface SwitchPlan {
  cluster: string;
  to: SwitchTarget;
  /** The steps, in order. */
  steps: string[];
  /** Possible effects on clients. */
  warnings: string[];
  /** Empty if the switch can start. */
  refusals: Refusal[];
  /** The machines that take part. The first one changes sides before the others. */
  nodes: string[];
  /** Whether the old side keeps serving while the first machine changes sides. */
  isServedMeanwhile: boolean;
  /** Set if the first machine is the master, and keeps its clients. */
  isInPlace?: true;
  /** The rules without failback whose clients return to their master at the end. */
  returns?: { rule: string; node: string }[];
}

export interface SwitchFacts {
  policy: WlbsPolicy;
  machines: readonly SwitchMachine[];
  /** The virtual IPs for which a machine without an agent answers. */
  strangers: readonly { vip: string; mac: string }[];
}

type Member = SwitchMachine & { use: KeepalivedUse | null };
type Part = Pick<SwitchPlan, "steps" | "warnings" | "isServedMeanwhile" | "isInPlace" | "returns"> & {
  refusals: RefusalText[];
  first: Member | undefined;
};

const names = (members: readonly Member[]): string => formatList(members.map(({ node }) => node));
const isHost = ({ hostState }: Member): boolean => hostState !== null;
const isStarted = ({ hostState }: Member): boolean => hostState !== null && hostState !== "stopped";
const isRunning = ({ use }: Member): boolean => use?.role === "master" || use?.role === "backup";
const staysPut = ({ mode, failback }: PortRule): boolean => mode === "single" && failback === false;
/** Whether a short move does harm: the admin has turned failback off, or a backup would run the master's hooks. */
const isCostlyToMove = (rule: PortRule): boolean =>
  staysPut(rule) || (rule.mode === "single" && rule.hooks !== undefined);

export function planSwitch(facts: SwitchFacts, request: SwitchRequest): SwitchPlan {
  const { cluster, vips } = facts.policy;
  const addresses = vips.map(({ address }) => address);
  const members = facts.machines.map((machine) => ({ ...machine, use: keepalivedUse(machine, addresses) }));
  const { first, ...part } =
    request.to === "cluster" ? toCluster(facts, members, request) : toKeepalived(facts, members);
  const blocked = members.flatMap((member) => obstacleOf(cluster, member));
  return {
    cluster,
    to: request.to,
    ...part,
    refusals: (blocked.length > 0 ? blocked : part.refusals).map((words) => switchRefusal(cluster, words)),
    nodes: [...new Set([first ?? [], members].flat().map(({ node }) => node))],
  };
}

export function switchRefusal(cluster: string, words: RefusalText): Refusal {
  return createRefusal("B-switch", [["wlbs-cluster", cluster]], words);
}

function obstacleOf(cluster: string, { node, obstacle, hostState }: Member): RefusalText[] {
  const reason =
    "Every host and every keepalived must take part, or two machines could answer for a virtual IP.";
  if (obstacle !== null)
    return [{ message: `${node} cannot take part in the switch`, reason, cure: obstacle }];
  const cure = cureWith`${{ kind: "host", verb: "resume", cluster, host: node }}.`;
  return hostState === "suspended" ? [{ message: `${node} is suspended`, reason, ...cure }] : [];
}

function toCluster(
  { policy, strangers }: SwitchFacts,
  members: readonly Member[],
  { force }: SwitchRequest,
): Part {
  const { cluster } = policy;
  const hosts = members.filter(isHost);
  const live = members.filter(({ use }) => use !== null && use.role !== "replaced");
  const lacksRules = ({ node }: Member): number => {
    const id = policy.hosts.find((host) => host.node === node)?.hostId;
    return policy.rules.filter(
      ({ mode, weights }) =>
        mode === "multiple" && weights.some((row) => row.hostId === id && row.weight === 0),
    ).length;
  };
  const heldCount = ({ use }: Member): number => use?.held.length ?? 0;
  const costly = policy.rules.filter(isCostlyToMove);
  const master = hosts.find(
    (host) => costly.length > 0 && isOnlyMaster(host, live) && lacksRules(host) === 0 && passesProbes(host),
  );
  const first =
    master ?? hosts.toSorted((a, b) => lacksRules(a) - lacksRules(b) || heldCount(a) - heldCount(b))[0];
  const displaced = costly.flatMap((rule) => {
    const holder = hosts.find(({ use }) => addressesOf(policy, rule).some((vip) => use?.held.includes(vip)));
    return holder && holder !== first ? { rule, node: holder.node } : [];
  });
  const returns = displaced.flatMap(({ rule, node }) => (staysPut(rule) ? { rule: rule.name, node } : []));
  const rest = hosts.filter((host) => host !== first);
  const others = live.filter((member) => member !== first && isRunning(member));
  const isServedMeanwhile = others.length > 0 && !master;
  const steps = first && [
    ...(master && others.length > 0
      ? [`Keep the clients on ${master.node} by first stopping keepalived on ${names(others)}.`]
      : []),
    `Start ${first.node}${isRunning(first) ? " in place of its keepalived" : ""}, and check that it serves every port rule.`,
    ...(isServedMeanwhile
      ? [`If it does, move the clients to it, and stop keepalived on ${names(others)}, backups first.`]
      : []),
    ...(rest.length > 0 ? [`Start ${names(rest)}.`] : []),
    "Check that the cluster serves, and that no other machine answers for its virtual IPs.",
    ...(live.length > 0
      ? [`Disable keepalived on ${names(live)}, so that it stays stopped after a reboot.`]
      : []),
    ...returns.map(({ rule, node }) => `Move the clients of ${serviceId(cluster, rule)} back to ${node}.`),
  ];
  const extras = live.flatMap((member) => otherDuties(policy, member));
  const gap =
    first &&
    heldCount(first) > 0 &&
    `Clients of ${formatList(first.use?.held ?? [])} wait about a second ${
      isServedMeanwhile
        ? `while keepalived moves away from ${first.node}`
        : `while ${first.node} starts, or longer with a slow heartbeat`
    }.`;
  const started = hosts.filter(isStarted);
  const refusals: RefusalText[] = [
    ...(started.length > 0
      ? [alreadyStarted(cluster, started, live)]
      : strangers.map((one) => noAgent(cluster, one))),
    ...live.flatMap((member) => (member.keepalived?.units.length === 0 ? [notAUnit(cluster, member)] : [])),
    ...(force ? [] : extras),
  ];
  const warnings = [
    ...(gap ? [gap] : []),
    ...displaced.map(
      ({ rule, node }) =>
        `Clients of ${serviceId(cluster, rule.name)} move from ${node} to ${first?.node} during the switch${rule.hooks ? ", and its hooks run there" : ""}. If that does harm, first make one healthy host the master of all addresses.`,
    ),
    ...hostWarnings(policy, hosts),
    ...(force ? extras.map(({ message, reason }) => `${message}. ${reason}`) : []),
  ];
  return {
    first,
    steps: steps ?? [],
    warnings,
    refusals,
    isServedMeanwhile,
    ...(master && { isInPlace: true }),
    ...(returns.length > 0 && { returns }),
  };
}

function isOnlyMaster(host: Member, live: readonly Member[]): boolean {
  const masters = live.filter(({ use }) => use?.role === "master");
  return masters.length === 1 && masters[0] === host;
}

/** A switch in place has no trial on a backup, so a failing probe would cause an outage. */
function passesProbes({ rules = [] }: Member): boolean {
  return rules.every(({ health }) => health !== "failing");
}

/** Failing probes, and scripts that depend on keepalived. Hosts with the same warning share it. */
function hostWarnings(policy: WlbsPolicy, hosts: readonly Member[]): string[] {
  const textsOf = ({ rules = [], scriptWarnings = [] }: Member): string[] => [
    ...rules
      .filter(({ health }) => health === "failing")
      .map(({ name, healthText }) => {
        const rule = policy.rules.find((each) => each.name === name);
        return `${serviceId(policy.cluster, name)}: The probe fails (${probeResult(healthText ?? "no answer", rule)}). If the service works there, correct the probe first.`;
      }),
    ...scriptWarnings,
  ];
  return [...new Set(hosts.flatMap(textsOf))].map(
    (text) => `On ${names(hosts.filter((host) => textsOf(host).includes(text)))}, ${text}`,
  );
}

function otherDuties({ cluster, vips }: WlbsPolicy, { node, keepalived }: Member): RefusalText[] {
  if (!keepalived) return [];
  const reason = `The switch stops all of keepalived on ${node}.`;
  if (keepalived.problem !== undefined) {
    const message = `keepalived on ${node} may have other addresses: ${keepalived.problem}`;
    return [{ message, reason, cure: "If it has none, switch with --force." }];
  }
  const all = new Set([...keepalived.vips, ...keepalived.otherAddresses]);
  const extra = formatList([...all].filter((address) => !vips.some((vip) => vip.address === address)));
  if (extra === "") return [];
  const cure = `Add ${extra} to ${cluster}, or move that part of the configuration to another keepalived. If no client needs it, switch with --force.`;
  return [{ message: `Clients would lose ${extra}, which keepalived on ${node} also serves`, reason, cure }];
}

function alreadyStarted(cluster: string, started: readonly Member[], live: readonly Member[]): RefusalText {
  const are = started.length === 1 ? "is" : "are";
  return {
    message: `${names(started)} of ${cluster} ${are} already started`,
    reason: "A switch starts from a stopped cluster.",
    ...(live.length > 0
      ? {
          cure: `If the cluster serves its clients, run systemctl disable --now keepalived on ${names(live)}. Otherwise stop the cluster and switch again.`,
        }
      : cureWith`There is nothing to switch. To start the remaining hosts, ${{ kind: "host", verb: "start", cluster, host: null }}.`),
  };
}

const byHand = (cluster: string): string =>
  `If you cannot, stop it yourself, backups first, and run bulkhead wlbs switch ${cluster} --yes right afterward. Clients then wait a few seconds.`;

function noAgent(cluster: string, { vip, mac }: SwitchFacts["strangers"][number]): RefusalText {
  return {
    message: `${vip} is in use by ${mac}, which is not a keepalived on an enrolled machine`,
    reason: "Bulkhead cannot stop it, so two machines would answer for the address.",
    cure: `Enroll every machine that runs keepalived for it; they need no role in the fleet file. ${byHand(cluster)}`,
  };
}

function notAUnit(cluster: string, { node }: Member): RefusalText {
  return {
    message: `keepalived on ${node} does not run as a systemd unit`,
    reason: "Bulkhead could not start it again if the switch fails.",
    cure: `Run it as keepalived.service. ${byHand(cluster)}`,
  };
}

function toKeepalived({ policy }: SwitchFacts, members: readonly Member[]): Part {
  const { cluster, vips } = policy;
  const replaced = members.filter(({ use }) => use?.role === "replaced");
  // With nopreempt, the keepalived that starts first keeps the clients.
  const staying = new Set(policy.rules.filter(staysPut).map(({ name }) => name));
  const keepsClients = ({ rules = [] }: Member): boolean =>
    rules.some(({ name, ownedCount }) => staying.has(name) && ownedCount > 0);
  const rank = (member: Member): number =>
    4 * (member.use?.vips.length ?? 0) +
    2 * Number(keepsClients(member)) +
    Number(member.keepalived?.wasMaster === true);
  const [first] = replaced.toSorted((a, b) => rank(b) - rank(a));
  const running = members.filter(isRunning);
  if (!first || running.length > 0)
    return {
      first,
      steps: [],
      warnings: [],
      refusals: [noWayBack(cluster, running)],
      isServedMeanwhile: false,
    };
  const hosts = members.filter((member) => member !== first && isStarted(member));
  const backups = replaced.filter((member) => member !== first);
  const steps = [
    `${isStarted(first) ? `Drain ${first.node} for up to 3 s, start` : "Start"} keepalived on ${first.node}, and wait until it has the virtual IPs.`,
    ...(hosts.length > 0 ? [`Stop ${names(hosts)}.`] : []),
    ...(backups.length > 0 ? [`Start keepalived on ${names(backups)}.`] : []),
    `Let keepalived start at boot again on ${names(replaced)}, if it did before.`,
  ];
  const lost = vips
    .map(({ address }) => address)
    .filter((vip) => !replaced.some(({ use }) => use?.vips.includes(vip)));
  const warnings = [
    "Open connections to the cluster are closed.",
    ...(hosts.length > 0 && policy.rules.some(isCostlyToMove)
      ? [
          `Another host serves, and runs any hooks, until keepalived on ${first.node} is master. If that does harm, first stop ${names(hosts)}.`,
        ]
      : []),
    ...(isStarted(first) && hosts.length === 0
      ? [
          "Clients wait until keepalived becomes master, which takes about three of its advertisement intervals.",
        ]
      : []),
    ...(lost.length > 0 ? [`Clients lose ${formatList(lost)}, which no keepalived is configured for.`] : []),
  ];
  return { first, steps, warnings, refusals: [], isServedMeanwhile: hosts.length > 0 };
}

function noWayBack(cluster: string, running: readonly Member[]): RefusalText {
  const stop = `bulkhead wlbs stop ${cluster} --yes`;
  return running.length > 0
    ? {
        message: `keepalived is already running on ${names(running)}`,
        reason: "There is nothing to switch back.",
        cure: `If hosts of ${cluster} are still started, and keepalived serves the clients, run ${stop}.`,
      }
    : {
        message: `No keepalived was stopped by a switch to ${cluster}`,
        reason: "Bulkhead starts only a keepalived that it has stopped.",
        cure: `If you stopped it yourself and want it back, run ${stop}, and start keepalived right afterward.`,
      };
}
