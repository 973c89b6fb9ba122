/** Checks that each node has what it needs to start the groups and to fence its peer. */

import type { ClusterView } from "../live/view.ts";
import { possibleOwnersOf } from "../pacemaker/compile-group.ts";
import type { Obstacle, ServiceFact } from "../readiness/facts.ts";
import { postgresObstacles } from "../readiness/postgres-differences.ts";
import { postgresLosses } from "../readiness/postgres-problems.ts";
import { uncomparedServers } from "../readiness/postgres-servers.ts";
import type { MscsGroup, MscsPolicy } from "../types.ts";
import { notApplicable, passed, perNode, subjectsOf } from "../validation/facts.ts";
import type { NodeFacts } from "../validation/node-facts.ts";
import type { ValidationTest } from "../validation/report.ts";
import { type Gap, type NodeReadiness, type PairCheck, type PairSetup, unknown, withView } from "./check.ts";

type NodeService = ServiceFact & { node: string };

export const prerequisiteChecks: readonly PairCheck[] = [
  {
    find: ({ policy, reports }) => obstaclesOf(policy, reports).map(gapOf),
    watch: missingReports,
    test: perNode(isReported),
  },
  { watch: withView(missingComparisons) },
  { loses: ({ policy, reports }) => postgresLosses(policy, reports) },
];

function obstaclesOf(policy: MscsPolicy, nodes: readonly NodeReadiness[]): Obstacle[] {
  const lacks = nodes.flatMap(({ node, readiness }) =>
    (readiness?.lacks ?? []).map((lack) => ({ ...lack, node, isCertain: true })),
  );
  const names = policy.nodes.map(({ node }) => node);
  const mayRun = ({ node, group }: Obstacle): boolean =>
    group === null ||
    policy.groups.some((item) => item.name === group && possibleOwnersOf(item, names).includes(node));
  return [
    ...lacks,
    ...policy.groups.flatMap((group) => serviceObstacles(group, nodes)),
    ...pathObstacles(nodes),
    ...postgresObstacles(policy, nodes),
    ...nodes.flatMap(sandboxObstacles),
    ...nodes.flatMap(nftObstacles),
    ...nodes.flatMap(softdogObstacles),
  ].filter(mayRun);
}

function gapOf({ node, group, text, fix, repair, isCertain, effect, about, awaitsUpgrade }: Obstacle): Gap {
  const failure = `${isCertain ? "cannot" : "may fail to"} ${group === null ? "fence its peer" : `start ${group}`}`;
  return {
    level: isCertain ? "fault" : "warning",
    key: `obstacle ${node} ${group ?? ""}`,
    cause: `${node} ${effect ?? failure}: ${text}`,
    found: text,
    ...(repair && { repair }),
    fix,
    node,
    group: group ?? undefined,
    about: `${group} ${about ?? "missing"}`,
    ...(awaitsUpgrade && { awaitsUpgrade }),
    ...(isCertain && effect === undefined && { prevents: group === null ? "fencing" : "start" }),
  };
}

function isReported({ node, readiness }: NodeFacts): ValidationTest {
  const test = subjectsOf("inventory")(
    "readiness",
    "The node can start every group and fence its peer",
    node,
  );
  return readiness === undefined
    ? notApplicable(test, `The agent on ${node} does not check this yet. Update it.`)
    : passed(test, "Programs, files and users are in place.");
}

/** Only the node itself knows whether it can reach the witness and start the groups. */
function missingReports({ policy, reports }: PairSetup): Gap[] {
  return policy.nodes.flatMap(({ node }) => {
    const report = reports.find((each) => each.node === node);
    if (!report) return [{ ...unknown(`report ${node}`, `${node} is not reporting its state`), node }];
    const cause = `${node} cannot check the prerequisites of its groups: ${report.error}`;
    return report.error === undefined ? [] : [{ ...unknown(`readiness ${node}`, cause), node }];
  });
}

function missingComparisons(view: ClusterView, { policy, reports }: PairSetup): Gap[] {
  return uncomparedServers(policy, reports).flatMap(({ group: { name: group }, resource: { name } }) => {
    const seen = view.groups
      .find((item) => item.name === group)
      ?.resources.find((item) => item.name === name);
    if (!seen || (seen.instances ?? [seen]).some(({ state }) => state !== "online")) return [];
    const cause = `The nodes' settings for ${group}/${name} have not been compared yet`;
    return [{ ...unknown(`comparison ${group}/${name}`, cause), group }];
  });
}

function sandboxObstacles({ node, readiness }: NodeReadiness): Obstacle[] {
  return (readiness?.hiddenPostgres ?? []).map(({ group, resource, path }) => ({
    node,
    group,
    isCertain: false,
    effect: `cannot check the settings of ${group}/${resource}`,
    text: `The agent's sandbox hides ${path}`,
    fix: "Compare the nodes yourself, or use a directory under /srv or /var/lib",
  }));
}

function nftObstacles({ node, readiness }: NodeReadiness): Obstacle[] {
  if (readiness?.nftFix === undefined) return [];
  const effect = "refuses new connections while a group moves";
  const text = "Holding connections needs nft, which is not installed on this node";
  return [{ node, group: null, isCertain: false, effect, text, fix: readiness.nftFix, about: "nft" }];
}

function softdogObstacles({ node, readiness }: NodeReadiness): Obstacle[] {
  if (!readiness?.hasSoftdog) return [];
  const effect = "has weaker fencing";
  const text = "Its watchdog is softdog, which runs in the kernel and may not fire if the kernel hangs";
  const fix = "Use a hardware watchdog, or one that the hypervisor emulates";
  return [{ node, group: null, isCertain: false, effect, text, fix, about: "softdog" }];
}

function serviceObstacles(group: MscsGroup, nodes: readonly NodeReadiness[]): Obstacle[] {
  return group.resources.flatMap(({ name, type }) => {
    const services = nodes.flatMap(({ node, readiness }) =>
      (readiness?.services ?? [])
        .filter((service) => service.group === group.name && service.resource === name)
        .map((service) => ({ ...service, node })),
    );
    // Use the node that has the data as the reference. Before the first start, use the preferred owner.
    const model =
      services.find(({ data }) => data !== null) ??
      services.find(({ node }) => node === group.preferredOwners[0]) ??
      services[0];
    if (model === undefined) return [];
    return services.flatMap((service) => [
      ...userObstacles(service, model, type),
      ...versionObstacles(service, model),
    ]);
  });
}

/** File ownership on a shared disk is stored as numeric IDs, so they must match on both nodes. */
function userObstacles(service: NodeService, model: NodeService, type: string): Obstacle[] {
  const { node, group, user, uid, gid } = service;
  const { data } = model;
  const about = [user, uid, gid, model.uid, model.gid].join();
  const say = (isCertain: boolean, text: string, command: string): Obstacle[] => [
    {
      node,
      group,
      isCertain,
      text,
      fix: `On ${node}, while ${group} is not running there: ${command}`,
      about,
    },
  ];
  // PostgreSQL must own its data directory. Other programs may work with group permissions alone.
  if (data !== null && data.uid !== uid && (type === "postgresql" || data.uid === model.uid)) {
    const text = `User ${user} has UID ${uid} on ${node}, but ${data.path} belongs to UID ${data.uid}`;
    return data.uid === model.uid
      ? say(true, text, `usermod -u ${data.uid} ${user}, then chown its local files`)
      : [
          {
            node,
            group,
            isCertain: true,
            text,
            fix: `On ${model.node}: chown -R ${user}: ${data.path}`,
            about,
          },
        ];
  }
  if (data?.uid !== uid && uid !== model.uid)
    return say(
      type === "postgresql" || type === "messageQueue",
      `User ${user} has UID ${uid} on ${node} and UID ${model.uid} on ${model.node}`,
      `usermod -u ${model.uid} ${user}, then chown its local files`,
    );
  if (gid === model.gid) return [];
  return say(
    false,
    `User ${user} has GID ${gid} on ${node} and GID ${model.gid} on ${model.node}`,
    `groupmod -g ${model.gid} $(id -gn ${user}), then chgrp its local files`,
  );
}

function versionObstacles({ node, group, version }: NodeService, model: NodeService): Obstacle[] {
  const wanted = model.data?.version ?? model.version;
  if (version === null || wanted === null || version === wanted) return [];
  const other = model.data?.version ? `${model.data.path} was created by` : `${model.node} has`;
  const text = `It has PostgreSQL ${version}, but ${other} version ${wanted}`;
  return [
    { node, group, isCertain: true, text, fix: `Install PostgreSQL ${wanted} on ${node}`, about: version },
  ];
}

function pathObstacles(nodes: readonly NodeReadiness[]): Obstacle[] {
  const all = nodes.flatMap(({ node, readiness }) =>
    (readiness?.mentions ?? []).map((mention) => ({ ...mention, node })),
  );
  return all.flatMap(({ node, group, resource, path, isPresent }) => {
    const holder = all.find((other) => other.path === path && other.isPresent);
    if (isPresent || holder === undefined) return [];
    const text = `Resource ${resource} uses ${path}, which exists only on ${holder.node}`;
    return [{ node, group, isCertain: false, text, fix: `Copy it to ${node}`, about: path }];
  });
}
