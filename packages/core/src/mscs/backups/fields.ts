/** How a group is backed up: by Bulkhead, or by the admin's own tool, whose last result Bulkhead reads. */

import {
  defaultsTo,
  defineMessages,
  type Field,
  type IntentOf,
  optional,
  required,
  valueIn,
} from "../../fleet/index.ts";
import { checkCommand, commandFields, userField, type WrittenCommand } from "../../probes/program-fields.ts";
import { secretOnly } from "../databases/fields.ts";
import { defaultBackupDirectory } from "./managed.ts";

/** A weekly backup, and a day to spare. */
export const usualMaxAgeHours = 192;
/** A daily backup, and six hours to spare. */
const dailyMaxAgeHours = 30;

const [commandField, argsField] = commandFields;

const word = (says: string) =>
  ({
    kind: "text",
    length: [1, 255],
    pattern: { source: "^\\w[\\w.+/=-]*$", says },
    values: "a name",
  }) as const;

const s3Fields = [
  {
    name: "endpoint",
    title: "S3 endpoint",
    help: "The host name of the S3 service, which must serve HTTPS. Add a port if it is not 443.",
    kind: "text",
    length: [1, 255],
    pattern: {
      source: "^[A-Za-z0-9][\\w.-]*(:\\d{1,5})?$",
      says: "write a host name and optionally a port, for example s3.eu-central-1.amazonaws.com",
    },
    values: "`HOST` or `HOST:PORT`",
    ...required,
  },
  {
    name: "bucket",
    title: "Bucket",
    help: "It must exist.",
    ...word("write the bucket's name"),
    ...required,
  },
  {
    name: "region",
    title: "Region",
    help: "The bucket's region.",
    ...word("write a region, for example eu-central-1"),
    ...defaultsTo("us-east-1"),
  },
  {
    name: "accessKey",
    title: "Access key ID",
    help: "It needs to list, read, write and delete the bucket's objects.",
    ...word("write the ID of an access key"),
    ...required,
  },
  { name: "secretKey", title: "Secret access key", help: "The key's secret.", ...secretOnly, ...required },
  {
    name: "caFile",
    title: "CA certificate",
    help: "A file on both nodes and on the backup machine, if the system doesn't trust the endpoint's certificate.",
    kind: "path",
    ...optional,
  },
] as const satisfies readonly Field[];

const managedFields = [
  {
    name: "machine",
    title: "Backup machine",
    help: "Bulkhead then backs the replicated database up with pgBackRest. This machine takes the backups, stores them and tests them. It can be any enrolled machine outside the front tier, except a node of this pair.",
    kind: "node",
    ...optional,
    isSparse: true,
  },
  {
    name: "encryptionKey",
    title: "Encryption key",
    help: "The repository's key, which cannot be changed. Keep a copy outside the fleet, because no backup can be restored without it.",
    ...secretOnly,
    ...optional,
    isSparse: true,
  },
  {
    name: "directory",
    title: "Directory",
    help: "The repository's directory on the backup machine, or in the bucket.",
    kind: "path",
    defaultText: `${defaultBackupDirectory}, or the top of the bucket`,
    ...optional,
    isSparse: true,
  },
  {
    name: "s3",
    title: "S3 storage",
    help: "Stores the backups there instead of on the backup machine.",
    kind: "object",
    fields: s3Fields,
    ...optional,
    isSparse: true,
  },
  {
    name: "dailyAt",
    title: "Time of day",
    help: "When the daily backup begins, in the backup machine's time zone. Sunday's is full, and the others are differential.",
    kind: "text",
    length: [5, 5],
    pattern: { source: "^([01]\\d|2[0-3]):[0-5]\\d$", says: "write a time such as 02:30" },
    values: "`HH:MM`",
    ...defaultsTo("02:30"),
    isSparse: true,
  },
  {
    name: "keepDays",
    title: "Days to keep",
    help: "You can restore any point in time within this many days.",
    kind: "number",
    range: [1, 3_650],
    ...defaultsTo(14),
    isSparse: true,
  },
  {
    name: "testEveryDays",
    title: "Days between restore tests",
    help: "With 0, the backup is tested only on request.",
    kind: "number",
    range: [0, 365],
    ...defaultsTo(7),
    isSparse: true,
  },
] as const satisfies readonly Field[];

/** With the defaults that a policy omits. */
export const scheduleOf = (
  backup: object,
): Record<"keepDays" | "testEveryDays", number> & { dailyAt: string } =>
  Object.fromEntries(managedFields.map((field) => [field.name, valueIn(field, backup)])) as never;

const backupFields = [
  ...managedFields,
  {
    name: "stanza",
    title: "Stanza",
    help: "The database's stanza in pgBackRest.",
    kind: "text",
    length: [1, 128],
    pattern: { source: "^\\w[\\w.-]*$", says: "write the name of a stanza, for example sql" },
    values: "a name",
    ...optional,
    empty: "the one in archive_command, or PAIR-GROUP with a backup machine",
  },
  {
    ...commandField,
    help: "Instead of pgBackRest: a program on both nodes that prints the time of the last good backup, and fails if the latest one did.",
    ...optional,
  },
  argsField,
  { ...userField, help: "The user that the program or pgBackRest runs as.", fallback: "postgres" },
  {
    name: "maxAgeHours",
    title: "Maximum age",
    help: "An older backup raises an alert.",
    kind: "number",
    range: [1, 8_784],
    unit: "h",
    ...optional,
    usual: ({ machine }: { machine?: string }): number => (machine ? dailyMaxAgeHours : usualMaxAgeHours),
    defaultText: `${dailyMaxAgeHours} with a machine, otherwise ${usualMaxAgeHours}`,
  },
] as const satisfies readonly Field[];

const say = defineMessages({
  "no-command": () => ({ message: "args has no effect without a command", fix: "Add the command." }),
  "two-sources": () => ({ message: "a backup has only one source", fix: "Keep either stanza or command." }),
  "no-machine": (field: string) => ({
    message: `${field} has no effect without a machine`,
    fix: "Name the machine that takes the backups, such as the pair's witness.",
  }),
  "no-key": () => ({
    message: "backups need an encryptionKey",
    fix: "Name a secret, or let bulkhead database backup set them up.",
  }),
  "own-tool": () => ({
    message: "command and user are for your own backup tool",
    fix: "Remove either them or machine.",
  }),
});

function checkSource({ stanza, command, ...rest }: Partial<WrittenCommand> & { stanza?: string }) {
  if (!command) return rest.args ? [say("no-command")] : [];
  return stanza ? [say("two-sources")] : checkCommand({ command, ...rest });
}

type Written = Parameters<typeof checkSource>[0] & Record<string, unknown>;

function checkBackup(written: Written): ReturnType<typeof checkSource> {
  if (written["machine"] === undefined) {
    const stray = managedFields.find(({ name, fallback }) => (written[name] ?? fallback) !== fallback);
    return stray ? [say("no-machine", stray.name)] : checkSource(written);
  }
  if (written.command || written.args || (written.user ?? "postgres") !== "postgres")
    return [say("own-tool")];
  return written["encryptionKey"] === undefined ? [say("no-key")] : [];
}

function backupText(backup: IntentOf<typeof backupFields>): string {
  const { stanza, command, args, user, maxAgeHours, machine, s3, directory, encryptionKey } = backup;
  const age = `at most ${maxAgeHours} h old`;
  const named = stanza ? ` stanza ${stanza}` : "";
  if (!machine)
    return `${command ? [command, ...(args ?? [])].join(" ") : `pgBackRest${named}`} as ${user}, ${age}`;
  const { dailyAt, keepDays, testEveryDays } = scheduleOf(backup);
  const place = s3
    ? `${s3.endpoint}/${s3.bucket}${directory ?? ""} (${[s3.region, s3.accessKey, s3.secretKey, s3.caFile].filter(Boolean).join(", ")})`
    : (directory ?? defaultBackupDirectory);
  const tests = testEveryDays === 0 ? "tested on request" : `tested every ${testEveryDays} days`;
  return `backups by ${machine} in ${place}${named}, encrypted with ${encryptionKey}, daily at ${dailyAt}, kept for ${keepDays} days, ${tests}, ${age}`;
}

export const backupField = {
  name: "backup",
  title: "Backup",
  help: "How the database is backed up, or how the last backup of your own tool is checked. Only setting or removing `machine` restarts the database.",
  kind: "object",
  fields: backupFields,
  check: checkBackup,
  text: backupText,
  ...optional,
  empty: "pgBackRest, if archive_command runs it",
  isSparse: true,
} as const satisfies Field;
