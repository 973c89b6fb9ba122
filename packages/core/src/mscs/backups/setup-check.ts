/** Judges the machines of a new repository, before a plan turns archiving on. */
import { defineMessages, formatList, type Repository, render } from "../../fleet/index.ts";
import { bytes } from "../../format/format.ts";
import type { DatabaseAnswer, DatabaseFinding } from "../databases/messages.ts";
import { repositoryBytes, reserveOf, roomForCopy } from "./room.ts";
import { firstVersionWith, hasFeature, versionTrouble } from "./versions.ts";

export interface BackupSetup {
  repository: Repository;
  /** Those that have answered. */
  machines: (DatabaseAnswer<"backupCheck"> & { node: string })[];
  dataBytes: number;
  hasTests: boolean;
}

const otherDisk = "Enlarge that disk, or choose another backup.directory or backup.machine.";

const say = defineMessages({
  "address-endpoint": (nodes: string[]) => ({
    message: `pgBackRest on ${formatList(nodes)} ignores the IP addresses in a certificate, so it would reject the S3 endpoint's.`,
    fix: `Name the endpoint by a host name that is in its certificate, or install pgBackRest ${firstVersionWith("certifiedAddresses")} or newer.`,
  }),
  "no-room": ({ machine, directory }: Repository, free: number, needed: number) => ({
    message: `${machine.node} has ${bytes(free)} free for ${directory}, but the first backup and its test need about ${bytes(needed)}.`,
    fix: otherDisk,
  }),
  "little-room": ({ machine, directory, keepDays }: Repository, free: number, needed: number) => ({
    message: `${machine.node} has ${bytes(free)} free for ${directory}, but the backups of ${keepDays} days need about ${bytes(needed)}, and more for the WAL.`,
    fix: `${otherDisk} Or lower backup.keepDays.`,
  }),
});

export function backupSetupFindings({
  repository,
  machines,
  dataBytes,
  hasTests,
}: BackupSetup): DatabaseFinding[] {
  const findings: DatabaseFinding[] = [];
  const trouble = versionTrouble(machines);
  if (trouble) findings.push({ isError: true, ...render(trouble) });
  const old = machines.flatMap(({ node, version }) =>
    version && !hasFeature(version, "certifiedAddresses") ? node : [],
  );
  if (old.length > 0 && /^[\d.]+(:\d+)?$/.test(repository.s3?.endpoint ?? ""))
    findings.push({ isError: true, ...render(say("address-endpoint", old)) });
  const { disk, version } = machines.find(({ node }) => node === repository.machine.node) ?? {};
  if (!disk) return findings;
  const spare = hasTests ? roomForCopy(dataBytes, disk.bytes) : reserveOf(disk.bytes);
  const all = spare + repositoryBytes(dataBytes, repository.keepDays, hasFeature(version ?? "", "blocks"));
  // Some data compresses to almost nothing.
  const first = spare + dataBytes / 10;
  if (disk.freeBytes < first)
    findings.push({ isError: true, ...render(say("no-room", repository, disk.freeBytes, first)) });
  else if (disk.freeBytes < all)
    findings.push({ isError: false, ...render(say("little-room", repository, disk.freeBytes, all)) });
  return findings;
}
