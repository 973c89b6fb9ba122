/** Creates an application's user and database, or a user for a follower. */
import { randomBytes, randomUUID } from "node:crypto";
import type { Actor, CreatedDatabase } from "@bulkhead/api";
import { type AuditEvent, requestedSuffix } from "@bulkhead/core/audit";
import { createRefusal, type Refusal, type RefusalText, render } from "@bulkhead/core/fleet";
import { connectionUri, type Database, type DatabaseAnswer, databaseObjects } from "@bulkhead/core/mscs";
import { missingLines } from "@bulkhead/core/mscs/database-agent";
import { connectionSecretName, secretMasker } from "@bulkhead/core/secrets";
import { eventBy, refusalDetail } from "../../../base/audit-events.ts";
import { refuse } from "../../jobs/job-events.ts";
import { askDatabase } from "../../nodes/ask-database.ts";
import { observe } from "../catalog.ts";
import type { PostgresqlContext } from "../context.ts";
import { say } from "../messages.ts";
import { networksOf, webHostAddresses } from "../settings/application-hosts.ts";

/** Copying the template database can wait for a checkpoint. */
const timeoutMs = 120_000;

export async function createDatabase(
  context: PostgresqlContext,
  actor: Actor,
  { database, name, isForReplication }: { database: Database; name: string; isForReplication: boolean },
): Promise<CreatedDatabase | { refusals: Refusal[] }> {
  const { db, clock, runner, readings } = context;
  const { id, pair, group } = database;
  const requestId = randomUUID();
  const event = (outcome: AuditEvent["outcome"], detail: object = {}): AuditEvent =>
    eventBy(actor, {
      at: clock.nowMs(),
      action: "database.create",
      object: { kind: "group", name: group.name },
      outcome,
      detail: { id: requestId, cluster: pair.cluster, name, isForReplication, ...detail },
    });
  const refusals = (text: RefusalText): Refusal[] => [
    createRefusal("B-database-job", databaseObjects(database), text),
  ];
  const holder = runner.lockHolder({ clusters: [pair.cluster], nodes: [] });
  if (holder?.kind === "database")
    return await refuse(db, event("refused"), refusals(render(say("busy", id, holder))));
  const primary = observe(context, database)?.primary;
  if (!primary) return await refuse(db, event("refused"), refusals(render(say("no-primary", id))));
  // No login may exist that the audit log doesn't know of.
  await db.audit.append({ ...event("done"), action: `database.create${requestedSuffix}` });
  const password = randomBytes(18).toString("hex");
  const request = { ask: "create", ...database.target, name, isForReplication } as const;
  const answer = await askDatabase(context, { node: primary, timeoutMs, password }, request);
  if (!answer.ok) {
    const failed = refusals(
      render(say("not-created", id, name, { why: answer.message, isUnknown: answer.code === "timeout" })),
    );
    await db.audit.append(event("failed", refusalDetail(failed)));
    return { refusals: failed };
  }
  await db.audit.append(event("done"));
  void readings.read(database);
  const login = { database: isForReplication ? "postgres" : name, user: name, password, isForReplication };
  const secret = connectionSecretName(pair.cluster, group.name, name);
  return await describeLogin(context, actor, { ...answer.value, ...login, secret, of: database });
}

interface NewLogin extends DatabaseAnswer<"setPassword"> {
  of: Database;
  user: string;
  password: string;
  secret: string;
}

/** Stores the connection string, and finds the lines that the web hosts would need for it. */
export async function describeLogin(
  context: PostgresqlContext,
  actor: Actor,
  login: NewLogin,
): Promise<CreatedDatabase> {
  const { of: database, secret, password, loginError, isForReplication, hasFleetCertificate = false } = login;
  const uri = connectionUri(database, login, {
    verifies: hasFleetCertificate && context.isTlsDeployed(database),
  });
  // The answer is the only other copy of the password, so a failure here must not lose it.
  const stored = isForReplication
    ? null
    : await context
        .storeSecret(actor, { name: secret, cluster: null, value: uri })
        .catch((error: unknown) => {
          context.failures.report("store the connection string of a database", error);
        });
  const isDeclared = database.clients.length > 0;
  const hosts = { addresses: webHostAddresses(context, database), own: networksOf(context, database) };
  const lines = isForReplication
    ? []
    : missingLines(isDeclared ? database.clients : (login.hbaLines ?? []), login, hosts);
  return {
    uri,
    ...(stored && { secret }),
    loginError: loginError && secretMasker([password])(loginError),
    ...(lines.length > 0 && { missingClients: { lines, isDeclared } }),
  };
}
