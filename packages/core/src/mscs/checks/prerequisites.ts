/** Checks that each node has what it needs to start the groups and to fence its peer. */

import { defineMessages, render, shellWord } from "../../fleet/index.ts";
import type { ClusterView } from "../live/view.ts";
import { possibleOwnersOf } from "../pacemaker/compile-group.ts";
import type { ServiceFact } from "../readiness/facts.ts";
import { postgresObstacles } from "../readiness/postgres-differences.ts";
import { postgresLosses } from "../readiness/postgres-problems.ts";
import { type Reports, uncomparedServers } from "../readiness/postgres-servers.ts";
import type { MscsGroup } from "../types.ts";
import { nodesOf, onNodes } from "../validation/facts.ts";
import { notApplicable, passed } from "../validation/outcomes.ts";
import { perNode, rowsOf } from "../validation/rows.ts";
import {
  type NodeFinding,
  type PairCheck,
  type PairFinding,
  type PairSetup,
  unknown,
  withView,
} from "./check.ts";

type NodeService = ServiceFact & { node: string };
type DataDirectory = NonNullable<ServiceFact["data"]>;

const row = rowsOf("inventory");

export const prerequisiteChecks: readonly PairCheck[] = [
  {
    find: obstacleGaps,
    watch: missingReports,
    test: perNode(({ node, readiness }) => {
      const outcome = readiness === undefined ? say("old-agent", node) : say("in-place");
      return row("readiness", "The node can start every group and fence its peer", outcome);
    }),
  },
  { watch: withView(missingComparisons) },
  { loses: postgresLosses },
];

const whileStopped = ({ node, group }: NodeService) => `On ${node}, while ${group} is not running there:`;

const ownerText = ({ user, uid, node }: NodeService, data: DataDirectory): string =>
  `User ${user} has UID ${uid} on ${node}, but ${data.path} belongs to UID ${data.uid}`;

const say = defineMessages({
  "old-agent": (node: string) => notApplicable(`The agent on ${node} does not check this yet. Update it.`),
  "in-place": () => passed("Programs, files and users are in place."),
  "not-reporting": (node: string) => `${node} is not reporting its state`,
  "check-failed": (node: string, error: string) =>
    `${node} cannot check the prerequisites of its groups: ${error}`,
  "not-compared": (group: string, resource: string) =>
    `The nodes' settings for ${group}/${resource} have not been compared yet`,
  obstacle: ({ node, group, severity, text }: NodeFinding) => {
    const { effect, message, ...fix } = render(text);
    const failure = `${severity === "error" ? "cannot" : "may fail to"} ${group === null ? "fence its peer" : `start ${group}`}`;
    return { message: `${node} ${effect ?? failure}: ${message}`, found: message, ...fix };
  },

  reported: (message: string, fix: string) => ({ message, fix }),
  "path-hidden": ({ group, resource, path }: { group: string; resource: string; path: string }) => ({
    effect: `cannot check the settings of ${group}/${resource}`,
    message: `The agent's sandbox hides ${path}`,
    fix: "Compare the nodes yourself, or use a directory under /srv or /var/lib",
  }),
  "no-nft": (fix: string) => ({
    effect: "refuses new connections while a group moves",
    message: "Holding connections needs nft, which is not installed on this node",
    fix,
  }),
  softdog: () => ({
    effect: "has weaker fencing",
    message: "Its watchdog is softdog, which runs in the kernel and may not fire if the kernel hangs",
    fix: "Use a hardware watchdog, or one that the hypervisor emulates",
  }),
  "user-not-owner": (service: NodeService, data: DataDirectory) => ({
    message: ownerText(service, data),
    fix: `${whileStopped(service)} usermod -u ${shellWord(data.uid)} ${shellWord(service.user)}, then chown its local files`,
  }),
  "wrong-owner": (service: NodeService, data: DataDirectory, holder: string) => ({
    message: ownerText(service, data),
    fix: `On ${holder}: chown -R ${shellWord(service.user)}: ${shellWord(data.path)}`,
  }),
  "uids-differ": (service: NodeService, model: NodeService) => ({
    message: `User ${service.user} has UID ${service.uid} on ${service.node} and UID ${model.uid} on ${model.node}`,
    fix: `${whileStopped(service)} usermod -u ${shellWord(model.uid)} ${shellWord(service.user)}, then chown its local files`,
  }),
  "gids-differ": (service: NodeService, model: NodeService) => ({
    message: `User ${service.user} has GID ${service.gid} on ${service.node} and GID ${model.gid} on ${model.node}`,
    fix: `${whileStopped(service)} groupmod -g ${shellWord(model.gid)} $(id -gn ${service.user}), then chgrp its local files`,
  }),
  "versions-differ": ({ node, version }: NodeService, model: NodeService, wanted: string) => {
    const other = model.data?.version ? `${model.data.path} was created by` : `${model.node} has`;
    const message = `It has PostgreSQL ${version}, but ${other} version ${wanted}`;
    return { message, fix: `Install PostgreSQL ${wanted} on ${node}` };
  },
  "path-missing": (resource: string, path: string, nodes: { holder: string; node: string }) => ({
    message: `Resource ${resource} uses ${path}, which exists only on ${nodes.holder}`,
    fix: `Copy it to ${nodes.node}`,
  }),
});

function obstacleGaps({ policy, reports }: PairSetup): PairFinding[] {
  const lacks = onNodes(reports, ({ readiness }) => readiness?.lacks);
  const blocking: NodeFinding[] = [
    ...lacks.map(
      ({ text, fix, ...lack }): NodeFinding => ({
        ...lack,
        severity: "error",
        text: say("reported", text, fix),
      }),
    ),
    ...policy.groups.flatMap((group) => serviceObstacles(group, reports)),
    ...pathObstacles(reports),
  ];
  const owners = new Map(policy.groups.map((one) => [one.name, possibleOwnersOf(one, nodesOf(policy))]));
  return [...blocking, ...postgresObstacles(policy, reports), ...weaknesses(reports)]
    .filter(({ node, group }) => group === null || owners.get(group)?.includes(node))
    .map((obstacle) => gapOf(obstacle, blocking.includes(obstacle)));
}

function gapOf(obstacle: NodeFinding, isBlocking: boolean): PairFinding {
  const { node, group, severity, about, awaitsUpgrade } = obstacle;
  return {
    severity,
    key: `obstacle ${node} ${group ?? ""}`,
    text: say("obstacle", obstacle),
    node,
    group: group ?? undefined,
    about: `${group} ${about ?? "missing"}`,
    ...(awaitsUpgrade && { awaitsUpgrade }),
    ...(severity === "error" && isBlocking && { prevents: group === null ? "fencing" : "start" }),
  };
}

/** Only the node itself knows whether it can reach the witness and start the groups. */
function missingReports({ policy, reports }: PairSetup): PairFinding[] {
  return onNodes(policy.nodes, ({ node }) => {
    const report = reports.find((each) => each.node === node);
    if (!report) return unknown(`report ${node}`, say("not-reporting", node));
    const { error } = report;
    return error === undefined ? [] : unknown(`readiness ${node}`, say("check-failed", node, error));
  });
}

function missingComparisons(view: ClusterView, { policy, reports }: PairSetup): PairFinding[] {
  return uncomparedServers(policy, reports).flatMap(({ group: { name: group }, resource: { name } }) => {
    const seen = view.groups
      .find((item) => item.name === group)
      ?.resources.find((item) => item.name === name);
    if (!seen || (seen.instances ?? [seen]).some(({ state }) => state !== "online")) return [];
    return [{ ...unknown(`comparison ${group}/${name}`, say("not-compared", group, name)), group }];
  });
}

/** These keep no node from starting a group or fencing its peer. */
function weaknesses(reports: Reports): NodeFinding[] {
  const hidden = onNodes(reports, ({ readiness }) => readiness?.hiddenPostgres);
  const nodes = onNodes(reports, ({ readiness }) => readiness);
  return [
    ...hidden.map((item) => ({ node: item.node, group: item.group, text: say("path-hidden", item) })),
    ...nodes.flatMap(({ node, nftFix }) =>
      nftFix === undefined ? [] : { node, about: "nft", text: say("no-nft", nftFix) },
    ),
    ...nodes.flatMap(({ node, hasSoftdog }) =>
      hasSoftdog ? { node, about: "softdog", text: say("softdog") } : [],
    ),
  ].map((found) => ({ group: null, severity: "warn", ...found }));
}

function serviceObstacles(group: MscsGroup, reports: Reports): NodeFinding[] {
  const all = onNodes(reports, ({ readiness }) => readiness?.services);
  return group.resources.flatMap(({ name, type }) => {
    const services = all.filter((service) => service.group === group.name && service.resource === name);
    // Use the node that has the data as the reference. Before the first start, use the preferred owner.
    const model =
      services.find(({ data }) => data !== null) ??
      services.find(({ node }) => node === group.preferredOwners[0]) ??
      services[0];
    if (model === undefined) return [];
    return services.flatMap((one) => [...userObstacles(one, model, type), ...versionObstacles(one, model)]);
  });
}

/** File ownership on a shared disk is stored as numeric IDs, so they must match on both nodes. */
function userObstacles(service: NodeService, model: NodeService, type: string): NodeFinding[] {
  const { node, group, user, uid, gid } = service;
  const { data } = model;
  const about = [user, uid, gid, model.uid, model.gid].join();
  const found = (severity: NodeFinding["severity"], text: NodeFinding["text"]) => [
    { node, group, severity, text, about },
  ];
  // PostgreSQL must own its data directory. Other programs may work with group permissions alone.
  if (data !== null && data.uid !== uid) {
    if (data.uid === model.uid) return found("error", say("user-not-owner", service, data));
    if (type === "postgresql") return found("error", say("wrong-owner", service, data, model.node));
  }
  if (data?.uid !== uid && uid !== model.uid)
    return found(
      type === "postgresql" || type === "messageQueue" ? "error" : "warn",
      say("uids-differ", service, model),
    );
  return gid === model.gid ? [] : found("warn", say("gids-differ", service, model));
}

function versionObstacles(service: NodeService, model: NodeService): NodeFinding[] {
  const { node, group, version } = service;
  const wanted = model.data?.version ?? model.version;
  if (version === null || wanted === null || version === wanted) return [];
  const text = say("versions-differ", service, model, wanted);
  return [{ node, group, severity: "error", text, about: version }];
}

function pathObstacles(reports: Reports): NodeFinding[] {
  const all = onNodes(reports, ({ readiness }) => readiness?.mentions);
  return all.flatMap(({ node, group, resource, path, isPresent }) => {
    const holder = all.find((other) => other.path === path && other.isPresent)?.node;
    if (isPresent || holder === undefined) return [];
    const text = say("path-missing", resource, path, { holder, node });
    return [{ node, group, severity: "warn", text, about: path }];
  });
}
