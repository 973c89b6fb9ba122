/** Checks for port rules: R10 to R14, and the hosts, virtual IPs and probes that a rule refers to. */

import { codePoint, defineMessages, getOwn, oddSpaces, smartQuotes } from "../../fleet/index.ts";
import { probedPorts, probesOf } from "../../probes/index.ts";
import { commonPorts, hasPort, overlaps, portText } from "../../wlbs/index.ts";
import { bareAddress } from "../intent-queries.ts";
import { named, type Objects, type RefusalMessage, refusal, warning } from "../refusals.ts";
import type { Intent, RuleIntent, WlbsIntent } from "../types.ts";
import { equalLoadWeight } from "../wlbs-policy.ts";
import { eachCluster, type Found, type Repeated, repeatedValues } from "./iteration.ts";

export const rulesMax = 32;

interface RuleContext {
  cluster: string;
  wlbs: WlbsIntent;
  name: string;
  rule: RuleIntent;
}

const lookalikes = { quote: "a typographic quote", space: "a no-break space or an invisible character" };

const say = defineMessages({
  "too-many-rules": (cluster: string, count: number) =>
    refusal("R10", [["wlbs-cluster", cluster]], {
      about: [`${count}`],
      message: `WLBS cluster ${cluster} has ${count} port rules; the limit is ${rulesMax}`,
      reason: `A cluster has at most ${rulesMax} port rules, besides the default rule.`,
      fix: "Combine similar rules into one with a list of ports, or split the cluster.",
    }),
  "rules-overlap": (at: RuleContext, other: RuleContext) =>
    refusal("R10", objectsOf(at, other.name), {
      message: `Port rules ${at.name} and ${other.name} of ${at.cluster} overlap`,
      reason: `Both cover ${commonPorts(at.rule, other.rule).map(portText).join(", ")}, but a packet can match only one port rule.`,
      fix: `Change the ports, the protocol or the virtual IP of the rule that you added or changed.`,
    }),
  "foreign-vip": (at: RuleContext, vip: string) =>
    refusal("R10", [...objectsOf(at), ["address", vip]], {
      message: `Port rule ${at.name} is for ${vip}, which is not a virtual IP of ${at.cluster}`,
      reason: "A rule covers one virtual IP of its cluster, or all of them.",
      fix: `Set vip: all, or add ${vip} to wlbs.${at.cluster}.vips.`,
    }),
  "no-priority": (at: RuleContext, missing: string[]) =>
    refusal("R11", objectsOf(at), {
      about: missing,
      message: `Rule ${at.name} of ${at.cluster} has priorities, but none for ${missing.join(", ")}`,
      reason: "Every host needs a priority to determine which one takes the traffic.",
      fix: `Add ${missing.join(", ")} to priorities, or remove priorities to use the host IDs.`,
    }),
  "same-priority": (at: RuleContext, { value: priority, name: node, other }: Repeated<number>) =>
    refusal("R11", [...objectsOf(at), ...named("wlbs-host", other, node)], {
      about: [`${priority}`],
      message: `${other} and ${node} both have handling priority ${priority} in rule ${at.name} of ${at.cluster}`,
      reason:
        "The priority determines which host takes the traffic. With a duplicate priority, the cluster does not converge.",
      fix: `Give ${node} a different priority from 1 to 32, or remove priorities to use the host IDs.`,
    }),
  "no-weight": (at: RuleContext) =>
    refusal("R12", objectsOf(at), {
      message: `All hosts have load weight 0 in rule ${at.name} of ${at.cluster}`,
      reason: "A host with load weight 0 takes no connections, so no host would answer.",
      fix: "Give at least one host a weight above 0. To block the ports, set mode: disabled.",
    }),
  "unknown-host": (at: RuleContext, field: "weights" | "priorities", node: string) =>
    refusal(field === "weights" ? "R12" : "R11", [...objectsOf(at), ["node", node]], {
      message: `Rule ${at.name} lists ${node} under ${field}, but ${node} is not a host of ${at.cluster}`,
      reason: "The entry would be ignored. The name may be misspelled, or the host may have been removed.",
      fix: `Correct the name or remove the entry. The hosts are ${Object.keys(at.wlbs.hosts).join(", ")}.`,
    }),
  "udp-without-affinity": (at: RuleContext) =>
    warning("R13", objectsOf(at), {
      message: `Port rule ${at.name} of ${at.cluster} balances UDP with affinity none`,
      reason: "IP fragments have no port, so they may reach a host that does not own the client (KB 229064).",
      fix: "Use affinity single or network for UDP, or keep datagrams below the MTU.",
    }),
  "timeout-without-affinity": (at: RuleContext) =>
    refusal("R14", objectsOf(at), {
      about: [`${at.rule.affinityTimeoutMin}`],
      message: `Rule ${at.name} of ${at.cluster} has affinityTimeoutMin ${at.rule.affinityTimeoutMin}, but ${at.rule.mode === "multiple" ? "has affinity none" : `is in ${at.rule.mode} mode`}`,
      reason:
        "Extended affinity keeps a client on its host, which requires multiple mode with affinity single or network.",
      fix: "Remove affinityTimeoutMin, or set mode: multiple and affinity: single.",
    }),
  "ignored-field": (at: RuleContext, field: string) =>
    warning("B-ignored", objectsOf(at), {
      about: [field],
      message: `Rule ${at.name} of ${at.cluster} has ${field}, which ${at.rule.mode} mode ignores`,
      reason:
        "Weights apply only in multiple mode, and priorities, failback and forwardLocal only in single mode. A disabled rule has no service to probe.",
      fix: `Remove ${field} from ${at.name}, or correct its mode.`,
    }),
  "tcp-probe-for-udp": (at: RuleContext, port: number) =>
    warning("B-probe", objectsOf(at), {
      about: [`${port}`],
      message: `The probe of rule ${at.name} in ${at.cluster} checks TCP port ${port}, but the rule covers only UDP`,
      reason: "The UDP service can be down while something else answers on the TCP port, and vice versa.",
      fix: "Use a script that checks the UDP service, or make sure that the same program serves both protocols.",
    }),
  "lookalike-in-probe": (at: RuleContext, kind: keyof typeof lookalikes, character: string) =>
    warning("B-probe-text", objectsOf(at), {
      about: [codePoint(character)],
      message: `The probe of rule ${at.name} in ${at.cluster} may fail on every host: contains has ${lookalikes[kind]} (${codePoint(character)})`,
      reason:
        "The response must contain exactly this character. It is common in text copied from word processors and web pages.",
      fix: "Retype the text with straight quotes and plain spaces, unless the page really contains this character.",
    }),
  "udp-sessions-move": (at: RuleContext) =>
    warning("B-udp-sessions", objectsOf(at), {
      message: `UDP sessions of rule ${at.name} in ${at.cluster} move to other hosts as soon as a host drains or comes back`,
      reason:
        "UDP has no connections, so without affinityTimeoutMin the hosts cannot track which clients have a session.",
      fix: "Set affinityTimeoutMin to the number of idle minutes after which a session is over, for example 1. A drain then waits for these sessions.",
    }),
  "split-clients": (at: RuleContext, { name, rule: probed }: RuleContext) =>
    warning("B-split-clients", objectsOf(at, name), {
      message: `A client of ${at.cluster} can reach different hosts through rules ${name} and ${at.name}`,
      reason: `Only ${name} has a probe. When it fails on a host, that host still takes clients of ${at.name}.`,
      fix: `If both belong to one service, set ports: [${portText(probed)}, ${portText(at.rule)}] in ${name} and remove ${at.name}. Otherwise, give ${at.name} its own probe.`,
    }),
});

/** R10: a cluster has at most 32 rules, none overlap on a virtual IP and protocol, and each uses one of the cluster's virtual IPs. */
export function checkR10(intent: Intent): RefusalMessage[] {
  return eachCluster(intent, (cluster, wlbs) => {
    const list = rulesOf(cluster, wlbs);
    const excess = list.length > rulesMax ? [say("too-many-rules", cluster, list.length)] : [];
    // The comparison is quadratic, and a longer list is refused anyway.
    const compared = list.slice(0, rulesMax);
    const conflicts = compared.flatMap((at, index) =>
      compared
        .slice(index + 1)
        .filter((other) => overlaps(at.rule, other.rule))
        .map((other) => say("rules-overlap", at, other)),
    );
    const own = wlbs.vips.map(bareAddress);
    const foreign = list.flatMap((at) =>
      at.rule.vip === null || own.includes(at.rule.vip) ? [] : say("foreign-vip", at, at.rule.vip),
    );
    return [...excess, ...conflicts, ...foreign];
  });
}

/** R11: in single mode, each host has a unique handling priority. */
export function checkR11(intent: Intent): RefusalMessage[] {
  return eachRule(intent, ({ mode, priorities }, at) => {
    if (mode !== "single" || priorities === null) return [];
    const missing = Object.keys(at.wlbs.hosts).filter((node) => getOwn(priorities, node) === undefined);
    return [
      ...(missing.length > 0 ? [say("no-priority", at, missing)] : []),
      ...repeatedValues(Object.entries(priorities)).map((priority) => say("same-priority", at, priority)),
    ];
  });
}

/** R12: in multiple mode, at least one host has a weight above 0. */
export function checkR12(intent: Intent): RefusalMessage[] {
  return eachRule(intent, ({ mode }, at) => {
    const weights = weightsOf(at);
    if (mode !== "multiple" || weights.length === 0 || weights.some((weight) => weight > 0)) return [];
    return say("no-weight", at);
  });
}

/** Weights and priorities may only list hosts of the cluster. A misspelled name would have no effect. */
export function checkRuleHosts(intent: Intent): RefusalMessage[] {
  return eachRule(intent, (rule, at) =>
    (["weights", "priorities"] as const).flatMap((field) =>
      Object.keys(rule[field] ?? {})
        .filter((node) => getOwn(at.wlbs.hosts, node) === undefined)
        .map((node) => say("unknown-host", at, field, node)),
    ),
  );
}

/** R13: IP fragments carry no port, so affinity none can send them to the wrong host. */
export function checkR13(intent: Intent): RefusalMessage[] {
  return eachRule(intent, ({ mode, affinity, protocol }, at) =>
    mode === "multiple" && affinity === "none" && protocol !== "tcp" ? say("udp-without-affinity", at) : [],
  );
}

/** R14: extended affinity requires multiple mode with affinity single or network. */
export function checkR14(intent: Intent): RefusalMessage[] {
  return eachRule(intent, (rule, at) =>
    rule.affinityTimeoutMin === 0 || hasAffinity(rule) ? [] : say("timeout-without-affinity", at),
  );
}

/** Warns about fields that the rule's mode ignores, since the author probably expects them to have an effect. */
export function checkIgnored(intent: Intent): RefusalMessage[] {
  return eachRule(intent, (rule, at) =>
    [
      ...(rule.weights !== null && rule.mode !== "multiple" ? ["weights"] : []),
      ...(rule.priorities !== null && rule.mode !== "single" ? ["priorities"] : []),
      ...(rule.failback === false && rule.mode !== "single" ? ["failback"] : []),
      ...(rule.forwardLocal && rule.mode !== "single" ? ["forwardLocal"] : []),
      ...(rule.probe !== null && rule.mode === "disabled" ? ["probe"] : []),
      ...(rule.probes && rule.mode === "disabled" ? ["probes"] : []),
      ...(rule.hooks && rule.mode === "disabled" ? ["hooks"] : []),
    ].map((field) => say("ignored-field", at, field)),
  );
}

/** Warns about a TCP or HTTP probe on a UDP rule's port, which does not check the UDP service. */
export function checkProbe(intent: Intent): RefusalMessage[] {
  return eachRule(intent, (rule, at) => {
    const port = probedPorts(rule).find((each) => hasPort(rule, each));
    return rule.protocol !== "udp" || port === undefined ? [] : say("tcp-probe-for-udp", at, port);
  });
}

/** Only a warning, because the page may really contain these characters. */
export function checkProbeText(intent: Intent): RefusalMessage[] {
  const patterns = { quote: smartQuotes, space: oddSpaces };
  return eachRule(intent, (rule, at) => {
    const texts = probesOf(rule).map(({ check }) => (check.kind === "http" && check.bodyContains) || "");
    return (["quote", "space"] as const).flatMap((kind) => {
      const [found] = patterns[kind].exec(texts.join("")) ?? [];
      return found === undefined ? [] : say("lookalike-in-probe", at, kind, found);
    });
  });
}

/** UDP has no connections to wait for, so only extended affinity keeps a client's session on its host. */
export function checkUdpSessions(intent: Intent): RefusalMessage[] {
  return eachRule(intent, (rule, at) => {
    const isMeantToStay = rule.protocol === "udp" && hasAffinity(rule);
    return !isMeantToStay || rule.affinityTimeoutMin > 0 ? [] : say("udp-sessions-move", at);
  });
}

/**
 * A failing probe moves only the clients of its own rule. Warns if another rule probably carries the same sessions: it sends
 * clients to the same hosts, has no probe, and covers ports that are commonly used with the probed ones.
 */
export function checkSplitClients(intent: Intent): RefusalMessage[] {
  return eachRule(intent, (rule, at) => {
    if (probesOf(rule).length > 0 || !hasAffinity(rule)) return [];
    const fields = ["mode", "affinity", "vip", "protocol"] as const;
    const probed = rulesOf(at.cluster, at.wlbs).find(
      (other) =>
        probesOf(other.rule).length > 0 &&
        fields.every((field) => other.rule[field] === rule[field]) &&
        weightsOf(other).join() === weightsOf(at).join() &&
        isCompanion(other.rule, rule),
    );
    return probed ? say("split-clients", at, probed) : [];
  });
}

/** HTTP with HTTPS, or a control port with a wide range of data ports, as in passive FTP. */
function isCompanion(probed: RuleIntent, other: RuleIntent): boolean {
  const isWeb = (rule: RuleIntent): boolean => hasPort(rule, 80) || hasPort(rule, 443);
  return isWeb(probed) ? isWeb(other) : other.startPort >= 1024 && other.endPort - other.startPort >= 20;
}

const hasAffinity = ({ mode, affinity }: RuleIntent): boolean => mode === "multiple" && affinity !== "none";

function weightsOf({ wlbs, rule }: RuleContext): number[] {
  return Object.keys(wlbs.hosts).map((node) => getOwn(rule.weights, node) ?? equalLoadWeight);
}

function rulesOf(cluster: string, wlbs: WlbsIntent): RuleContext[] {
  return Object.entries(wlbs.rules).map(([name, rule]) => ({ cluster, wlbs, name, rule }));
}

function eachRule(intent: Intent, check: (rule: RuleIntent, at: RuleContext) => Found): RefusalMessage[] {
  return eachCluster(intent, (cluster, wlbs) => rulesOf(cluster, wlbs).flatMap((at) => check(at.rule, at)));
}

function objectsOf({ cluster, name }: RuleContext, ...otherRules: string[]): Objects {
  return [["wlbs-cluster", cluster], ...named("port-rule", name, ...otherRules)];
}
