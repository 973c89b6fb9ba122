/** `npm run bench:backups`: times full backups and restores of 2 GB, and the archiving of WAL, in turns with pgBackRest at its default settings. */
import { join } from "node:path";
import { execute, executeOk } from "@bulkhead/runtime";
import type { Row } from "@bulkhead/testkit/results/rows";
import { tableText } from "@bulkhead/testkit/results/table";
import { asOwner, emptyDirectory, untimed, writeAsOwner } from "../../backups/programs.ts";
import { readStanza } from "../../backups/repository.ts";
import { restoreFiles } from "../../restores/replay.ts";
import { programs, Site, stanza } from "../backup-site.ts";
import { archivingRows } from "./archiving.ts";

const rounds = 3;
/** pgbench writes 15 MB per unit. */
const scale = "135";

const site = new Site();
const { data, context } = site.node;
const [plainDirectory, copyDirectory] = ["plain", "copy"].map((name) =>
  join(context.paths.sockets, name),
) as [string, string];
const plainConfig = join(plainDirectory, "pgbackrest.conf");

function plain(...args: string[]): Promise<string> {
  return asOwner(execute, ["pgbackrest", `--config=${plainConfig}`, "--stanza=plain", ...args]);
}

async function prepare(): Promise<void> {
  site.initdbOptions = [];
  await site.start();
  // This creates the stanza, without which no WAL is archived.
  await backUp();
  await asOwner(execute, [
    `${programs}/pgbench`,
    "-h",
    context.paths.sockets,
    "-iq",
    "-s",
    scale,
    "postgres",
  ]);
  // A backup would wait for the archiver's backlog.
  for (let left = 30; !(await site.mark()).isArchived; left -= 1)
    if (left === 0) throw new Error("The WAL is not archived.");
  await asOwner(execute, ["mkdir", plainDirectory, copyDirectory]);
  // The server archives to Bulkhead's repository, and the wait for a spread checkpoint is not work.
  const options = [
    `repo1-path=${plainDirectory}/repository`,
    `lock-path=${plainDirectory}/lock`,
    `pg1-socket-path=${context.paths.sockets}`,
    "log-level-file=off",
    "archive-check=n",
    "start-fast=y",
  ];
  await writeAsOwner(execute, plainConfig, `[plain]\n${options.join("\n")}\n`);
  await plain(`--pg1-path=${data}`, "stanza-create");
}

async function backUp(): Promise<void> {
  const { code, stderr } = await site.runTimer("full");
  if (code !== 0) throw new Error(`The backup has failed: ${stderr}`);
}

async function restore(): Promise<void> {
  const backup = (await readStanza({ ...context, stanza })).at(-1)?.backups.at(-1);
  if (!backup) throw new Error("There is no backup.");
  await restoreFiles({ ...context, stanza, directory: copyDirectory, programs, major: 0 }, backup);
}

async function secondsOf(work: () => Promise<unknown>): Promise<number> {
  await emptyDirectory(execute, copyDirectory);
  await executeOk(execute, ["sync"], untimed);
  const startedAt = performance.now();
  await work();
  return (performance.now() - startedAt) / 1000;
}

async function compare(
  what: string,
  goal: number,
  sides: Record<"ours" | "theirs", () => Promise<unknown>>,
): Promise<Row> {
  const [ours, values]: [number[], number[]] = [[], []];
  for (let round = 0; round < rounds; round += 1) {
    ours.push(await secondsOf(sides.ours));
    values.push(await secondsOf(sides.theirs));
  }
  const against = { name: "pgBackRest's defaults", values };
  const limits = { judged: "ratio", goal: { atMost: goal }, bound: null } as const;
  return { figure: "backups", what, unit: "s", statistic: "median", ours, against, ...limits, note: "" };
}

try {
  await prepare();
  const rows = [
    await compare("a full backup", 0.27, {
      ours: backUp,
      theirs: () => plain(`--pg1-path=${data}`, "--type=full", "backup"),
    }),
    await compare("a restore of its files", 0.55, {
      ours: restore,
      theirs: () => plain(`--pg1-path=${copyDirectory}/data`, "restore"),
    }),
    ...(await archivingRows(site, rounds)),
  ];
  process.stdout.write(`${tableText(rows)}\n`);
} finally {
  await site.close();
}
