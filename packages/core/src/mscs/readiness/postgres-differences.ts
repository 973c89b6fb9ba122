/** Finds what would break a PostgreSQL server's clients after a takeover, although the standby has all the data. */
import { fixWith } from "../../fixes/fix.ts";
import type { MscsPolicy } from "../types.ts";
import type { Obstacle } from "./facts.ts";
import {
  isRaisedOnReplica,
  type NodeServer,
  type Reports,
  type Servers,
  serversOf,
  settingOf,
} from "./postgres-servers.ts";
import { postgresSettings, withheldValue } from "./postgres-settings.ts";

/** Certain unless it says otherwise. */
type Difference = Pick<Obstacle, "node" | "text" | "fix"> &
  Partial<Pick<Obstacle, "isCertain" | "effect" | "awaitsUpgrade" | "repair">>;
type Both = Servers & { primary: NodeServer; standby: NodeServer };

const comparisons = [versions, settings, customSettings, accessRules, certificates, requirements];
/** Modules that only log, measure or warm the cache. */
const harmlessModule = /^(auto_explain|pg_prewarm|pg_stat_\w+|pg_qualstats|pg_wait_sampling|plpgsql)$/;

export function postgresObstacles(policy: MscsPolicy, reports: Reports): Obstacle[] {
  return serversOf(policy, reports).flatMap((servers) => {
    const { group, resource, all, primary, standby } = servers;
    return [
      ...all.flatMap((server) => [...ownFaults(server), ...durability(server, servers)]),
      ...(primary && standby
        ? comparisons.flatMap((compare) => compare({ ...servers, primary, standby }))
        : []),
    ].map(({ isCertain = true, ...difference }) => ({
      group: group.name,
      isCertain,
      effect: `${isCertain ? "cannot" : "may not"} serve all clients of ${group.name}/${resource.name}`,
      ...difference,
    }));
  });
}

function ownFaults({ node, group, resource, faults, unchecked }: NodeServer): Difference[] {
  return [
    ...faults.map((fault) => ({
      ...fault,
      node,
      effect: `has a faulty configuration for ${group}/${resource}`,
    })),
    ...unchecked.slice(0, 3).map((database) => ({
      node,
      isCertain: false,
      effect: `cannot check the extensions and collations of ${group}/${resource}`,
      text: `The query in database ${database} fails`,
      fix: "Let the user postgres connect to it through the local socket",
    })),
  ];
}

function durability(server: NodeServer, { resource, primary }: Servers): Difference[] {
  const { node, group } = server;
  const isSynchronous = resource.type === "replicatedPostgresql" && resource.synchronous;
  return ["fsync", ...(isSynchronous ? ["synchronous_commit"] : [])]
    .filter((name) => server === primary || !primary?.sharedSettings.includes(name))
    .filter((name) => ["off", "local"].includes(settingOf(server, name)))
    .map((name) => ({
      node,
      effect: `can lose commits of ${group}/${resource.name}`,
      text: `${name} is ${settingOf(server, name)}`,
      fix: `Set ${name} = on, and reload PostgreSQL`,
    }));
}

/** The major version on a shared disk is compared with its data, in `obstacles.ts`. */
function versions({ primary, standby }: Both): Difference[] {
  return Object.entries(primary.versions).flatMap(([name, wanted]): Difference[] => {
    const {
      node,
      versions: { [name]: found = wanted },
    } = standby;
    if (found === wanted) return [];
    const text = `It has ${name} ${found}, but ${primary.node} has ${wanted}`;
    if (name === "PostgreSQL") return [{ node, text, fix: "Install the same version on both nodes" }];
    const older = found.localeCompare(wanted, "en", { numeric: true }) < 0 ? node : primary.node;
    const then = older === node ? "" : ` ${reindexText(node)}`;
    const { fix, repair } =
      fixWith`To upgrade ${older} too, ${{ kind: "show", what: "maintenance", name: older }}.${then}`;
    return [
      {
        node,
        text: `${text}. With another collation version, indexes on text can return wrong results`,
        fix: (fix ?? "").replace(/\.$/, ""),
        repair,
        awaitsUpgrade: older,
      },
    ];
  });
}

export function reindexText(node: string): string {
  return `As soon as the database runs on ${node}, rebuild its indexes on text there, for example with reindexdb --all --concurrently.`;
}

function settings(both: Both): Difference[] {
  const { primary, standby, isReplicated } = both;
  const shown = (server: NodeServer, name: string): string => {
    const value = settingOf(server, name);
    if (value === withheldValue) return `set on ${server.node}`;
    return `${value === "" ? "empty" : `'${value}'`} on ${server.node}`;
  };
  return [...postgresSettings.keys()]
    .filter((name) => !primary.sharedSettings.includes(name) && !(isReplicated && isRaisedOnReplica(name)))
    .filter((name) => breaksClients(name, both))
    .map((name) => ({
      node: standby.node,
      text: `${name} is ${shown(standby, name)}, but ${shown(primary, name)}`,
      fix: `Set the same value on both nodes${isReplicated ? ", and apply it. ALTER SYSTEM changes only one node" : ""}`,
    }));
}

function breaksClients(name: string, { primary, standby, group }: Both): boolean {
  const [now, then] = [settingOf(primary, name), settingOf(standby, name)];
  if (now === then || (name.startsWith("archive_") && settingOf(primary, "archive_mode") === "off"))
    return false;
  if (name === "wal_level") return now === "logical" || then === "minimal";
  if (name === "ssl_min_protocol_version") return settingOf(primary, "ssl") === "on" && then > now;
  if (name === "listen_addresses")
    return group.resources.some(
      (item) => item.type === "ipAddress" && mayListen(now, item.address) && !mayListen(then, item.address),
    );
  const setting = postgresSettings.get(name);
  switch (setting?.rule) {
    case "equal":
      return true;
    case "limit":
      return Number(then) < Number(now);
    case "timeout":
      return then !== "0" && (now === "0" || Number.parseFloat(then) < Number.parseFloat(now));
    case "feature":
      return then === setting.fallback;
    case "list":
      // Queries of pg_stat_statements and its like fail unless the module is preloaded.
      return now
        .split(",")
        .some((item) => !["", "auto_explain", "pg_prewarm", ...then.split(",")].includes(item));
    default:
      return false;
  }
}

/** A host name may resolve to the address. */
function mayListen(list: string, address: string): boolean {
  const matches = ["*", address, address.includes(":") ? "::" : "0.0.0.0"];
  return list.split(",").some((item) => matches.includes(item) || /^(?!localhost$)[a-z][^:]*$/.test(item));
}

/** A module has defaults for its settings, but an application that reads a missing one gets an error. */
function customSettings({ primary, standby }: Both): Difference[] {
  return Object.keys(primary.settings).flatMap((name) => {
    const [prefix = "", rest] = name.split(".");
    if (
      rest === undefined ||
      harmlessModule.test(prefix) ||
      Object.hasOwn(standby.settings, name) ||
      primary.sharedSettings.includes(name)
    )
      return [];
    const isModule = primary.requirements.some(
      (item) => item.kind === "library" && item.name.includes(prefix),
    );
    return [
      {
        node: standby.node,
        isCertain: !isModule,
        text: `${name} is set only on ${primary.node}`,
        fix: "Set it on both nodes",
      },
    ];
  });
}

function accessRules({ primary, standby }: Both): Difference[] {
  return (["hba", "replication", "ident"] as const).flatMap((kind) => {
    const [ours, theirs] = [primary.rules[kind], standby.rules[kind]];
    if (
      !ours ||
      !theirs ||
      ours.map(({ digest }) => digest).join() === theirs.map(({ digest }) => digest).join()
    )
      return [];
    const onlyIn = (rules: typeof ours, others: typeof ours, node: string) =>
      rules
        .filter(({ digest }) => !others.some((other) => other.digest === digest))
        .map(({ at }) => `only ${node} has the rule at ${at}`);
    const [detail = "their order is not the same"] = [
      ...onlyIn(ours, theirs, primary.node),
      ...onlyIn(theirs, ours, standby.node),
    ];
    return [
      {
        node: standby.node,
        effect: `does not admit the same clients to ${standby.group}/${standby.resource} as ${primary.node}`,
        // Each node's replication rules often name the other node.
        isCertain: kind !== "replication",
        text: `The rules in ${kind === "ident" ? "pg_ident" : "pg_hba"}.conf differ (${detail})`,
        fix: "Make them the same on both nodes, and reload PostgreSQL",
      },
    ];
  });
}

function certificates({ primary, standby }: Both): Difference[] {
  const { node, certificate: theirs, clientAuthorities } = standby;
  const ours = primary.certificate;
  const found: Difference[] = [];
  if (
    ours &&
    theirs &&
    !ours.authorities.some((id) =>
      theirs.authorities.some((other) => id.startsWith(other) || other.startsWith(id)),
    )
  )
    found.push({
      node,
      // Few clients verify a self-signed certificate.
      isCertain: !ours.isSelfSigned,
      text: `Its TLS certificate is from another CA (${theirs.issuer}) than that of ${primary.node} (${ours.issuer})`,
      fix: "Use certificates from the same CA on both nodes",
    });
  if (clientAuthorities && primary.clientAuthorities?.some((id) => !clientAuthorities.includes(id)))
    found.push({
      node,
      text: `Its ssl_ca_file lacks a CA that ${primary.node} accepts client certificates from`,
      fix: "Use the same file on both nodes",
    });
  return found;
}

const requirementFixes = {
  library: "Install the extension's package there",
  locale: "Generate or install it there",
  tablespace: "Mount its disk there, or create the directory for the user postgres",
};

/** A takeover changes nothing about what both nodes lack. */
function requirements({ all, group, isReplicated }: Both): Difference[] {
  const mayBeMounted = group.resources.some(({ type }) =>
    ["ocf", "genericScript", "genericService"].includes(type),
  );
  return all.flatMap(({ node, requirements: own }) =>
    own.flatMap(({ kind, name, isPresent }) => {
      const isOnPeer = () =>
        all.some((other) => other.requirements.some((item) => item.name === name && item.isPresent));
      if (isPresent || !isOnPeer()) return [];
      const isData = kind === "tablespace" && !isReplicated;
      const fix = isData ? "Keep tablespaces on the group's disks" : requirementFixes[kind];
      return [
        {
          node,
          isCertain: !(isData && mayBeMounted),
          text: `The ${kind} ${name} is missing on ${node}`,
          fix,
        },
      ];
    }),
  );
}
