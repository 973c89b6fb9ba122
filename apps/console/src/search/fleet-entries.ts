/** The palette's entries for a fleet: its clusters, pairs, services and nodes, and the commands on each. */

import type { FleetSnapshot, NodeSnapshot } from "@bulkhead/api";
import { type MscsCluster, stateLabels, type WlbsCluster, type WlbsRule } from "@bulkhead/api/conditions";
import type { MscsGroup } from "@bulkhead/core/mscs";
import { pairCommandSpec, verbsFor } from "@bulkhead/core/mscs";
import { worstServicesFirst } from "@bulkhead/core/services";
import { portText, rangesOf, ruleVerbs, type WlbsActionVerb, wlbsCommand } from "@bulkhead/core/wlbs";
import { Activity, ArrowLeftRight, BellOff, Server, Split, SquareTerminal } from "lucide-react";
import { groupAction, groupBlockedBy } from "../mscs/actions/group-actions.ts";
import { type NodeVerb, nodeAction, nodeBlockedBy } from "../mscs/actions/node-actions.ts";
import { maintenancePath, mscsPath, nodePath, servicePath, takeOutPath, wlbsPath } from "../paths.ts";
import {
  allBlockedBy,
  blockedBy,
  hostAction,
  hostVerbLabel,
  hostVerbs,
} from "../wlbs/actions/host-actions.ts";
import { ruleAction, ruleAllBlockedBy, ruleBlockedBy } from "../wlbs/actions/rule-actions.ts";
import type { Entry } from "./entry.ts";

export function fleetEntries(fleet: FleetSnapshot): Entry[] {
  const { wlbs, mscs, nodes } = fleet;
  const troubled = worstServicesFirst(fleet.services.filter(({ state }) => state !== "up"));
  const withState = (entry: Entry, place: string, name?: string): Entry => {
    const worst = troubled.find((one) => one.cluster === place && one.name === (name ?? one.name));
    return worst ? { ...entry, hint: hintOf(stateLabels[worst.state].word, entry.hint ?? "") } : entry;
  };
  return [
    ...wlbs.map((cluster) => withState(clusterEntry(cluster), cluster.name)),
    ...mscs.flatMap((pair) => [
      withState(pairEntry(pair), pair.name),
      ...pair.groups.map((group) => withState(groupEntry(pair, group), pair.name, group.name)),
    ]),
    ...wlbs.flatMap((cluster) =>
      cluster.rules.map((rule) => withState(ruleEntry(cluster, rule), cluster.name, rule.name)),
    ),
    ...nodes.map((node) => nodeEntry(fleet, node)),
    ...nodes.map(({ name }) => takeOutCommand(name)),
    ...wlbs.flatMap(hostCommands),
    ...mscs.flatMap((pair) => [...groupCommands(pair), ...nodeCommands(pair)]),
    ...wlbs.flatMap(ruleCommands),
    ...[...wlbs, ...mscs, ...nodes].map(({ name }) => maintenanceCommand(name)),
  ];
}

const vipsOf = ({ vips }: WlbsCluster): string[] => vips.map(({ address }) => address);
const hintOf = (...parts: string[]): string => parts.filter(Boolean).join(" · ");

function clusterEntry(cluster: WlbsCluster): Entry {
  return {
    label: cluster.name,
    hint: hintOf("WLBS cluster", vipsOf(cluster).join(", ")),
    names: [cluster.name, cluster.internetName ?? "", ...vipsOf(cluster)],
    keywords: ["vip"],
    icon: Split,
    target: wlbsPath(cluster.name),
  };
}

function pairEntry({ name }: MscsCluster): Entry {
  return { label: name, hint: "MSCS pair", names: [name], icon: ArrowLeftRight, target: mscsPath(name) };
}

/** The addresses and host names that clients use. */
function addressesOf({ resources }: MscsGroup): string[] {
  return resources.flatMap((resource) => {
    if (resource.type === "ipAddress") return resource.address;
    return resource.type === "networkName" ? resource.hostName : [];
  });
}

function groupEntry(pair: MscsCluster, group: MscsGroup): Entry {
  const ports = group.resources.flatMap((each) => ("port" in each && each.port ? [each.port] : []));
  return {
    label: group.name,
    hint: hintOf(
      `Group in ${pair.name}`,
      addressesOf(group).join(", "),
      ports.map((port) => `port ${port}`).join(", "),
    ),
    names: [group.name, ...addressesOf(group)],
    keywords: ["service", ...group.resources.flatMap(({ name, type }) => [name, type])],
    ports: ports.map((port) => ({ startPort: port, endPort: port })),
    icon: ArrowLeftRight,
    target: mscsPath(pair.name),
  };
}

function ruleTerms(cluster: WlbsCluster, rule: WlbsRule): Pick<Entry, "keywords" | "ports"> {
  const protocols = rule.protocol === "both" ? ["tcp", "udp"] : [rule.protocol];
  const vips = rule.vip === null ? vipsOf(cluster) : [rule.vip];
  return { keywords: ["rule", "port", "wlbs", ...protocols, ...vips], ports: rangesOf(rule) };
}

function ruleEntry(cluster: WlbsCluster, rule: WlbsRule): Entry {
  const id = `${cluster.name}/${rule.name}`;
  return {
    label: id,
    hint: hintOf("Service", `port ${portText(rule)}`),
    names: [id, rule.name],
    ...ruleTerms(cluster, rule),
    icon: Activity,
    target: servicePath(id),
  };
}

/** A machine also has the virtual IPs and group addresses that it serves, but they don't identify it. */
function nodeEntry({ wlbs, mscs }: FleetSnapshot, node: NodeSnapshot): Entry {
  const cluster = wlbs.find(({ name }) => name === node.cluster);
  const pair = mscs.find(({ name }) => name === node.cluster);
  const member = pair?.nodes.find(({ name }) => name === node.name);
  const shared = [...(cluster ? vipsOf(cluster) : []), ...(pair?.groups.flatMap(addressesOf) ?? [])];
  const addresses = [
    cluster?.hosts.find((host) => host.node === node.name)?.dedicatedIp,
    member?.address,
    member?.secondAddress,
    ...node.addresses.map(({ address }) => address),
  ].flatMap((address) => (address && !shared.includes(address) ? [address] : []));
  return {
    label: node.name,
    hint: hintOf(node.cluster ? `Node in ${node.cluster}` : "Node", addresses[0] ?? ""),
    names: [node.name, ...addresses],
    keywords: ["host", "machine", "logs", "patch", node.role ?? "unassigned"],
    icon: Server,
    target: nodePath(node.name),
  };
}

const command = { icon: SquareTerminal, needs: "operate" } as const;

/** `drain` is a port rule command, but for a host it means drainstop. */
const wordsFor = (verb: WlbsActionVerb): string[] => (verb === "drainstop" ? [verb, "drain"] : [verb]);

function hostCommands(cluster: WlbsCluster): Entry[] {
  return [...cluster.hosts, null].flatMap((host) =>
    hostVerbs.map((verb) => ({
      ...command,
      label: host
        ? `${hostVerbLabel(verb, false)} ${host.node}`
        : `${hostVerbLabel(verb, true)} in ${cluster.name}`,
      hint: host ? `Command in ${cluster.name}` : "Command",
      names: host ? [host.node, host.dedicatedIp] : [cluster.name],
      keywords: ["wlbs", "node"],
      verbs: wordsFor(verb),
      blockedBy: () => (host ? blockedBy(verb, host) : allBlockedBy(verb, cluster)),
      target: () => ({ tier: "wlbs", action: hostAction(verb, cluster, host) }),
    })),
  );
}

function ruleCommands(cluster: WlbsCluster): Entry[] {
  return cluster.rules.flatMap((rule) => {
    const terms = ruleTerms(cluster, rule);
    return [...cluster.hosts, null].flatMap((host) =>
      ruleVerbs.map((verb) => ({
        ...command,
        ...terms,
        label: `${wlbsCommand(verb).title} rule ${rule.name} on ${host?.node ?? "all hosts"}`,
        hint: `Command in ${cluster.name}`,
        names: [rule.name, ...(host ? [host.node] : [])],
        verbs: [verb],
        blockedBy: () => (host ? ruleBlockedBy(verb, rule, host) : ruleAllBlockedBy(verb, rule, cluster)),
        target: () => ({ tier: "wlbs", action: ruleAction(verb, { cluster, rule, host }) }),
      })),
    );
  });
}

function groupCommands(pair: MscsCluster): Entry[] {
  return (pair.view?.groups ?? []).flatMap((group) =>
    verbsFor("group").map((verb) => ({
      ...command,
      label: groupAction(verb, pair, group).title,
      hint: `Command in ${pair.name}`,
      names: [group.name, ...pair.groups.filter(({ name }) => name === group.name).flatMap(addressesOf)],
      keywords: ["mscs", "group"],
      verbs: [pairCommandSpec(verb).command, ...(pairCommandSpec(verb).synonyms ?? [])],
      blockedBy: () => groupBlockedBy(verb, pair, group),
      target: () => ({ tier: "mscs", action: groupAction(verb, pair, group) }),
    })),
  );
}

const nodeWords: Record<NodeVerb, string[]> = {
  drain: ["drain", "pause"],
  keep: ["pause"],
  resume: ["resume"],
  evict: ["evict"],
  rebuild: ["rebuild"],
  confirmOff: ["confirm", "confirm-off"],
};

function nodeCommands(pair: MscsCluster): Entry[] {
  return pair.nodes.flatMap(({ name, address }) =>
    (Object.keys(nodeWords) as NodeVerb[]).map((verb) => ({
      ...command,
      label: nodeAction(verb, pair, name).title,
      hint: `Command in ${pair.name}`,
      names: [name, address],
      keywords: ["mscs", "node"],
      verbs: nodeWords[verb],
      blockedBy: () => nodeBlockedBy(verb, pair, name),
      target: () => ({ tier: "mscs", action: nodeAction(verb, pair, name) }),
    })),
  );
}

function takeOutCommand(name: string): Entry {
  return {
    ...command,
    label: `Take ${name} out of service`,
    hint: "Command",
    names: [name],
    verbs: ["maintain", "maintenance", "take"],
    target: takeOutPath(name),
  };
}

function maintenanceCommand(name: string): Entry {
  return {
    label: `Silence alerts for ${name}`,
    hint: "Command",
    names: [name],
    verbs: ["silence", "mute", "window"],
    icon: BellOff,
    needs: "operate",
    target: maintenancePath(name),
  };
}
