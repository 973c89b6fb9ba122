/** Finds what a physical copy lacks: the rows of unlogged tables, replication slots, and the files of extensions. */
import { error } from "../../../fixes/finding.ts";
import { defineMessages, formatList } from "../../../fleet/index.ts";
import type { Source } from "../fields.ts";
import type { DatabaseCatalog, MoveIn, SourceDatabase } from "./facts.ts";
import { type Difference, isLeftBehind, leaveBehindHint, sqlIdentifier } from "./findings.ts";

const statementsMax = 10;

const say = defineMessages({
  unreadable: (database: string, cause: string, { user }: Source) =>
    error(
      `The source's database ${database} cannot be checked: ${cause}.`,
      `In the source's pg_hba.conf, admit ${user} from both nodes to "all,replication". If it may not connect, run there: GRANT CONNECT ON DATABASE ${sqlIdentifier(database)} TO ${sqlIdentifier(user)};`,
    ),
  unlogged: (database: string, relations: DatabaseCatalog["unlogged"]) => {
    const statements = relations
      .slice(0, statementsMax)
      .map(({ name, isSequence }) => `ALTER ${isSequence ? "SEQUENCE" : "TABLE"} ${name} SET LOGGED;`);
    return error(
      `The database ${database} has unlogged tables or sequences, which would be empty on the pair: ${formatList(relations.map(({ name }) => name))}.`,
      `In that database on the source, run: ${statements.join(" ")}${relations.length > statementsMax ? " Do the same for the others." : ""} If they may be emptied, ${leaveBehindHint("unlogged", database)}.`,
    );
  },
  slot: (name: string, isLogical: boolean) =>
    error(
      `The source has the ${isLogical ? "logical" : "physical"} replication slot ${name}, which cannot be copied.`,
      `If nothing uses it, run on the source: SELECT pg_drop_replication_slot('${name}'); If you will create it again after the cutover, once its consumer has read everything, ${leaveBehindHint("slot", name)}.`,
    ),
  "extension-missing": (name: string, version: string, node: string) =>
    error(
      `The source uses version ${version} of the extension ${name}, which ${node} lacks.`,
      "Install that version or a newer one on both nodes.",
    ),
  "files-missing": (files: string[], node: string) =>
    error(
      `The source's functions or text search dictionaries use ${formatList(files)}, which ${node} lacks.`,
      "Install these files on both nodes.",
    ),
});

function databaseDifferences(
  { name, isTemplate, catalog, error: cause }: SourceDatabase,
  setup: MoveIn,
): Difference[] {
  const { source, installation } = setup;
  // No application runs in a template, and its copy is checked before the cutover.
  if (catalog === null) return isTemplate ? [] : [say("unreadable", name, cause ?? "no answer", source)];
  const missing = catalog.extensions.filter(
    (used) => !installation.extensions.some((own) => own.name === used.name && own.version === used.version),
  );
  const losesRows = catalog.unlogged.length > 0 && !isLeftBehind(source, "unlogged", name);
  return [
    ...(losesRows ? [say("unlogged", name, catalog.unlogged)] : []),
    ...missing.map((used) => say("extension-missing", used.name, used.version, installation.node)),
  ];
}

export function contentDifferences(setup: MoveIn): Difference[] {
  const { source, server, data, installation } = setup;
  const { node, missingFiles } = installation;
  return [
    ...data.databases.flatMap((database) => databaseDifferences(database, setup)),
    ...(missingFiles.length > 0 ? [say("files-missing", missingFiles, node)] : []),
    ...server.slots
      .filter(({ name }) => !isLeftBehind(source, "slot", name))
      .map(({ name, isLogical }) => say("slot", name, isLogical)),
  ];
}
