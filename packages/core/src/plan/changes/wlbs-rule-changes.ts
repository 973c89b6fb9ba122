/** Describes changes to a port rule. A stored plan keeps its wording (`wordedLike`). */
import {
  changedValue,
  fieldChanges,
  isSameJson,
  onlyFields,
  policyFields,
  serviceId,
  summarizeFields,
} from "../../fleet/index.ts";
import { probesOf } from "../../probes/index.ts";
import { hookText, type PortRule, portText, ruleFields, type WlbsPolicy } from "../../wlbs/index.ts";

/** The summary has custom wording for the fields named here, or omits them. All other fields appear under their title. */
const otherFields = policyFields(
  ruleFields,
  "vip",
  "ports",
  "protocol",
  "mode",
  "affinity",
  "affinityTimeoutMin",
  "failback",
  "probe",
  "hooks",
);

/** Summarizes a rule, for example "TCP 443 on all virtual IPs, several hosts with affinity single". */
export function ruleText(rule: PortRule): string {
  const parts = [
    `${portsText(rule)} on ${vipText(rule)}`,
    modeText(rule),
    summarizeFields(otherFields, rule),
    ...hookTexts(rule).map((hook) => `hook ${hook}`),
  ];
  return parts.filter((part) => part !== "").join(", ");
}

/** `hosts` comes from the new policy and maps host IDs to names. */
export function ruleChanges(before: PortRule, after: PortRule, { cluster, hosts }: WlbsPolicy): string[] {
  const stays = new Set(before.weights.map(({ hostId }) => hostId));
  // Added and removed hosts get separate lines, so compare only the hosts that are in both policies.
  const common = hosts.filter(({ hostId }) => stays.has(hostId));
  const texts = common.flatMap(({ node, hostId }): [string, (rule: PortRule) => string][] => [
    [`weight of ${node}`, ({ weights }) => valueOf(weights.find((row) => row.hostId === hostId)?.weight)],
    [
      `handling priority of ${node}`,
      ({ priorities }) => valueOf(priorities.find((row) => row.hostId === hostId)?.priority),
    ],
  ]);
  const of = (what: string) => `${serviceId(cluster, after.name)}: ${what}`;
  return [
    ...fieldChanges(policyFields(ruleFields, "ports", "vip", "probe", "hooks"), { before, after }, of),
    ...fieldChanges(onlyFields(ruleFields, "ports", "vip"), { before, after }, of),
    ...texts.flatMap(([what, text]) => changedValue(of(what), text(before), text(after))),
    ...differences(probesOf(before), probesOf(after)).flatMap(([old, probe]) =>
      fieldChanges(onlyFields(ruleFields, "probe"), { before: { probe: old }, after: { probe } }, of),
    ),
    ...differences(hookTexts(before), hookTexts(after)).flatMap(([old, hook]) =>
      changedValue(of("hook"), old ?? "none", hook ?? "none"),
    ),
    ...(isReordered(probesOf(before), probesOf(after)) ? [of("the order of the probes changes")] : []),
    ...(isReordered(hookTexts(before), hookTexts(after)) ? [of("the order of the hooks changes")] : []),
  ];
}

const hookTexts = ({ hooks = [] }: PortRule): string[] => hooks.map(hookText);

/** Pairs the removed entries with the added ones, and the rest with null. */
function differences<T>(before: readonly T[], after: readonly T[]): [T | null, T | null][] {
  const [removed, added] = [without(before, after), without(after, before)];
  const length = Math.max(removed.length, added.length);
  return Array.from({ length }, (_, at) => [removed[at] ?? null, added[at] ?? null]);
}

function isReordered<T>(before: readonly T[], after: readonly T[]): boolean {
  return differences(before, after).length === 0 && !isSameJson(before, after);
}

/** Each of `others` cancels one equal entry. */
function without<T>(entries: readonly T[], others: readonly T[]): T[] {
  return others.reduce<T[]>(
    (rest, other) => {
      const at = rest.findIndex((entry) => isSameJson(entry, other));
      return rest.filter((_, index) => index !== at);
    },
    [...entries],
  );
}

function valueOf(number: number | undefined): string {
  return String(number ?? "none");
}

export function portsText(rule: PortRule): string {
  return `${{ tcp: "TCP", udp: "UDP", both: "TCP and UDP" }[rule.protocol]} ${portText(rule)}`;
}

function vipText({ vip }: PortRule): string {
  return vip ?? "all virtual IPs";
}

function modeText(rule: PortRule): string {
  if (rule.mode === "disabled") return "blocked";
  if (rule.mode === "single")
    return rule.failback === false ? "one host until it fails" : "one host by priority";
  const timeout = rule.affinityTimeoutMin === 0 ? "" : ` for ${rule.affinityTimeoutMin} min`;
  return `several hosts with affinity ${rule.affinity}${timeout}`;
}
