/** Property tests for the hash chain and the export, with arbitrary events and unusual characters. */
import { createHash } from "node:crypto";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  type AuditEvent,
  auditJson,
  type ExportFormat,
  genesisHash,
  headerRow,
  linkEvents,
  parseCsvRow,
  parseEvent,
  recordRow,
  rowEnd,
  sealRow,
  serializeEvent,
  verifyExport,
} from "./index.ts";

const sha256 = (text: string) => createHash("sha256").update(text, "utf8").digest("hex");
const start = { seq: 0, hash: genesisHash };

/** Half of the strings consist of characters that tend to break CSV, JSON, spreadsheets and databases. */
const text = fc.oneof(
  fc.string({ unit: "binary" }),
  fc.string({ unit: fc.constantFrom(..."'\"=+-@,\t\r\n\0\\ \uD800\uDC00a;") }),
);
const events: fc.Arbitrary<AuditEvent[]> = fc.array(
  fc.record({
    at: fc.oneof(fc.integer(), fc.double()),
    actor: fc.record({ kind: fc.constantFrom("user", "token", "node", "system"), id: text, name: text }),
    action: text,
    object: fc.record({ kind: text, name: text }),
    outcome: fc.constantFrom("done", "refused", "failed"),
    detail: fc.dictionary(text, fc.anything({ withBigInt: true, withNullPrototype: true })),
  }),
  { minLength: 1, maxLength: 6 },
);
const format = fc.constantFrom<ExportFormat>("csv", "ndjson");

function exported(kind: ExportFormat, list: AuditEvent[]): string {
  const chain = linkEvents(list, start, sha256);
  const seal = sealRow(kind, { exportedAt: 9, count: chain.length, head: chain.at(-1)?.hash ?? "" }, sha256);
  return [headerRow(kind), ...chain.map((record) => recordRow(kind, record)), seal]
    .map((row) => row + rowEnd(kind))
    .join("");
}

describe("audit, with arbitrary events", () => {
  it("canonical JSON survives a round trip", async () => {
    await fc.assert(
      fc.property(
        fc.anything({ withBigInt: true }),
        (value) => auditJson(JSON.parse(auditJson(value))) === auditJson(value),
      ),
    );
    await fc.assert(
      fc.property(events, (list) =>
        list.every((one) => serializeEvent(parseEvent(serializeEvent(one))) === serializeEvent(one)),
      ),
    );
  });

  it("a row contains the canonical JSON of the record, or of its detail in CSV", async () => {
    const lookalike = { a: 1, detail: ',"detail":', object: { kind: ',"object":{"kind":' } };
    const property = fc.property(events, (list) => {
      const all = list.flatMap((one) => [one, { ...one, action: ',"detail":', detail: lookalike }]);
      for (const record of linkEvents(all, start, sha256)) {
        expect(recordRow("ndjson", record)).toBe(auditJson(record));
        expect(parseCsvRow(recordRow("csv", record))?.[10]).toBe(auditJson(record.detail));
      }
    });
    await fc.assert(property);
  });

  it("every export passes verification", async () => {
    const property = fc.property(format, events, async (kind, list) => {
      const verdict = await verifyExport([exported(kind, list)], { sha256 });
      return verdict.ok && verdict.count === list.length;
    });
    await fc.assert(property, { numRuns: 100 });
  });
});
