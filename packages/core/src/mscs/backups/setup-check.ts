/** Judges the machines of a new repository, before a plan turns archiving on. */
import type { Finding } from "../../fixes/finding.ts";
import {
  createRefusal,
  defineMessages,
  formatList,
  type Refusal,
  type RefusalText,
  type Repository,
  render,
  serviceId,
  withPeriod,
} from "../../fleet/index.ts";
import { bytes } from "../../format/format.ts";
import type { DatabaseAnswer } from "../databases/messages.ts";
import { repositoryBytes, reserveOf, roomForCopy } from "./room.ts";
import { firstVersionWith, hasFeature, versionTrouble } from "./versions.ts";

export interface BackupSetup {
  repository: Repository;
  /** Those that have answered. */
  machines: (DatabaseAnswer<"backupCheck"> & { node: string })[];
  /** The others, each with the reason. */
  unanswered: { node: string; why: string }[];
  /** A lower limit, unless `isSizeKnown`. */
  dataBytes: number;
  isSizeKnown: boolean;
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
  unanswered: (id: string, node: string, why: string) => ({
    message: `${node} could not be checked for the backups of ${id}`,
    reason: withPeriod(why),
    fix: "Plan again once it can answer. If you apply this plan, a wrong version of pgBackRest or a lack of room shows only afterward, as a problem.",
  }),
  "size-unknown": (id: string) => ({
    message: `The room for the backups of ${id} could not be checked`,
    reason: "No server has reported the size of every database.",
    fix: "Plan again once the database is running, or compare its size with the free space on the backup machine.",
  }),
});

/** A check that could not run only warns, because a dead machine must not block its own replacement. */
export function backupSetupRefusals(setup: BackupSetup): Refusal[] {
  const { cluster, group, s3 } = setup.repository;
  const id = serviceId(cluster, group);
  const refusal = (severity: Finding["severity"], text: RefusalText): Refusal => ({
    ...createRefusal("B-backup", [["fleet", `mscs.${cluster}.groups.${group}.backup`]], text),
    severity,
  });
  const unchecked = [
    ...setup.unanswered.map(({ node, why }) => say("unanswered", id, node, why)),
    ...(setup.isSizeKnown || s3 ? [] : [say("size-unknown", id)]),
  ];
  return [
    ...backupSetupFindings(setup).map(({ severity, message: reason, fix }) => {
      const message =
        severity === "error" ? `Bulkhead cannot back up ${id}` : `The backups of ${id} may run out of room`;
      return refusal(severity, { message, reason, fix });
    }),
    ...unchecked.map((text) => refusal("warn", render(text))),
  ];
}

export function backupSetupFindings({
  repository,
  machines,
  dataBytes,
  hasTests,
}: Omit<BackupSetup, "unanswered" | "isSizeKnown">): Finding[] {
  const findings: Finding[] = [];
  const trouble = versionTrouble(machines);
  if (trouble) findings.push({ severity: "error", ...render(trouble) });
  const old = machines.flatMap(({ node, version }) =>
    version && !hasFeature(version, "certifiedAddresses") ? node : [],
  );
  if (old.length > 0 && /^[\d.]+(:\d+)?$/.test(repository.s3?.endpoint ?? ""))
    findings.push({ severity: "error", ...render(say("address-endpoint", old)) });
  const { disk, version } = machines.find(({ node }) => node === repository.machine.node) ?? {};
  if (!disk) return findings;
  const spare = hasTests ? roomForCopy(dataBytes, disk.bytes) : reserveOf(disk.bytes);
  const all = spare + repositoryBytes(dataBytes, repository.keepDays, hasFeature(version ?? "", "blocks"));
  // Some data compresses to almost nothing.
  const first = spare + dataBytes / 10;
  if (disk.freeBytes < first)
    findings.push({ severity: "error", ...render(say("no-room", repository, disk.freeBytes, first)) });
  else if (disk.freeBytes < all)
    findings.push({ severity: "warn", ...render(say("little-room", repository, disk.freeBytes, all)) });
  return findings;
}
