/** Plans the handover of a cluster's virtual IPs from keepalived, or back to it. */
import {
  createRefusal,
  type Message,
  messageKey,
  type Refusal,
  type RefusalText,
  render,
  serviceId,
} from "../fleet/index.ts";
import { probeResult } from "../probes/probed.ts";
import { type KeepalivedMachine, type KeepalivedUse, keepalivedUse } from "./keepalived.ts";
import { addressesOf } from "./rule-traffic.ts";
import { refusal, step, warning } from "./switch-texts.ts";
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
type Part = Pick<SwitchPlan, "isServedMeanwhile" | "isInPlace" | "returns"> & {
  steps: Message[];
  warnings: Message[];
  refusals: Message<RefusalText>[];
  first: Member | undefined;
};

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
  const { first, steps, warnings, refusals, ...course } =
    request.to === "cluster" ? toCluster(facts, members, request) : toKeepalived(facts, members);
  const blocked = members.flatMap((member) => obstacleOf(cluster, member));
  return {
    cluster,
    to: request.to,
    steps: steps.map(render),
    warnings: warnings.map(render),
    refusals: (blocked.length > 0 ? blocked : refusals).map((one) => switchRefusal(cluster, render(one))),
    ...course,
    nodes: [...new Set([first ?? [], members].flat().map(({ node }) => node))],
  };
}

export function switchRefusal(cluster: string, words: RefusalText): Refusal {
  return createRefusal("B-switch", [["wlbs-cluster", cluster]], words);
}

function obstacleOf(cluster: string, { node, obstacle, hostState }: Member): Message<RefusalText>[] {
  if (obstacle !== null) return [refusal("cannot-take-part", node, obstacle)];
  return hostState === "suspended" ? [refusal("suspended", cluster, node)] : [];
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
    ...(master && others.length > 0 ? [step("stop-backups", master.node, others)] : []),
    step("start-first", first.node, isRunning(first)),
    ...(isServedMeanwhile ? [step("move-clients", others)] : []),
    ...(rest.length > 0 ? [step("start-hosts", rest)] : []),
    step("verify"),
    ...(live.length > 0 ? [step("disable-keepalived", live)] : []),
    ...returns.map(({ rule, node }) => step("return-clients", serviceId(cluster, rule), node)),
  ];
  const extras = live.flatMap((member) => otherDuties(policy, member));
  const started = hosts.filter(isStarted);
  const withoutUnit = live.filter(({ keepalived }) => keepalived?.units.length === 0);
  const refusals = [
    ...(started.length > 0
      ? [refusal("already-started", cluster, started, live)]
      : strangers.map(({ vip, mac }) => refusal("no-agent", cluster, vip, mac))),
    ...withoutUnit.map(({ node }) => refusal("not-a-unit", cluster, node)),
    ...(force ? [] : extras),
  ];
  const gap = isServedMeanwhile ? "wait-for-backup" : "wait-for-host";
  const warnings = [
    ...(first?.use?.held.length ? [warning(gap, first.use.held, first.node)] : []),
    ...displaced.map((clients) => warning("clients-move", cluster, clients, first?.node)),
    ...hostWarnings(policy, hosts),
    ...(force ? extras.map((extra) => warning("forced", extra)) : []),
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
function hostWarnings(policy: WlbsPolicy, hosts: readonly Member[]): Message[] {
  const warningsOf = ({ rules = [], scriptWarnings = [] }: Member): Message[] => [
    ...rules
      .filter(({ health }) => health === "failing")
      .map(({ name, healthText }) => {
        const rule = policy.rules.find((each) => each.name === name);
        return warning(
          "probe-fails",
          serviceId(policy.cluster, name),
          probeResult(healthText ?? "no answer", rule),
        );
      }),
    ...scriptWarnings.map((text) => warning("script", text)),
  ];
  const distinct = new Map(hosts.flatMap(warningsOf).map((one) => [messageKey(one), one]));
  return [...distinct].map(([key, shared]) => {
    const affected = hosts.filter((host) => warningsOf(host).map(messageKey).includes(key));
    return warning("on-hosts", affected, shared);
  });
}

function otherDuties({ cluster, vips }: WlbsPolicy, { node, keepalived }: Member): Message<RefusalText>[] {
  if (!keepalived) return [];
  if (keepalived.problem !== undefined) return [refusal("unknown-addresses", node, keepalived.problem)];
  const all = new Set([...keepalived.vips, ...keepalived.otherAddresses]);
  const extra = [...all].filter((address) => !vips.some((vip) => vip.address === address));
  return extra.length > 0 ? [refusal("other-addresses", cluster, node, extra)] : [];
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
  const refused = { first, steps: [], warnings: [], isServedMeanwhile: false };
  if (running.length > 0) return { ...refused, refusals: [refusal("already-running", cluster, running)] };
  if (!first) return { ...refused, refusals: [refusal("none-replaced", cluster)] };
  const hosts = members.filter((member) => member !== first && isStarted(member));
  const backups = replaced.filter((member) => member !== first);
  const isServedMeanwhile = hosts.length > 0;
  const steps = [
    step("start-master", first.node, isStarted(first)),
    ...(isServedMeanwhile ? [step("stop-hosts", hosts)] : []),
    ...(backups.length > 0 ? [step("start-backups", backups)] : []),
    step("enable-keepalived", replaced),
  ];
  const lost = vips
    .map(({ address }) => address)
    .filter((vip) => !replaced.some(({ use }) => use?.vips.includes(vip)));
  const isCostly = policy.rules.some(isCostlyToMove);
  const warnings = [
    warning("connections-close"),
    ...(isServedMeanwhile && isCostly ? [warning("other-host-serves", first.node, hosts)] : []),
    ...(!isServedMeanwhile && isStarted(first) ? [warning("wait-for-master")] : []),
    ...(lost.length > 0 ? [warning("addresses-lost", lost)] : []),
  ];
  return { first, steps, warnings, refusals: [], isServedMeanwhile };
}
