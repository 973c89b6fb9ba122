/** The doctor's query to each machine, and the risks in its answer. */

import { defineMessages, formatList, type LowDisk } from "../fleet/index.ts";
import { count } from "../format/format.ts";
import { clockSkewFix, clockSkewText, maxClockSkewMs } from "../mscs/index.ts";
import { rangesOf } from "../wlbs/index.ts";
import { activeRules, daemonsOf, requiredUnits, serverRisks, unitRisks } from "./boot.ts";
import { createRisk } from "./create.ts";
import { diskRisks } from "./disks.ts";
import type {
  AutomaticUpdates,
  MachineQuery,
  MachineReport,
  ReportPart,
  ReportValue,
} from "./machine-report.ts";
import type { Member } from "./member.ts";
import { forwardingAddress, mergingRisks } from "./offloads.ts";
import type { Risk } from "./risk.ts";
import { labeledDirectories, selinuxRisks } from "./selinux.ts";
import { pauseRisks } from "./timers.ts";
import { unnamedUnitRisks } from "./units.ts";

export function machineQueryOf(member: Member): MachineQuery {
  const ranges = member.role === "host" ? activeRules(member.policy).flatMap(rangesOf) : [];
  return {
    units: requiredUnits(member),
    packages: daemonsOf(member),
    ports: ranges.map(({ startPort, endPort }) => [startPort, endPort]),
    forwardsFrom: forwardingAddress(member),
    directories: labeledDirectories(member),
  };
}

export type MachineInspection =
  | { report: MachineReport; clockAheadMs: number | null; lowDisks: readonly LowDisk[] }
  | { failure: "offline" | "no-answer"; detail: string };

type ConntrackTable = NonNullable<ReportValue<"conntrack">>;
type ConntrackNeed = { hosts: number; afterFailure: number; isTight: boolean };

const topics: Record<keyof MachineReport, string> = {
  units: "units that start at boot",
  servers: "servers behind the port rules",
  disks: "disk space",
  clock: "time synchronization",
  conntrack: "connection tracking table",
  updates: "automatic updates",
  pauses: "past pauses",
  merging: "offloads of the network interface",
  selinux: "SELinux labels",
};

function updatesText(node: string, { tool, timer }: AutomaticUpdates, change: { apt: string; dnf: string }) {
  const isApt = tool === "unattended-upgrades";
  const file = isApt ? "/etc/apt/apt.conf.d" : "/etc/dnf/automatic.conf";
  return {
    evidence: [`${timer} installs updates, with the settings in ${file}.`],
    fix: `In ${file} on ${node}, ${isApt ? change.apt : change.dnf}. Use bulkhead patch instead, which takes one machine at a time.`,
  };
}

const say = defineMessages({
  "not-inspected": (node: string, { detail }: Extract<MachineInspection, { detail: string }>) => ({
    message: `${node} was not inspected, so its units, disks, clock and updates are unchecked.`,
    evidence: [detail],
    fix: `Check the power and network of ${node}, then its agent: systemctl status bulkhead-agent.`,
  }),
  "not-checked": (node: string, part: keyof MachineReport, error: string) => ({
    message: `The ${topics[part]} on ${node} could not be checked.`,
    evidence: [error],
    fix: "Remove the cause, and check again. Or check it on the machine, and accept this entry.",
  }),
  "no-time-service": (node: string) => ({
    message: `No time service keeps the clock of ${node} in sync.`,
    evidence: ["timedatectl reports NTPSynchronized=no."],
    fix: `${clockSkewFix} If chrony runs, check that it reaches a server: chronyc sources`,
  }),
  "clock-skew": (node: string, aheadMs: number) => ({
    message: `The clocks of ${node} and the controller differ.`,
    evidence: [`${node} is ${clockSkewText(aheadMs)} the controller.`],
    fix: clockSkewFix,
  }),
  conntrack: (node: string, { entries, max, evicted }: ConntrackTable, need: ConntrackNeed) => ({
    message: `${node} may drop new connections: its connection tracking table ${need.isTight ? "has little room" : "has overflowed before"}.`,
    evidence: [
      `${count(entries)} of ${count(max)} entries are in use.`,
      ...(need.hosts > 1 ? [`If another host fails, it needs about ${count(need.afterFailure)}.`] : []),
      ...(evicted > 0 ? [`The full table has evicted ${count(evicted)} entries since the last boot.`] : []),
    ],
    fix: `On ${node}, set net.netfilter.nf_conntrack_max=${4 * max} with sysctl and in /etc/sysctl.d. List nf_conntrack in /etc/modules-load.d, so that the setting applies at boot.`,
  }),
  "updates-reboot": (node: string, updates: AutomaticUpdates) => ({
    message: `${updates.tool} can reboot ${node}, even while its peers are down.`,
    ...updatesText(node, updates, {
      apt: 'set Unattended-Upgrade::Automatic-Reboot "false"',
      dnf: "set reboot = never",
    }),
  }),
  "updates-restart": (node: string, updates: AutomaticUpdates) => ({
    message: `${updates.tool} can update and restart ${formatList(updates.packages)} on ${node} without warning.`,
    ...updatesText(node, updates, {
      apt: `add ${formatList(updates.packages.map((name) => `"${name}"`))} to Unattended-Upgrade::Package-Blacklist`,
      dnf: `add ${updates.packages.map((name) => `${name}*`).join(" ")} to excludepkgs under [base]`,
    }),
  }),
});

export function machineRisks(member: Member, inspection: MachineInspection): Risk[] {
  const { node } = member;
  if ("failure" in inspection) {
    const text = say("not-inspected", node, inspection);
    return [createRisk("not-checked", { ...member, key: inspection.failure }, text)];
  }
  const { report, clockAheadMs, lowDisks } = inspection;
  const judge = <T>(key: keyof MachineReport, part: ReportPart<T>, risksOf: (value: T) => Risk[]): Risk[] =>
    "value" in part
      ? risksOf(part.value)
      : [createRisk("not-checked", { ...member, key }, say("not-checked", node, key, part.error))];
  return [
    ...judge("servers", report.servers, (servers) => [
      ...serverRisks(member, servers),
      ...unnamedUnitRisks(member, servers),
    ]),
    ...judge("units", report.units, (units) => unitRisks(member, units)),
    ...judge("updates", report.updates, (updates) => updateRisks(member, updates)),
    ...judge("pauses", report.pauses, (pauses) => pauseRisks(member, pauses)),
    ...judge("conntrack", report.conntrack, (table) => conntrackRisks(member, table)),
    ...judge("disks", report.disks, (disks) => diskRisks(member, disks, lowDisks)),
    ...judge("clock", report.clock, (isSynchronized) => (isSynchronized ? [] : [driftRisk(member)])),
    ...judge("merging", report.merging ?? { value: [] }, (nics) => mergingRisks(member, nics)),
    ...judge("selinux", report.selinux ?? { value: null }, (found) => selinuxRisks(member, found)),
    ...skewRisks(member, clockAheadMs ?? 0),
  ];
}

function driftRisk(member: Member): Risk {
  return createRisk("clock-unsynchronized", member, say("no-time-service", member.node));
}

/** The machines of a pair have the problem `clock-wrong` instead. */
function skewRisks({ node, place, role }: Member, aheadMs: number): Risk[] {
  if (role !== "host" || Math.abs(aheadMs) <= maxClockSkewMs) return [];
  return [createRisk("clock-unsynchronized", { place, node, key: "skew" }, say("clock-skew", node, aheadMs))];
}

function conntrackRisks({ node, place, role, policy }: Member, table: ConntrackTable | null): Risk[] {
  if (table === null || table.max === 0) return [];
  const { entries, max, evicted } = table;
  const hosts = role === "host" ? policy.hosts.length : 1;
  const afterFailure = hosts > 1 ? Math.round((entries * hosts) / (hosts - 1)) : entries;
  const need = { hosts, afterFailure, isTight: afterFailure >= 0.75 * max };
  if (!need.isTight && evicted === 0) return [];
  const severity = afterFailure >= 0.9 * max ? "error" : "warn";
  return [createRisk("conntrack-filling", { place, node, severity }, say("conntrack", node, table, need))];
}

function updateRisks({ node, place, role }: Member, updates: AutomaticUpdates | null): Risk[] {
  if (updates === null) return [];
  const severity = role === "witness" ? "warn" : "error";
  const risk = (key: string, code: "updates-reboot" | "updates-restart"): Risk =>
    createRisk("unattended-upgrades", { place, node, key, severity }, say(code, node, updates));
  return [
    ...(updates.reboots ? [risk("reboot", "updates-reboot")] : []),
    ...(updates.packages.length > 0 ? [risk("packages", "updates-restart")] : []),
  ];
}
