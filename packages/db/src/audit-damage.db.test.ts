/** Any tampering by the database owner is detected and located, either by the chain or by checkpoints. */
import { text } from "node:stream/consumers";
import { CheckpointVerifier, verifyExport } from "@bulkhead/core/audit";
import * as fc from "fast-check";
import { expect, it, onTestFinished } from "vitest";
import { sha256 } from "./index.ts";
import { startTestServer } from "./testing/database.ts";
import { event } from "./testing/fleet.ts";

const length = 20;
const signedEvery = 5;
const numRuns = process.env["BULKHEAD_LONG"] === "1" ? 1_000 : 100;

const damage = fc.record({
  kind: fc.constantFrom("edit", "delete", "insert", "cut"),
  seq: fc.integer({ min: 1, max: length }),
  /** All later hashes are recomputed, so that the chain is intact. */
  isCovered: fc.boolean(),
  at: fc.nat(),
  format: fc.constantFrom("csv", "ndjson"),
});

it(`finds ${numRuns} edits, deletions, insertions and cuts`, { timeout: 300_000 }, async () => {
  const server = await startTestServer((db) =>
    db.audit.append(...Array.from({ length }, (_, index) => event("test", { index }))),
  );
  onTestFinished(() => server.stop());
  const { db, connect, close } = await server.fresh();
  onTestFinished(close);
  const records = await db.audit.after(0, length);
  const signed = records.filter(({ seq }) => seq % signedEvery === 0).map((record) => ({ ...record, at: 1 }));
  const owner = await connect();
  await owner.query(
    `set session_replication_role = replica; alter table "AuditEvent" drop constraint "B_audit_hash"; create table "Saved" as table "AuditEvent"`,
  );
  const moveHead = `update "AuditHead" set ("seq", "hash") = (select "seq", "hash" from "AuditEvent" union select 0, repeat('0', 64) order by 1 desc limit 1)`;

  const property = fc.property(fc.noBias(damage), async ({ kind, seq, isCovered, at, format }) => {
    await owner.query(`delete from "AuditEvent"; insert into "AuditEvent" table "Saved"; ${moveHead}`);
    const cut = `delete from "AuditEvent" where "seq" >= ${seq}`;
    if (!isCovered) {
      const statements = {
        cut,
        edit: `update "AuditEvent" set "body" = overlay("body" placing '~' from ${at} % length("body") + 1) where "seq" = ${seq}`,
        delete: `delete from "AuditEvent" where "seq" = ${seq}`,
        insert: `update "AuditEvent" set "seq" = "seq" + 100 where "seq" >= ${seq}; update "AuditEvent" set "seq" = "seq" - 99 where "seq" > 100;
          insert into "AuditEvent" select "seq", "prevHash", repeat('a', 64), "body", "at", "actorName", "action", "objectKind", "objectName", "outcome" from "Saved" where "seq" = ${seq}`,
      };
      await owner.query(statements[kind]);
      expect(await db.audit.verifyAll()).toMatchObject({ ok: false, seq });
      return;
    }
    await owner.query(`${cut}; ${moveHead}`);
    const forged = event("forged", { at });
    const behind = records.slice(seq);
    const rest = {
      cut: [],
      edit: [forged, ...behind],
      delete: behind,
      insert: [forged, ...records.slice(seq - 1)],
    }[kind];
    await db.audit.append(...rest);
    const file = [await text(db.audit.exportStream(format, { exportedAt: 2 }))];
    expect(await verifyExport(file, { sha256 })).toMatchObject({ ok: true });
    const verdict = await verifyExport(file, { sha256, checkpoints: new CheckpointVerifier(signed) });
    const next = Math.ceil(seq / signedEvery) * signedEvery;
    const end = seq + rest.length;
    const place = end > next ? `in records ${next - signedEvery + 1} to ${next}` : "was truncated";
    expect(verdict).toMatchObject({
      ok: false,
      seq: Math.min(next, end),
      reason: expect.stringContaining(place),
    });
  });
  await fc.assert(property, { numRuns });
});
