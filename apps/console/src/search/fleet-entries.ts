/** The palette's entries for a fleet: its clusters, pairs, services and nodes, and the commands on each. */

import type { FleetSnapshot, NodeSnapshot } from "@bulkhead/api";
import { type MscsCluster, serviceLabel, type WlbsCluster, type WlbsRule } from "@bulkhead/api/conditions";
import { serviceId } from "@bulkhead/core/fleet";
import type { MscsGroup } from "@bulkhead/core/mscs";
import { pairCommandSpec } from "@bulkhead/core/mscs";
import { type Service, worstServicesFirst } from "@bulkhead/core/services";
import { portText, rangesOf, ruleVerbs, type WlbsActionVerb, wlbsCommand } from "@bulkhead/core/wlbs";
import { Activity, ArrowLeftRight, BellOff, Plus, Server, Split, SquareTerminal } from "lucide-react";
import { databaseOf } from "../databases/database-model.ts";
import { pairChoices } from "../mscs/actions/pair-choices.ts";
import { clustersToJoin } from "../nodes/next-step.ts";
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
import { jobEntries } from "./job-entries.ts";

export function fleetEntries(fleet: FleetSnapshot): Entry[] {
  const { wlbs, mscs, nodes } = fleet;
  const troubled = worstServicesFirst(fleet.services.filter(({ state }) => state !== "up"));
  const withState = (plain: Entry, place: string, name?: string): Entry => {
    const units = fleet.services.find((one) => one.cluster === place && one.name === name)?.units ?? [];
    const entry = { ...plain, keywords: [...(plain.keywords ?? []), ...units] };
    const worst = troubled.find((one) => one.cluster === place && one.name === (name ?? one.name));
    return worst ? { ...entry, hint: hintOf(serviceLabel(worst).word, entry.hint ?? "") } : entry;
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
    ...fleet.services
      .filter(({ isWorker }) => isWorker)
      .map((worker) => withState(workerEntry(worker), worker.cluster, worker.name)),
    ...nodes.map((node) => nodeEntry(fleet, node)),
    ...nodes.map(({ name }) => takeOutCommand(name)),
    ...nodes.flatMap((node) => addCommands(fleet, node)),
    ...jobEntries(fleet),
    ...wlbs.flatMap(hostCommands),
    ...mscs.flatMap(pairCommands),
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
  const id = `${pair.name}/${group.name}`;
  const ports = group.resources.flatMap((each) => ("port" in each && each.port ? [each.port] : []));
  return {
    label: id,
    hint: hintOf("Service", addressesOf(group).join(", "), ports.map((port) => `port ${port}`).join(", ")),
    names: [id, group.name, ...addressesOf(group)],
    keywords: [
      "group",
      ...group.resources.flatMap((each) => [
        each.name,
        each.type,
        ...("unit" in each && each.unit ? [each.unit] : []),
      ]),
      ...(databaseOf(pair, group.name) ? ["database", "backups", "restore", "follow", "cutover"] : []),
    ],
    ports: ports.map((port) => ({ startPort: port, endPort: port })),
    icon: Activity,
    target: servicePath(id),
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

function workerEntry({ id, name, units = [] }: Service): Entry {
  return {
    label: id,
    hint: hintOf("Worker", units[0] ?? ""),
    names: [id, name],
    keywords: ["worker", ...units],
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
    hint: hintOf(node.cluster ? `Machine in ${node.cluster}` : "Machine", addresses[0] ?? ""),
    names: [node.name, ...addresses],
    keywords: ["host", "node", "logs", "patch", node.role ?? "unassigned"],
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
        label: `${wlbsCommand(verb).title} ${serviceId(cluster.name, rule.name)} on ${host?.node ?? "all hosts"}`,
        hint: `Command in ${cluster.name}`,
        names: [rule.name, ...(host ? [host.node] : [])],
        verbs: [verb],
        blockedBy: () => (host ? ruleBlockedBy(verb, rule, host) : ruleAllBlockedBy(verb, rule, cluster)),
        target: () => ({ tier: "wlbs", action: ruleAction(verb, { cluster, rule, host }) }),
      })),
    );
  });
}

function pairCommands(pair: MscsCluster): Entry[] {
  const groups = (pair.view?.groups ?? []).map(({ name }) => ({
    object: { kind: "group", name } as const,
    names: [name, ...pair.groups.filter((group) => group.name === name).flatMap(addressesOf)],
  }));
  const nodes = pair.nodes.map(({ name, address }) => ({
    object: { kind: "node", name } as const,
    names: [name, address],
  }));
  return [...groups, ...nodes].flatMap(({ object, names }) =>
    pairChoices(pair, object)
      // A replicated database has a restart of its own, which keeps it serving.
      .filter(({ verb }) => verb !== "restart" || !databaseOf(pair, object.name))
      .map((choice): Entry => {
        const { command: verb, synonyms = [], modes } = pairCommandSpec(choice.verb);
        return {
          ...command,
          label: choice.build().title,
          hint: `Command in ${pair.name}`,
          names,
          keywords: ["mscs", object.kind],
          verbs: [verb, ...synonyms.filter((word) => word === choice.mode || !modes?.includes(word))],
          blockedBy: choice.blockedBy,
          target: () => ({ tier: "mscs", action: choice.build() }),
        };
      }),
  );
}

function addCommands(fleet: FleetSnapshot, node: NodeSnapshot): Entry[] {
  return clustersToJoin(fleet, node).map(({ cluster, href }) => ({
    label: `Add ${node.name} to ${cluster}`,
    hint: "Action",
    names: [node.name],
    keywords: ["host", "machine", "server", "node"],
    verbs: ["add", "join"],
    icon: Plus,
    needs: "deploy",
    target: href,
  }));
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
