/** Port rules: R10 to R14, and what a rule says about hosts, virtual IPs and probes. One function per rule. */

import type { PlanCode, Refusal } from "../../fleet/index.ts";
import { codePoint, oddSpaces, smartQuotes } from "../../fleet/index.ts";
import { commonPorts, hasPort, portText } from "../../wlbs/index.ts";
import { bareAddress } from "../facts.ts";
import { refusal, warning } from "../refuse.ts";
import type { Intent, RuleIntent, WlbsIntent } from "../types.ts";
import { equalLoadWeight } from "../wlbs-policy.ts";

const rulesMax = 32;

/** R10: at most 32 rules per cluster, none overlap on a virtual IP and a protocol, and each speaks of an own virtual IP. */
export function checkR10(intent: Intent): Refusal[] {
  return Object.entries(intent.wlbs).flatMap(([cluster, { rules, vips }]) => {
    const list = Object.entries(rules);
    // The number of pairs grows with the square, and a longer list is refused anyway.
    const compared = list.slice(0, rulesMax);
    const overlaps = compared.flatMap(([name, rule], index) =>
      compared
        .slice(index + 1)
        .filter(([, other]) => overlap(rule, other))
        .map((other) => overlapRefusal(cluster, [name, rule], other)),
    );
    const own = vips.map(bareAddress);
    const strange = list.flatMap(([name, { vip }]) =>
      vip === null || own.includes(vip) ? [] : [foreignVip({ cluster, name }, vip)],
    );
    return [...(list.length > rulesMax ? [tooMany(cluster, list.length)] : []), ...overlaps, ...strange];
  });
}

/** "All" covers every virtual IP, so a rule for all and a rule for one overlap too. */
function overlap(a: RuleIntent, b: RuleIntent): boolean {
  const sameVip = a.vip === null || b.vip === null || a.vip === b.vip;
  const sameProtocol = a.protocol === "both" || b.protocol === "both" || a.protocol === b.protocol;
  return sameVip && sameProtocol && commonPorts(a, b).length > 0;
}

type NamedRule = [name: string, rule: RuleIntent];

function overlapRefusal(cluster: string, [name, a]: NamedRule, [other, b]: NamedRule): Refusal {
  return refusal("R10", [...objectsOf({ cluster, name }), ["port-rule", other]], {
    message: `Port rules ${name} and ${other} of ${cluster} overlap`,
    reason: `Both cover ${commonPorts(a, b).map(portText).join(", ")}, and a packet must match one port rule only.`,
    cure: `Change the ports, the protocol or the virtual IP of ${other}.`,
  });
}

function tooMany(cluster: string, count: number): Refusal {
  return refusal("R10", [["wlbs-cluster", cluster]], {
    message: `WLBS cluster ${cluster} has ${count} port rules; ${rulesMax} is the most`,
    reason: `A cluster has at most ${rulesMax} port rules, besides the default rule.`,
    cure: "List the ports of similar rules in one rule, or split the cluster.",
  });
}

function foreignVip(at: RulePlace, vip: string): Refusal {
  return refusal("R10", [...objectsOf(at), ["address", vip]], {
    message: `Port rule ${at.name} is for ${vip}, which is not a virtual IP of ${at.cluster}`,
    reason: "A rule covers one virtual IP of its cluster, or all of them.",
    cure: `Write vip: all, or add ${vip} to wlbs.${at.cluster}.vips.`,
  });
}

/** R11: single mode: each host has a handling priority of its own. */
export function checkR11(intent: Intent): Refusal[] {
  return eachRule(intent, (at, rule, { hosts }) => {
    if (rule.mode !== "single" || rule.priorities === null) return [];
    const { priorities } = rule;
    const missing = Object.keys(hosts).filter((node) => priorities[node] === undefined);
    const owners = new Map<number, string>();
    const duplicates = Object.entries(priorities).flatMap(([node, priority]) => {
      const other = owners.get(priority);
      owners.set(priority, node);
      return other === undefined ? [] : [samePriority(at, { priority, node, other })];
    });
    return [...(missing.length > 0 ? [noPriority(at, missing)] : []), ...duplicates];
  });
}

function samePriority(at: RulePlace, clash: { priority: number; node: string; other: string }): Refusal {
  return refusal("R11", [...objectsOf(at), ["wlbs-host", clash.other], ["wlbs-host", clash.node]], {
    message: `Handling priority ${clash.priority} of rule ${at.name} in ${at.cluster} is given to ${clash.other} and ${clash.node}`,
    reason:
      "The one host that takes the traffic is found by priority; with two of one priority a cluster does not converge.",
    cure: `Give ${clash.node} another priority from 1 to 32, or leave priorities out: then the host IDs count.`,
  });
}

function noPriority(at: RulePlace, missing: string[]): Refusal {
  return refusal("R11", objectsOf(at), {
    message: `Rule ${at.name} of ${at.cluster} has priorities, but none for ${missing.join(", ")}`,
    reason: "A host without a priority could never be told whether to take the traffic.",
    cure: `Name ${missing.join(", ")} under priorities as well, or leave priorities out: then the host IDs count.`,
  });
}

/** R12: multiple mode: somebody takes the traffic. */
export function checkR12(intent: Intent): Refusal[] {
  return eachRule(intent, (at, rule, { hosts }) => {
    const total = Object.keys(hosts).reduce(
      (sum, node) => sum + (rule.weights?.[node] ?? equalLoadWeight),
      0,
    );
    if (rule.mode !== "multiple" || total > 0 || Object.keys(hosts).length === 0) return [];
    return [
      refusal("R12", objectsOf(at), {
        message: `All hosts have load weight 0 in rule ${at.name} of ${at.cluster}`,
        reason: "A host with load weight 0 takes no connections, so no host would answer.",
        cure: "Give one host a weight above 0; to block the ports, write mode: disabled.",
      }),
    ];
  });
}

/** Weights and priorities name hosts of the cluster: a misspelt one would count for nobody. */
export function checkRuleHosts(intent: Intent): Refusal[] {
  return eachRule(intent, (at, rule, { hosts }) => {
    const unknownTo = (field: "weights" | "priorities", code: PlanCode) =>
      Object.keys(rule[field] ?? {})
        .filter((node) => hosts[node] === undefined)
        .map((node) =>
          refusal(code, [...objectsOf(at), ["node", node]], {
            message: `Rule ${at.name} names ${node} under ${field}, which is not a host of ${at.cluster}`,
            reason: "The value would have no effect, and the host that is meant would have another one.",
            cure: `Correct the name, or remove it; the hosts are ${Object.keys(hosts).join(", ")}.`,
          }),
        );
    return [...unknownTo("weights", "R12"), ...unknownTo("priorities", "R11")];
  });
}

/** R13: warns of fragments: they carry no port, so affinity none sends them to the wrong host. */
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

/** R14: extended affinity only where there is affinity. */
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
        message: `Rule ${at.name} of ${at.cluster} has affinityTimeoutMin ${rule.affinityTimeoutMin}, but ${because}`,
        reason:
          "Extended affinity keeps a client on its host, which only multiple mode with affinity single or network does.",
        cure: "Remove affinityTimeoutMin, or write mode: multiple with affinity: single.",
      }),
    ];
  });
}

/** What a rule says and its mode ignores: the author may believe that it counts. */
export function checkIgnored(intent: Intent): Refusal[] {
  return eachRule(intent, (at, rule) =>
    [
      ...(rule.weights !== null && rule.mode !== "multiple" ? ["weights"] : []),
      ...(rule.priorities !== null && rule.mode !== "single" ? ["priorities"] : []),
      ...(rule.failback === false && rule.mode !== "single" ? ["failback"] : []),
      ...(rule.probe !== null && rule.mode === "disabled" ? ["probe"] : []),
    ].map((field) =>
      warning("B-ignored", objectsOf(at), {
        message: `Rule ${at.name} of ${at.cluster} has ${field}, which ${rule.mode} mode ignores`,
        reason:
          "Weights belong to multiple mode, priorities and failback to single mode, and a disabled rule has no service to probe.",
        cure: `Remove ${field} from ${at.name}, or correct its mode.`,
      }),
    ),
  );
}

/** A TCP or HTTP probe that asks a port of a UDP rule says nothing about the service behind it. */
export function checkProbe(intent: Intent): Refusal[] {
  return eachRule(intent, (at, rule) => {
    const { probe, protocol } = rule;
    if (probe === null || probe.check.kind === "script" || protocol !== "udp") return [];
    const { port } = probe.check;
    if (!hasPort(rule, port)) return [];
    return [
      warning("B-probe", objectsOf(at), {
        message: `The probe of rule ${at.name} in ${at.cluster} asks TCP port ${port}, but the rule carries UDP only`,
        reason:
          "The UDP service can be down while something else answers on the TCP port, and the other way round.",
        cure: "Use a script that asks the UDP service, or make sure that one program serves both.",
      }),
    ];
  });
}

/** A page may really have these characters, so this only warns. */
export function checkProbeText(intent: Intent): Refusal[] {
  const lookalikes = [
    [smartQuotes, "a typographic quote"],
    [oddSpaces, "a no-break space or an invisible character"],
  ] as const;
  return eachRule(intent, (at, { probe }) =>
    lookalikes.flatMap(([pattern, name]) => {
      const [found] = pattern.exec((probe?.check.kind === "http" && probe.check.bodyContains) || "") ?? [];
      if (found === undefined) return [];
      return [
        warning("B-probe-text", objectsOf(at), {
          message: `The probe of rule ${at.name} in ${at.cluster} may fail on every host: contains has ${name} (${codePoint(found)})`,
          reason:
            "The response must have exactly this character. Word processors and web pages put it into copied text.",
          cure: "Type the text again with straight quotes and plain spaces, unless the page really has this character.",
        }),
      ];
    }),
  );
}

/** UDP has no connections to wait for: only extended affinity remembers who is in a session with which host. */
export function checkUdpSessions(intent: Intent): Refusal[] {
  return eachRule(intent, (at, { protocol, mode, affinity, affinityTimeoutMin }) => {
    const isMeantToStay = protocol === "udp" && mode === "multiple" && affinity !== "none";
    if (!isMeantToStay || affinityTimeoutMin > 0) return [];
    return [
      warning("B-udp-sessions", objectsOf(at), {
        message: `UDP sessions of rule ${at.name} in ${at.cluster} move to other hosts as soon as a host drains or comes back`,
        reason:
          "UDP has no connections, so without affinityTimeoutMin nobody knows which clients are in a session.",
        cure: "Write affinityTimeoutMin: 1, or how many silent minutes end a session; then a drain waits for them.",
      }),
    ];
  });
}

/**
 * A probe moves only the clients of its own rule. Warns where another rule probably carries the same sessions: it keeps clients on the
 * same hosts, has no probe, and is the usual companion of the probed ports.
 */
export function checkSplitClients(intent: Intent): Refusal[] {
  return eachRule(intent, (at, rule, { rules, hosts }) => {
    if (rule.probe !== null || rule.mode !== "multiple" || rule.affinity === "none") return [];
    const weightsOf = ({ weights }: RuleIntent): string =>
      Object.keys(hosts)
        .map((node) => weights?.[node] ?? equalLoadWeight)
        .join();
    const found = Object.entries(rules).find(
      ([, other]) =>
        other.probe !== null &&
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
        cure: `If both belong to one service, write ports: [${portText(probed)}, ${portText(rule)}] in ${name} and remove ${at.name}. Otherwise give ${at.name} a probe of its own.`,
      }),
    ];
  });
}

/** HTTP with HTTPS, or a control port with a wide range of data ports, as in passive FTP. */
function isCompanion(probed: RuleIntent, other: RuleIntent): boolean {
  const isWeb = (rule: RuleIntent): boolean => hasPort(rule, 80) || hasPort(rule, 443);
  return isWeb(probed) ? isWeb(other) : other.startPort >= 1024 && other.endPort - other.startPort >= 20;
}

interface RulePlace {
  cluster: string;
  name: string;
}

function eachRule(
  intent: Intent,
  check: (at: RulePlace, rule: RuleIntent, wlbs: WlbsIntent) => Refusal[],
): Refusal[] {
  return Object.entries(intent.wlbs).flatMap(([cluster, wlbs]) =>
    Object.entries(wlbs.rules).flatMap(([name, rule]) => check({ cluster, name }, rule, wlbs)),
  );
}

function objectsOf({ cluster, name }: RulePlace): ["wlbs-cluster" | "port-rule", string][] {
  return [
    ["wlbs-cluster", cluster],
    ["port-rule", name],
  ];
}
