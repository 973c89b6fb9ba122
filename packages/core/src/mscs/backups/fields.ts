/** Where Bulkhead reads the time and result of a group's last backup. */
import { defaultsTo, defineMessages, type Field, type IntentOf, optional } from "../../fleet/index.ts";
import { checkCommand, commandFields, userField, type WrittenCommand } from "../../probes/program-fields.ts";

/** A weekly backup, and a day to spare. */
export const usualMaxAgeHours = 192;

const [commandField, argsField] = commandFields;

const backupFields = [
  {
    name: "stanza",
    title: "Stanza",
    help: "The database's stanza in pgBackRest.",
    kind: "text",
    length: [1, 128],
    pattern: { source: "^\\w[\\w.-]*$", says: "write the name of a stanza, for example sql" },
    values: "a name",
    ...optional,
    empty: "the one in archive_command",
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
    ...defaultsTo(usualMaxAgeHours),
  },
] as const satisfies readonly Field[];

const say = defineMessages({
  "no-command": () => ({ message: "args has no effect without a command", cure: "Add the command." }),
  "two-sources": () => ({ message: "a backup has only one source", cure: "Keep either stanza or command." }),
});

function checkSource({ stanza, command, ...rest }: Partial<WrittenCommand> & { stanza?: string }) {
  if (!command) return rest.args ? [say("no-command")] : [];
  return stanza ? [say("two-sources")] : checkCommand({ command, ...rest });
}

export const backupField = {
  name: "backup",
  title: "Backup",
  help: "How the last backup is checked. Changing it restarts nothing.",
  kind: "object",
  fields: backupFields,
  check: checkSource,
  text: ({ stanza, command, args, user, maxAgeHours }: IntentOf<typeof backupFields>): string =>
    `${command ? [command, ...(args ?? [])].join(" ") : `pgBackRest${stanza ? ` stanza ${stanza}` : ""}`} as ${user}, at most ${maxAgeHours} h old`,
  ...optional,
  empty: "pgBackRest, if archive_command runs it",
  later: true,
} as const satisfies Field;
