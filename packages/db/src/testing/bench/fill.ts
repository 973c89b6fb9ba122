/**
 * Fills the audit log quickly by disabling triggers as the database owner and computing the chain directly.
 */
import { type AuditEvent, serializeEvent } from "@bulkhead/core/audit";
import pg from "pg";
import { sha256 } from "../../index.ts";
import { fleetEvent } from "./fleet-events.ts";

const batch = 5_000;

/** Appends events until the log has `count`. */
export async function fillLog(ownerUrl: string, count: number): Promise<void> {
  const client = new pg.Client({ connectionString: ownerUrl });
  await client.connect();
  await client.query("set session_replication_role = replica");
  await client.query("begin");
  const locked = await client.query('select "seq"::int, "hash" from "AuditHead" for update');
  let head = locked.rows[0] as { seq: number; hash: string };
  while (head.seq < count) {
    const rows: { event: AuditEvent; values: unknown[] }[] = [];
    while (rows.length < batch && head.seq < count) {
      const event = fleetEvent(head.seq);
      const body = serializeEvent(event);
      const [seq, prevHash] = [head.seq + 1, head.hash];
      head = { seq, hash: sha256(`${seq}\n${prevHash}\n${body}`) };
      rows.push({ event, values: [seq, prevHash, head.hash, body] });
    }
    await client.query(
      `insert into "AuditEvent" ("seq", "prevHash", "hash", "body", "at", "actorName", "action", "objectKind", "objectName", "outcome")
       select seq, prev, hash, body, to_timestamp(at / 1000.0), actor, action, kind, name, outcome from unnest($1::bigint[], $2::text[], $3::text[],
         $4::text[], $5::bigint[], $6::text[], $7::text[], $8::text[], $9::text[], $10::text[]) as e(seq, prev, hash, body, at, actor, action, kind, name, outcome)`,
      [
        ...[0, 1, 2, 3].map((column) => rows.map(({ values }) => values[column])),
        rows.map(({ event }) => event.at),
        rows.map(({ event }) => event.actor.name),
        rows.map(({ event }) => event.action),
        rows.map(({ event }) => event.object.kind),
        rows.map(({ event }) => event.object.name),
        rows.map(({ event }) => event.outcome),
      ],
    );
  }
  await client.query('update "AuditHead" set "seq" = $1, "hash" = $2', [head.seq, head.hash]);
  await client.query("commit");
  await client.query('vacuum analyze "AuditEvent"');
  await client.end();
}
