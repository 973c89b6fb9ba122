/** The text of pgBackRest's configuration files. */
import { backupPort, type Repository } from "../../fleet/index.ts";
import { keptDifferentials } from "./room.ts";
import { hasFeature } from "./versions.ts";

/** The directories of pgBackRest's configuration and keys, of its locks, and of PostgreSQL's sockets. */
type Directories = Record<"config" | "work" | "sockets", string>;

type Options = [name: string, value: string | number][];

/** A repository with its secrets. `database` is null on its backup machine. */
export interface StanzaMember {
  repository: Repository;
  database: { data: string; major: number } | null;
}

export const backupTlsFiles = ({ config }: Directories): Record<"caCert" | "cert" | "key", string> => ({
  caCert: `${config}/backup-ca.crt`,
  cert: `${config}/backup.crt`,
  key: `${config}/backup.key`,
});

function section(title: string, options: Options): string {
  const lines = options.map(([name, value]) => {
    // The format has no quoting. The value may be a secret, so the error doesn't show it.
    if (/\p{Cc}|^\s|\s$|^$/u.test(String(value)))
      throw new Error(
        `pgBackRest's option ${name} cannot be empty, have a line break, or begin or end with a space.`,
      );
    return `${name}=${value}\n`;
  });
  return `\n[${title}]\n${lines.join("")}`;
}

function tlsOptions(prefix: string, paths: Directories): Options {
  const { caCert, cert, key } = backupTlsFiles(paths);
  return [
    [`${prefix}-ca-file`, caCert],
    [`${prefix}-cert-file`, cert],
    [`${prefix}-key-file`, key],
  ];
}

function hostOptions(prefix: string, address: string, paths: Directories): Options {
  return [
    [prefix, address],
    [`${prefix}-type`, "tls"],
    [`${prefix}-port`, backupPort],
    ...tlsOptions(prefix, paths),
  ];
}

function s3Options({ s3 }: Repository): Options {
  if (s3 === null) return [];
  return [
    ["repo1-type", "s3"],
    ["repo1-s3-endpoint", s3.endpoint],
    ["repo1-s3-bucket", s3.bucket],
    ["repo1-s3-region", s3.region],
    ["repo1-s3-key", s3.accessKey],
    ["repo1-s3-key-secret", s3.secretKey],
    // Unlike a host name for each bucket, this needs no DNS record and no wildcard certificate.
    ["repo1-s3-uri-style", "path"],
    ...(s3.caFile === null ? [] : ([["repo1-storage-ca-file", s3.caFile]] satisfies Options)),
  ];
}

function stanzaOptions({ repository, database }: StanzaMember, paths: Directories, version: string): Options {
  const { s3, machine, directory, encryptionKey, keepDays, port } = repository;
  const storage: Options = [
    ["repo1-path", directory.replace(/(?<=.)\/+$/, "")],
    ["repo1-cipher-type", "aes-256-cbc"],
    ["repo1-cipher-pass", encryptionKey],
    ...s3Options(repository),
  ];
  if (database === null)
    return [
      ...storage,
      ["repo1-retention-full-type", "time"],
      ["repo1-retention-full", keepDays],
      ...(hasFeature(version, "bundles") ? ([["repo1-bundle", "y"]] satisfies Options) : []),
      hasFeature(version, "blocks") ? ["repo1-block", "y"] : ["repo1-retention-diff", keptDifferentials],
    ];
  return [
    ...(s3 ? storage : hostOptions("repo1-host", machine.address, paths)),
    ["pg1-path", database.data],
    ["pg1-port", port],
    ["pg1-socket-path", paths.sockets],
  ];
}

/** The machines that may connect to this one, each with its stanzas. With S3, the nodes don't connect to the backup machine. */
export function pgBackRestClients(repositories: readonly Repository[], own: string): Map<string, string[]> {
  const clients = new Map<string, string[]>();
  for (const { machine, nodes, s3, stanza } of repositories) {
    for (const { node } of machine.node !== own ? [machine] : s3 ? [] : nodes)
      clients.set(node, [...(clients.get(node) ?? []), stanza]);
  }
  return clients;
}

/** A command waits this long for a node that is down, and then continues with the other one. */
const nodeTimeout: Options[number] = ["io-timeout", 15];

export function pgBackRestConfig(
  { node: own, paths }: { node: string; paths: Directories },
  members: readonly StanzaMember[],
  version: string,
): string {
  const repositories = members.map(({ repository }) => repository);
  return [
    "# Written by bulkhead-agent from the fleet file. Changes are overwritten.\n",
    section("global", [
      ["lock-path", `${paths.work}/lock`],
      ["spool-path", `${paths.work}/spool`],
      ["log-level-file", "off"],
      ["compress-type", "zst"],
      ["start-fast", "y"],
      ["tls-server-address", "*"],
      ["tls-server-port", backupPort],
      ...tlsOptions("tls-server", paths),
      ...[...pgBackRestClients(repositories, own)].map(([node, stanzas]): Options[number] => [
        "tls-server-auth",
        `${node}=${stanzas.join()}`,
      ]),
    ]),
    ...["stanza-create", "stanza-upgrade"].map((command) => section(`global:${command}`, [nodeTimeout])),
    // The database's node does most of the work, at a low priority, so this machine's cores don't matter.
    section("global:backup", [nodeTimeout, ["process-max", 4]]),
    // A primary's shutdown waits for its archiver.
    section("global:archive-push", [["io-timeout", 10]]),
    ...members.map((member) => section(member.repository.stanza, stanzaOptions(member, paths, version))),
  ].join("");
}

/** Lists both nodes, because pgBackRest finds the primary. */
export function stanzaNodesConfig(
  { stanza, nodes, port }: Repository,
  data: string,
  paths: Directories,
): string {
  return section(
    stanza,
    nodes.flatMap(
      ({ address }, index): Options => [
        ...hostOptions(`pg${index + 1}-host`, address, paths),
        [`pg${index + 1}-path`, data],
        [`pg${index + 1}-port`, port],
        [`pg${index + 1}-socket-path`, paths.sockets],
      ],
    ),
  );
}

/** The directories of the repositories on that machine's own disks. */
export function directoriesStoredOn(repositories: readonly Repository[], own: string): string[] {
  const stored = repositories.filter(({ machine, s3 }) => machine.node === own && s3 === null);
  return [...new Set(stored.map(({ directory }) => directory))];
}
