/** `bulkhead audit verify`, which checks files without any controller; `check` and `accept`, for the log in the database. */
import { hash } from "node:crypto";
import fs from "node:fs";
import {
  type ChainVerdict,
  CheckpointWalk,
  checkContinuation,
  type VerifyOptions,
  verifyExport,
} from "@bulkhead/core/audit";
import { plural } from "@bulkhead/core/format";
import type { Command } from "commander";
import { type Checkpoints, readCheckpoints } from "../checkpoint-files.ts";
import { Failure } from "../failure.ts";
import { print, timeText } from "../output.ts";
import type { Session } from "../session.ts";

export function addChecks(audit: Command, session: Session): void {
  audit
    .command("verify")
    .description("check exported files offline; names the first bad record")
    .argument("<file...>", "several: each must continue the one before it")
    .option(
      "--head <seq:hash>",
      "also expect this record at the end: finds a cut-off tail that was sealed again",
    )
    .option(
      "--checkpoints <file...>",
      "what a target has kept, as any text or .gz: finds a log that was cut off or rewritten",
    )
    .option("--key <key>", "only checkpoints with this key count; without --checkpoints, those in the export")
    .action((files: string[], options: Known) => verify(session, files, options));
  audit
    .command("check")
    .description("check the whole log in the database now, and sign a checkpoint")
    .action(async () => {
      const found = await session.api().audit.check.mutate();
      if (found.fault) process.exitCode = 1;
      print(session.json(), found, ({ fault, acceptedSeq, key, checkpoint }) => {
        if (fault) return `NOT intact. ${fault.why}\n${fault.cure}`;
        const since = acceptedSeq === null ? "" : ` since a fault was accepted at record ${acceptedSeq}`;
        return `Intact${since}.\nKey: ${key}\nCheckpoint: ${checkpoint}`;
      });
    });
  audit
    .command("accept")
    .description("after a fault, such as a restored backup: go on with the log as it is")
    .requiredOption("--reason <text>", "why the log has changed")
    .action(async ({ reason }: { reason: string }) => {
      const done = await session.api().audit.accept.mutate({ reason });
      print(session.json(), done, ({ acceptedSeq }) => `The log is accepted up to record ${acceptedSeq}.`);
    });
}

/** What is known of the log from elsewhere. */
interface Known {
  head?: string;
  checkpoints?: string[];
  key?: string;
}

async function verify(session: Session, files: readonly string[], known: Known): Promise<void> {
  const { head, key, checkpoints: kept = key === undefined ? [] : files } = known;
  const missing = [...files, ...kept].find((file) => !fs.existsSync(file) || fs.statSync(file).isDirectory());
  if (missing !== undefined) throw new Failure(`There is no file ${missing}.`, { exitCode: 2 });
  const expected = head === undefined ? undefined : parseHead(head);
  const signed = kept.length === 0 ? null : await readCheckpoints(kept, key);
  const checkpoints = new CheckpointWalk(signed?.genuine ?? []);
  const verdicts: ChainVerdict[] = [];
  for (const file of files) {
    const expectHead = file === files.at(-1) ? expected : undefined;
    const verdict = await verifyFile(file, verdicts.at(-1), {
      checkpoints,
      ...(expectHead && { expectHead }),
    });
    verdicts.push(verdict);
    const isOne = files.length === 1;
    if (!session.json()) print(false, verdict, (each) => `${isOne ? "" : `${file}: `}${verdictText(each)}`);
    if (verdict.ok) continue;
    process.exitCode = 1;
    break;
  }
  const cover = signed && verdicts.every(({ ok }) => ok) ? coverOf(checkpoints, signed) : null;
  const all = verdicts.map((verdict) => ({ ...verdict, ...(cover && { checkpoints: cover }) }));
  if (session.json()) print(true, files.length === 1 ? all[0] : all, String);
  else if (cover) print(false, cover, coverText);
}

/** How far checkpoints vouch for files that are intact. */
interface Cover {
  key: string;
  matched: number;
  signedSeq: number;
  signedAt: number;
  /** The last record that a checkpoint has which is newer than the export. */
  laterSeq: number | null;
  ignored: number;
}

function coverOf({ met, ahead }: CheckpointWalk, { key, ignored }: Checkpoints): Cover {
  const last = met.at(-1);
  if (!last)
    throw new Failure(
      "No checkpoint is about a record of this export, so they prove nothing. Verify a new export of the whole log.",
    );
  return {
    key,
    matched: met.length,
    signedSeq: last.seq,
    signedAt: last.at,
    laterSeq: ahead[0]?.seq ?? null,
    ignored,
  };
}

function coverText({ key, matched, signedSeq, signedAt, laterSeq, ignored }: Cover): string {
  return [
    `Signed up to record ${signedSeq} (${timeText(signedAt)}) by ${plural(matched, "checkpoint")} with the key ${key}.`,
    ...(laterSeq === null
      ? []
      : [
          `The log goes on to record ${laterSeq} at least. If this export should be up to date, it was cut off.`,
        ]),
    ...(ignored === 0 ? [] : [`Ignored: ${plural(ignored, "checkpoint")} that this key has not signed.`]),
  ].join("\n");
}

async function verifyFile(
  file: string,
  before: ChainVerdict | undefined,
  known: Omit<VerifyOptions, "sha256">,
): Promise<ChainVerdict> {
  const chunks: AsyncIterable<string> = fs.createReadStream(file, { encoding: "utf8" });
  const sha256 = (text: string) => hash("sha256", text, "hex");
  const verdict = await verifyExport(chunks, { sha256, ...known });
  const reason = before?.ok && verdict.ok ? checkContinuation(before, verdict) : null;
  return reason === null ? verdict : { ok: false, seq: 1, line: 1, reason };
}

function parseHead(text: string): { seq: number; hash: string } {
  const [, seq, hash] = /^(\d+):([0-9a-f]{64})$/.exec(text) ?? [];
  if (seq === undefined || hash === undefined)
    throw new Failure("Give --head as seq:hash, as the audit page shows it.", { exitCode: 2 });
  return { seq: Number(seq), hash };
}

function verdictText(verdict: ChainVerdict): string {
  if (verdict.ok && verdict.part)
    return `Intact: ${verdict.count} records. All belong to the log whose record ${verdict.part.to} has the hash ${verdict.head}.`;
  if (verdict.ok) return `Intact: ${verdict.count} records, head ${verdict.head}.`;
  return `NOT intact at record ${verdict.seq} (line ${verdict.line}): ${verdict.reason}.`;
}
