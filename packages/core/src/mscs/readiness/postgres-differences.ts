/** Finds what would break a PostgreSQL server's clients after a takeover, although the standby has all the data. */
import { fixWith } from "../../fixes/fix.ts";
import { defineMessages, render } from "../../fleet/index.ts";
import type { NodeFinding } from "../checks/check.ts";
import type { MscsPolicy } from "../types.ts";
import { onNodes } from "../validation/facts.ts";
import { labelOf, type NodeServer, type Reports, type Servers, serversOf } from "./postgres-servers.ts";
import { isRaisedOnReplica, postgresSettings, settingOf, withheldValue } from "./postgres-settings.ts";

/** An error unless it says otherwise. */
type Difference = Pick<NodeFinding, "node" | "text"> &
  Partial<Pick<NodeFinding, "severity" | "awaitsUpgrade">>;
type Requirement = NodeServer["requirements"][number] & { node: string };
type RuleKind = keyof NodeServer["rules"];
type Both = Servers & { primary: NodeServer; standby: NodeServer };

const comparisons = [versions, settings, customSettings, accessRules, serverCa, clientCas, requirements];
/** Modules that only log, measure or warm the cache. */
const harmlessModule = /^(auto_explain|pg_prewarm|pg_stat_\w+|pg_qualstats|pg_wait_sampling|plpgsql)$/;

const requirementFixes = {
  library: "Install the extension's package there",
  locale: "Generate or install it there",
  tablespace: "Mount its disk there, or create the directory for the user postgres",
};

export function reindexText(node: string, isReplicated: boolean): string {
  return isReplicated
    ? `${node} rebuilds the indexes on text before it admits clients, which can take long.`
    : `As soon as the database runs on ${node}, rebuild its indexes on text there, for example with reindexdb --all --concurrently.`;
}

const versionText = (name: string, { primary, standby }: Both): string =>
  `It has ${name} ${standby.versions[name]}, but ${primary.node} has ${primary.versions[name]}`;

function settingText(server: NodeServer, name: string): string {
  const value = settingOf(server, name);
  if (value === withheldValue) return `set on ${server.node}`;
  return `${value === "" ? "empty" : `'${value}'`} on ${server.node}`;
}

const say = defineMessages({
  "breaks-clients": (
    { group, resource }: Servers,
    { severity, text }: Pick<NodeFinding, "severity" | "text">,
  ) => ({
    effect: `${severity === "error" ? "cannot" : "may not"} serve all clients of ${group.name}/${resource.name}`,
    ...render(text),
  }),
  "faulty-configuration": (server: NodeServer, { text, fix }: NodeServer["faults"][number]) => ({
    effect: `has a faulty configuration for ${labelOf(server)}`,
    message: text,
    fix,
  }),
  "query-fails": (server: NodeServer, database: string) => ({
    effect: `cannot check the extensions and collations of ${labelOf(server)}`,
    message: `The query in database ${database} fails`,
    fix: "Let the user postgres connect to it through the local socket",
  }),
  "not-durable": (server: NodeServer, name: string) => ({
    effect: `can lose commits of ${labelOf(server)}`,
    message: `${name} is ${settingOf(server, name)}`,
    fix: `Set ${name} = on, and reload PostgreSQL`,
  }),
  "version-differs": (name: string, both: Both) => ({
    message: versionText(name, both),
    fix: "Install the same version on both nodes",
  }),
  "collation-differs": (name: string, both: Both, older: string) => {
    const then = older === both.standby.node ? "" : ` ${reindexText(both.standby.node, both.isReplicated)}`;
    const { fix, repair } =
      fixWith`To upgrade ${older} too, ${{ kind: "show", what: "maintenance", name: older }}.${then}`;
    const effect = both.isReplicated
      ? "must be rebuilt before clients are served"
      : "can return wrong results";
    const message = `${versionText(name, both)}. With another collation version, indexes on text ${effect}`;
    return { message, fix: fix.replace(/\.$/, ""), repair };
  },
  "setting-differs": (name: string, { primary, standby, isReplicated }: Both) => ({
    message: `${name} is ${settingText(standby, name)}, but ${settingText(primary, name)}`,
    fix: `Set the same value on both nodes${isReplicated ? ", and apply it. ALTER SYSTEM changes only one node" : ""}`,
  }),
  "setting-missing": (name: string, primary: string) => ({
    message: `${name} is set only on ${primary}`,
    fix: "Set it on both nodes",
  }),
  "rules-differ": (primary: NodeServer, kind: RuleKind, extra?: { node: string; at: string }) => {
    const detail = extra ? `only ${extra.node} has the rule at ${extra.at}` : "their order is not the same";
    return {
      effect: `does not admit the same clients to ${labelOf(primary)} as ${primary.node}`,
      message: `The rules in ${kind === "ident" ? "pg_ident" : "pg_hba"}.conf differ (${detail})`,
      fix: "Make them the same on both nodes, and reload PostgreSQL",
    };
  },
  "other-ca": ({ primary, standby }: Both) => ({
    message: `Its TLS certificate is from another CA (${standby.certificate?.issuer}) than that of ${primary.node} (${primary.certificate?.issuer})`,
    fix: "Use certificates from the same CA on both nodes",
  }),
  "client-ca-missing": (primary: string) => ({
    message: `Its ssl_ca_file lacks a CA that ${primary} accepts client certificates from`,
    fix: "Use the same file on both nodes",
  }),
  missing: ({ node, kind, name }: Requirement, isData: boolean) => ({
    message: `The ${kind} ${name} is missing on ${node}`,
    fix: isData ? "Keep tablespaces on the group's disks" : requirementFixes[kind],
  }),
});

export function postgresObstacles(policy: MscsPolicy, reports: Reports): NodeFinding[] {
  return serversOf(policy, reports).flatMap((servers) => {
    const { group, all, primary, standby } = servers;
    const both = primary && standby && { ...servers, primary, standby };
    return [
      ...all.flatMap((server) => [...ownFaults(server), ...durability(server, servers)]),
      ...(both ? comparisons.flatMap((compare) => compare(both)) : []),
    ].map(({ severity = "error", text, ...difference }) => ({
      ...difference,
      group: group.name,
      severity,
      text: say("breaks-clients", servers, { severity, text }),
    }));
  });
}

function ownFaults(server: NodeServer): Difference[] {
  const { node, faults } = server;
  const unchecked = server.unchecked.slice(0, 3);
  return [
    ...faults.map((fault) => ({ node, text: say("faulty-configuration", server, fault) })),
    ...unchecked.map(
      (database): Difference => ({ node, severity: "warn", text: say("query-fails", server, database) }),
    ),
  ];
}

function durability(server: NodeServer, { resource, primary }: Servers): Difference[] {
  const isSynchronous = resource.type === "replicatedPostgresql" && resource.synchronous;
  return ["fsync", ...(isSynchronous ? ["synchronous_commit"] : [])]
    .filter((name) => server === primary || !primary?.sharedSettings.includes(name))
    .filter((name) => ["off", "local"].includes(settingOf(server, name)))
    .map((name) => ({ node: server.node, text: say("not-durable", server, name) }));
}

/** The major version on a shared disk is compared with its data, in `checks/prerequisites.ts`. */
function versions(both: Both): Difference[] {
  const { primary, standby } = both;
  const { node } = standby;
  return Object.entries(primary.versions).flatMap(([name, wanted]): Difference[] => {
    const found = standby.versions[name] ?? wanted;
    if (found === wanted) return [];
    if (name === "PostgreSQL") return [{ node, text: say("version-differs", name, both) }];
    const older = found.localeCompare(wanted, "en", { numeric: true }) < 0 ? node : primary.node;
    return [{ node, text: say("collation-differs", name, both, older), awaitsUpgrade: older }];
  });
}

function settings(both: Both): Difference[] {
  const { primary, standby, isReplicated } = both;
  return [...postgresSettings.keys()]
    .filter((name) => !primary.sharedSettings.includes(name) && !(isReplicated && isRaisedOnReplica(name)))
    .filter((name) => breaksClients(name, both))
    .map((name) => ({ node: standby.node, text: say("setting-differs", name, both) }));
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
  const libraries = primary.requirements.filter(({ kind }) => kind === "library");
  return Object.keys(primary.settings).flatMap((name): Difference[] => {
    const [prefix = "", rest] = name.split(".");
    if (rest === undefined || harmlessModule.test(prefix)) return [];
    if (Object.hasOwn(standby.settings, name) || primary.sharedSettings.includes(name)) return [];
    const isModule = libraries.some((library) => library.name.includes(prefix));
    return [
      {
        node: standby.node,
        severity: isModule ? "warn" : "error",
        text: say("setting-missing", name, primary.node),
      },
    ];
  });
}

function accessRules({ primary, standby }: Both): Difference[] {
  return (["hba", "replication", "ident"] as const).flatMap((kind): Difference[] => {
    const [ours, theirs] = [primary, standby].map(({ rules }) => rules[kind]?.map(({ digest }) => digest));
    if (!ours || !theirs || ours.join() === theirs.join()) return [];
    const extra = onNodes([primary, standby], ({ rules }) => rules[kind] ?? []).find(
      ({ digest }) => !ours.includes(digest) || !theirs.includes(digest),
    );
    // Each node's replication rules often name the other node.
    const severity = kind === "replication" ? "warn" : "error";
    return [{ node: standby.node, severity, text: say("rules-differ", primary, kind, extra) }];
  });
}

function serverCa(both: Both): Difference[] {
  const [ours, theirs] = [both.primary.certificate, both.standby.certificate];
  if (!ours || !theirs) return [];
  const isShared = (id: string) =>
    theirs.authorities.some((other) => id.startsWith(other) || other.startsWith(id));
  if (ours.authorities.some(isShared)) return [];
  // Few clients verify a self-signed certificate.
  return [
    { node: both.standby.node, severity: ours.isSelfSigned ? "warn" : "error", text: say("other-ca", both) },
  ];
}

function clientCas({ primary, standby: { node, clientAuthorities: theirs } }: Both): Difference[] {
  const isMissing = theirs && primary.clientAuthorities?.some((id) => !theirs.includes(id));
  return isMissing ? [{ node, text: say("client-ca-missing", primary.node) }] : [];
}

/** A takeover changes nothing about what both nodes lack. */
function requirements({ all, group, isReplicated }: Both): Difference[] {
  const mayBeMounted = group.resources.some(({ type }) =>
    ["ocf", "genericScript", "genericService"].includes(type),
  );
  const needed = onNodes(all, (server) => server.requirements);
  const present = needed.filter(({ isPresent }) => isPresent).map(({ name }) => name);
  return needed
    .filter(({ name, isPresent }) => !isPresent && present.includes(name))
    .map((item) => {
      const isData = item.kind === "tablespace" && !isReplicated;
      return {
        node: item.node,
        severity: isData && mayBeMounted ? "warn" : "error",
        text: say("missing", item, isData),
      };
    });
}
