/** The verifier detects any change to an export, and reports the right line. */
import { hash } from "node:crypto";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import {
  type AuditRecord,
  type ExportFormat,
  genesisHash,
  HashTree,
  headerRow,
  linkEvents,
  ocsfFile,
  partHeaderRow,
  partRow,
  recordRow,
  rowEnd,
  sealRow,
  verifyExport,
} from "./index.ts";

const sha256 = (text: string) => hash("sha256", text, "hex");
const names = ["Ann", "Zoë", "=1+1", 'a "b", c', "line\nbreak", "'", ""];
const events = Array.from({ length: 30 }, (_, index) => ({
  at: 1_795_000_000_000 + index * 7_013,
  actor: { kind: "user" as const, id: `u${index}`, name: names[index % names.length] ?? "" },
  action: "wlbs.state",
  object: { kind: "wlbs-host", name: `web-${index}` },
  outcome: "done" as const,
  detail: index % 3 === 0 ? {} : { from: "converged", to: "draining", said: names[index % names.length] },
}));
const log = linkEvents(events, { seq: 0, hash: genesisHash }, sha256);
const tree = new HashTree(sha256);
for (const record of log) tree.add(record.hash);
const proof = { ...(events[0] as (typeof events)[0]), action: "audit.export", detail: { root: tree.root() } };
const whole = [...log, ...linkEvents([proof], log.at(-1) as AuditRecord, sha256)];
const head = whole.at(-1)?.hash ?? "";

function rowsOf(format: ExportFormat, isPart: boolean): string[] {
  const rows = whole.map((record) => recordRow(format, record));
  const seal = { exportedAt: 5, count: whole.length, head };
  const all = isPart
    ? [
        partHeaderRow(format),
        ...[...rows, sealRow(format, { ...seal, version: 2 }, sha256)].map((row) => partRow(format, row, "")),
      ]
    : [headerRow(format), ...rows, sealRow(format, seal, sha256)];
  return all.map((row) => row + rowEnd(format));
}

const files = (["csv", "ndjson"] as const).flatMap((format) => [rowsOf(format, false), rowsOf(format, true)]);
const ocsf: string[] = [];
for await (const row of ocsfFile(rowsOf("ndjson", true))) if (row !== "") ocsf.push(row);
files.push(ocsf);
const span = fc.record({ at: fc.nat(), length: fc.integer({ min: 1, max: 400 }) });
const damage = fc.oneof(
  fc.record({ kind: fc.constant("edit"), at: fc.nat(), text: fc.string({ minLength: 1, maxLength: 1 }) }),
  fc.record({ kind: fc.constant("insert"), at: fc.nat(), text: fc.string({ minLength: 1, maxLength: 40 }) }),
  span.map((what) => ({ kind: "delete", text: "", ...what })),
  fc.record({ kind: fc.constant("cut"), at: fc.nat(), text: fc.constant("") }),
  fc.record({ kind: fc.constant("row"), at: fc.nat(), text: fc.constant("") }),
  fc.record({ kind: fc.constant("copy"), at: fc.nat(), text: fc.constant("") }),
);

function damaged(
  rows: readonly string[],
  { kind, at, text, ...rest }: { kind: string; at: number; text: string },
): string {
  const file = rows.join("");
  const where = at % file.length;
  const row = at % rows.length;
  if (kind === "row") return rows.toSpliced(row, 1).join("");
  if (kind === "copy") return rows.toSpliced(row, 0, rows[(row * 7) % rows.length] ?? "").join("");
  if (kind === "cut") return file.slice(0, where);
  const { length = kind === "edit" ? 1 : 0 } = rest as { length?: number };
  return file.slice(0, where) + text + file.slice(where + length);
}

/** The first line of the row that contains the first difference. */
function firstChangedLine(rows: readonly string[], changed: string): number {
  const file = rows.join("");
  let same = 0;
  while (same < file.length && file[same] === changed[same]) same++;
  let begin = 0;
  let line = 1;
  for (const row of rows) {
    if (begin + row.length > same) break;
    begin += row.length;
    line += row.split("\n").length - 1;
  }
  return line;
}

it("accepts unmodified files", async () => {
  for (const rows of files) expect(await verifyExport(rows, { sha256 })).toMatchObject({ ok: true, head });
});

it("detects 1,000 edits, insertions, deletions and truncations", async () => {
  const property = fc.property(fc.constantFrom(...files), damage, async (rows, what) => {
    const changed = damaged(rows, what);
    fc.pre(changed !== rows.join(""));
    const verdict = await verifyExport([changed], { sha256 });
    expect(verdict.ok).toBe(false);
    if (!verdict.ok) expect(verdict.line).toBe(firstChangedLine(rows, changed));
  });
  await fc.assert(property, { numRuns: 1_000 });
});
