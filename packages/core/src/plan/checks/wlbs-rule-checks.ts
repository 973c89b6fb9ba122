/** Checks for port rules: R10 to R14, and the hosts, virtual IPs and probes that a rule refers to. */

import { codePoint, getOwn, oddSpaces, type PlanCode, type Refusal, smartQuotes } from "../../fleet/index.ts";
import { probedPorts, probesOf } from "../../probes/index.ts";
import { commonPorts, hasPort, overlaps, portText } from "../../wlbs/index.ts";
import { bareAddress } from "../intent-queries.ts";
import { refusal, warning } from "../refusals.ts";
import type { Intent, RuleIntent, WlbsIntent } from "../types.ts";
import { equalLoadWeight } from "../wlbs-policy.ts";

export const rulesMax = 32;

/** R10: a cluster has at most 32 rules, none overlap on a virtual IP and protocol, and each uses one of the cluster's virtual IPs. */
export function checkR10(intent: Intent): Refusal[] {
  return Object.entries(intent.wlbs).flatMap(([cluster, { rules, vips }]) => {
    const list = Object.entries(rules);
    // The comparison is quadratic, and a longer list is refused anyway.
    const compared = list.slice(0, rulesMax);
    const conflicts = compared.flatMap(([name, rule], index) =>
      compared
        .slice(index + 1)
        .filter(([, other]) => overlaps(rule, other))
        .map((other) => overlapRefusal(cluster, [name, rule], other)),
    );
    const own = vips.map(bareAddress);
    const foreign = list.flatMap(([name, { vip }]) =>
      vip === null || own.includes(vip) ? [] : [foreignVip({ cluster, name }, vip)],
    );
    return [...(list.length > rulesMax ? [tooMany(cluster, list.length)] : []), ...conflicts, ...foreign];
  });
}

type NamedRule = [name: string, rule: RuleIntent];

function overlapRefusal(cluster: string, [name, a]: NamedRule, [other, b]: NamedRule): Refusal {
  return refusal("R10", [...objectsOf({ cluster, name }), ["port-rule", other]], {
    message: `Port rules ${name} and ${other} of ${cluster} overlap`,
    reason: `Both cover ${commonPorts(a, b).map(portText).join(", ")}, but a packet can match only one port rule.`,
    cure: `Change the ports, the protocol or the virtual IP of the rule that you added or changed.`,
  });
}

function tooMany(cluster: string, count: number): Refusal {
  return refusal("R10", [["wlbs-cluster", cluster]], {
    about: [`${count}`],
    message: `WLBS cluster ${cluster} has ${count} port rules; the limit is ${rulesMax}`,
    reason: `A cluster has at most ${rulesMax} port rules, besides the default rule.`,
    cure: "Combine similar rules into one with a list of ports, or split the cluster.",
  });
}

function foreignVip(at: RuleContext, vip: string): Refusal {
  return refusal("R10", [...objectsOf(at), ["address", vip]], {
    message: `Port rule ${at.name} is for ${vip}, which is not a virtual IP of ${at.cluster}`,
    reason: "A rule covers one virtual IP of its cluster, or all of them.",
    cure: `Set vip: all, or add ${vip} to wlbs.${at.cluster}.vips.`,
  });
}

/** R11: in single mode, each host has a unique handling priority. */
export function checkR11(intent: Intent): Refusal[] {
  return eachRule(intent, (at, rule, { hosts }) => {
    if (rule.mode !== "single" || rule.priorities === null) return [];
    const { priorities } = rule;
    const missing = Object.keys(hosts).filter((node) => getOwn(priorities, node) === undefined);
    const owners = new Map<number, string>();
    const duplicates = Object.entries(priorities).flatMap(([node, priority]) => {
      const other = owners.get(priority);
      owners.set(priority, node);
      return other === undefined ? [] : [samePriority(at, { priority, node, other })];
    });
    return [...(missing.length > 0 ? [noPriority(at, missing)] : []), ...duplicates];
  });
}

function samePriority(at: RuleContext, clash: { priority: number; node: string; other: string }): Refusal {
  return refusal("R11", [...objectsOf(at), ["wlbs-host", clash.other], ["wlbs-host", clash.node]], {
    about: [`${clash.priority}`],
    message: `${clash.other} and ${clash.node} both have handling priority ${clash.priority} in rule ${at.name} of ${at.cluster}`,
    reason:
      "The priority determines which host takes the traffic. With a duplicate priority, the cluster does not converge.",
    cure: `Give ${clash.node} a different priority from 1 to 32, or remove priorities to use the host IDs.`,
  });
}

function noPriority(at: RuleContext, missing: string[]): Refusal {
  return refusal("R11", objectsOf(at), {
    about: missing,
    message: `Rule ${at.name} of ${at.cluster} has priorities, but none for ${missing.join(", ")}`,
    reason: "Every host needs a priority to determine which one takes the traffic.",
    cure: `Add ${missing.join(", ")} to priorities, or remove priorities to use the host IDs.`,
  });
}

/** R12: in multiple mode, at least one host has a weight above 0. */
export function checkR12(intent: Intent): Refusal[] {
  return eachRule(intent, (at, rule, { hosts }) => {
    const total = Object.keys(hosts).reduce(
      (sum, node) => sum + (getOwn(rule.weights, node) ?? equalLoadWeight),
      0,
    );
    if (rule.mode !== "multiple" || total > 0 || Object.keys(hosts).length === 0) return [];
    return [
      refusal("R12", objectsOf(at), {
        message: `All hosts have load weight 0 in rule ${at.name} of ${at.cluster}`,
        reason: "A host with load weight 0 takes no connections, so no host would answer.",
        cure: "Give at least one host a weight above 0. To block the ports, set mode: disabled.",
      }),
    ];
  });
}

/** Weights and priorities may only list hosts of the cluster. A misspelled name would have no effect. */
export function checkRuleHosts(intent: Intent): Refusal[] {
  return eachRule(intent, (at, rule, { hosts }) => {
    const unknownTo = (field: "weights" | "priorities", code: PlanCode) =>
      Object.keys(rule[field] ?? {})
        .filter((node) => getOwn(hosts, node) === undefined)
        .map((node) =>
          refusal(code, [...objectsOf(at), ["node", node]], {
            message: `Rule ${at.name} lists ${node} under ${field}, but ${node} is not a host of ${at.cluster}`,
            reason:
              "The entry would be ignored. The name may be misspelled, or the host may have been removed.",
            cure: `Correct the name or remove the entry. The hosts are ${Object.keys(hosts).join(", ")}.`,
          }),
        );
    return [...unknownTo("weights", "R12"), ...unknownTo("priorities", "R11")];
  });
}

/** R13: IP fragments carry no port, so affinity none can send them to the wrong host. */
export function checkR13(intent: Intent): Refusal[] {
  return eachRule(intent, (at, rule) =>
    rule.mode !== "multiple" || rule.affinity !== "none" || rule.protocol === "tcp"
      ? []
      : [
          warning("R13", objectsOf(at), {
            message: `Port rule ${at.name} of ${at.cluster} balances UDP with affinity none`,
            reason:
              "IP fragments have no port, so they may reach a host that does not own the client (KB 229064).",
            cure: "Use affinity single or network for UDP, or keep datagrams below the MTU.",
          }),
        ],
  );
}

/** R14: extended affinity requires multiple mode with affinity single or network. */
export function checkR14(intent: Intent): Refusal[] {
  return eachRule(intent, (at, rule) => {
    if (rule.affinityTimeoutMin === 0) return [];
    const because =
      rule.mode !== "multiple"
        ? `is in ${rule.mode} mode`
        : rule.affinity === "none"
          ? "has affinity none"
          : null;
    if (because === null) return [];
    return [
      refusal("R14", objectsOf(at), {
        about: [`${rule.affinityTimeoutMin}`],
        message: `Rule ${at.name} of ${at.cluster} has affinityTimeoutMin ${rule.affinityTimeoutMin}, but ${because}`,
        reason:
          "Extended affinity keeps a client on its host, which requires multiple mode with affinity single or network.",
        cure: "Remove affinityTimeoutMin, or set mode: multiple and affinity: single.",
      }),
    ];
  });
}

/** Warns about fields that the rule's mode ignores, since the author probably expects them to have an effect. */
export function checkIgnored(intent: Intent): Refusal[] {
  return eachRule(intent, (at, rule) =>
    [
      ...(rule.weights !== null && rule.mode !== "multiple" ? ["weights"] : []),
      ...(rule.priorities !== null && rule.mode !== "single" ? ["priorities"] : []),
      ...(rule.failback === false && rule.mode !== "single" ? ["failback"] : []),
      ...(rule.forwardLocal && rule.mode !== "single" ? ["forwardLocal"] : []),
      ...(rule.probe !== null && rule.mode === "disabled" ? ["probe"] : []),
      ...(rule.probes && rule.mode === "disabled" ? ["probes"] : []),
      ...(rule.hooks && rule.mode === "disabled" ? ["hooks"] : []),
    ].map((field) =>
      warning("B-ignored", objectsOf(at), {
        about: [field],
        message: `Rule ${at.name} of ${at.cluster} has ${field}, which ${rule.mode} mode ignores`,
        reason:
          "Weights apply only in multiple mode, and priorities, failback and forwardLocal only in single mode. A disabled rule has no service to probe.",
        cure: `Remove ${field} from ${at.name}, or correct its mode.`,
      }),
    ),
  );
}

/** Warns about a TCP or HTTP probe on a UDP rule's port, which does not check the UDP service. */
export function checkProbe(intent: Intent): Refusal[] {
  return eachRule(intent, (at, rule) => {
    const ports = probedPorts(rule);
    const port = ports.find((each) => hasPort(rule, each));
    if (rule.protocol !== "udp" || port === undefined) return [];
    return [
      warning("B-probe", objectsOf(at), {
        about: [`${port}`],
        message: `The probe of rule ${at.name} in ${at.cluster} checks TCP port ${port}, but the rule covers only UDP`,
        reason: "The UDP service can be down while something else answers on the TCP port, and vice versa.",
        cure: "Use a script that checks the UDP service, or make sure that the same program serves both protocols.",
      }),
    ];
  });
}

/** Only a warning, because the page may really contain these characters. */
export function checkProbeText(intent: Intent): Refusal[] {
  const lookalikes = [
    [smartQuotes, "a typographic quote"],
    [oddSpaces, "a no-break space or an invisible character"],
  ] as const;
  return eachRule(intent, (at, rule) =>
    lookalikes.flatMap(([pattern, name]) => {
      const texts = probesOf(rule).map(({ check }) => (check.kind === "http" && check.bodyContains) || "");
      const [found] = pattern.exec(texts.join("")) ?? [];
      if (found === undefined) return [];
      return [
        warning("B-probe-text", objectsOf(at), {
          about: [codePoint(found)],
          message: `The probe of rule ${at.name} in ${at.cluster} may fail on every host: contains has ${name} (${codePoint(found)})`,
          reason:
            "The response must contain exactly this character. It is common in text copied from word processors and web pages.",
          cure: "Retype the text with straight quotes and plain spaces, unless the page really contains this character.",
        }),
      ];
    }),
  );
}

/** UDP has no connections to wait for, so only extended affinity keeps a client's session on its host. */
export function checkUdpSessions(intent: Intent): Refusal[] {
  return eachRule(intent, (at, { protocol, mode, affinity, affinityTimeoutMin }) => {
    const isMeantToStay = protocol === "udp" && mode === "multiple" && affinity !== "none";
    if (!isMeantToStay || affinityTimeoutMin > 0) return [];
    return [
      warning("B-udp-sessions", objectsOf(at), {
        message: `UDP sessions of rule ${at.name} in ${at.cluster} move to other hosts as soon as a host drains or comes back`,
        reason:
          "UDP has no connections, so without affinityTimeoutMin the hosts cannot track which clients have a session.",
        cure: "Set affinityTimeoutMin to the number of idle minutes after which a session is over, for example 1. A drain then waits for these sessions.",
      }),
    ];
  });
}

/**
 * A failing probe moves only the clients of its own rule. Warns if another rule probably carries the same sessions: it sends
 * clients to the same hosts, has no probe, and covers ports that are commonly used with the probed ones.
 */
export function checkSplitClients(intent: Intent): Refusal[] {
  return eachRule(intent, (at, rule, { rules, hosts }) => {
    if (probesOf(rule).length > 0 || rule.mode !== "multiple" || rule.affinity === "none") return [];
    const weightsOf = ({ weights }: RuleIntent): string =>
      Object.keys(hosts)
        .map((node) => getOwn(weights, node) ?? equalLoadWeight)
        .join();
    const found = Object.entries(rules).find(
      ([, other]) =>
        probesOf(other).length > 0 &&
        (["mode", "affinity", "vip", "protocol"] as const).every((field) => other[field] === rule[field]) &&
        weightsOf(other) === weightsOf(rule) &&
        isCompanion(other, rule),
    );
    if (!found) return [];
    const [name, probed] = found;
    return [
      warning("B-split-clients", [...objectsOf(at), ["port-rule", name]], {
        message: `A client of ${at.cluster} can reach different hosts through rules ${name} and ${at.name}`,
        reason: `Only ${name} has a probe. When it fails on a host, that host still takes clients of ${at.name}.`,
        cure: `If both belong to one service, set ports: [${portText(probed)}, ${portText(rule)}] in ${name} and remove ${at.name}. Otherwise, give ${at.name} its own probe.`,
      }),
    ];
  });
}

/** HTTP with HTTPS, or a control port with a wide range of data ports, as in passive FTP. */
function isCompanion(probed: RuleIntent, other: RuleIntent): boolean {
  const isWeb = (rule: RuleIntent): boolean => hasPort(rule, 80) || hasPort(rule, 443);
  return isWeb(probed) ? isWeb(other) : other.startPort >= 1024 && other.endPort - other.startPort >= 20;
}

interface RuleContext {
  cluster: string;
  name: string;
}

function eachRule(
  intent: Intent,
  check: (at: RuleContext, rule: RuleIntent, wlbs: WlbsIntent) => Refusal[],
): Refusal[] {
  return Object.entries(intent.wlbs).flatMap(([cluster, wlbs]) =>
    Object.entries(wlbs.rules).flatMap(([name, rule]) => check({ cluster, name }, rule, wlbs)),
  );
}

function objectsOf({ cluster, name }: RuleContext): ["wlbs-cluster" | "port-rule", string][] {
  return [
    ["wlbs-cluster", cluster],
    ["port-rule", name],
  ];
}
