/** Gives a user a new password. If an application has its connection string, that is deployed, and a job retires the previous password. */
import { randomBytes, randomUUID } from "node:crypto";
import type { Actor, ChangedPassword } from "@bulkhead/api";
import { type AuditEvent, requestedSuffix } from "@bulkhead/core/audit";
import { createRefusal, type Message, type Refusal, type RefusalText, render } from "@bulkhead/core/fleet";
import {
  alternateOf,
  alternateSuffix,
  type ConnectionString,
  type Database,
  databaseObjects,
} from "@bulkhead/core/mscs";
import type { Grant } from "@bulkhead/core/people";
import { connectionSecretName } from "@bulkhead/core/secrets";
import { eventBy, refusalDetail } from "../../../base/audit-events.ts";
import { applyPlan } from "../../deployments/apply.ts";
import { createPlan } from "../../deployments/planning/plans.ts";
import { askDatabase } from "../../nodes/ask-database.ts";
import { observe } from "../catalog.ts";
import type { PostgresqlContext } from "../context.ts";
import { say as sayDatabase } from "../messages.ts";
import { describeLogin } from "../servers/create.ts";
import { type DeployedLogin, deployedLogins, hostsBehind } from "./deployed-logins.ts";
import { say } from "./messages.ts";
import { passwordJob, runningPasswordJob } from "./password-job.ts";

interface Request {
  database: Database;
  name: string;
}
type Refused = { refusals: Refusal[] };
type Admin = Actor & Partial<Grant>;

const timeoutMs = 60_000;

export async function changePassword(
  context: PostgresqlContext,
  actor: Admin,
  request: Request,
): Promise<ChangedPassword | Refused> {
  const { db, clock, runner } = context;
  const { database, name } = request;
  const { pair, group, target } = database;
  const common = { id: randomUUID(), cluster: pair.cluster, name };
  const event = (outcome: AuditEvent["outcome"], detail: object = {}): AuditEvent =>
    eventBy(actor, {
      at: clock.nowMs(),
      action: "database.password",
      object: { kind: "group", name: group.name },
      outcome,
      detail: { ...common, ...detail },
    });
  const fail = async (
    outcome: AuditEvent["outcome"],
    why: Message<RefusalText> | Refused,
  ): Promise<Refused> => {
    const refusals =
      "refusals" in why
        ? why.refusals
        : [createRefusal("B-database-job", databaseObjects(database), render(why))];
    await db.audit.append(event(outcome, refusalDetail(refusals)));
    return { refusals };
  };
  const secret = connectionSecretName(pair.cluster, group.name, name);
  const logins = deployedLogins(context, secret);
  const obstacle = obstacleTo(context, actor, { ...request, secret, logins });
  if (obstacle) return await fail("refused", obstacle);
  const node = observe(context, database)?.primary;
  if (!node) return await fail("refused", sayDatabase("no-primary", database.id));
  await db.audit.append({ ...event("done"), action: `database.password${requestedSuffix}` });
  const current = logins[0]?.uri ?? null;
  const login = current?.user === name ? `${name}${alternateSuffix}` : name;
  const password = randomBytes(18).toString("hex");
  const asked = { ask: "setPassword", ...target, name, login, inUse: current?.database ?? null } as const;
  const answer = await askDatabase(context, { node, timeoutMs, password }, asked);
  if (!answer.ok) return await fail("failed", say("not-set", name, answer.message));
  const tested = { ...answer.value, user: login, password, secret };
  if (current === null) {
    await db.audit.append(event("done"));
    return { ...(await describeLogin(context, actor, { ...tested, of: database })), job: null };
  }
  const uri = current.withLogin(login, password);
  await context.storeSecret(actor, { name: secret, cluster: null, value: uri });
  const deployment = await deploy(context, actor, logins);
  if ("refusals" in deployment) return await fail("failed", deployment);
  const row = passwordJob(
    database,
    { name, login, secret, deployment: deployment.id },
    { by: actor.name, startedAt: clock.nowMs() },
  );
  await runner.create(row, event("done", { login, job: row.id }));
  // The hosts' probes test the login. The node's own address may not be admitted.
  return { uri, secret, loginError: null, job: row.id };
}

/** The login that gets the new password must be in use nowhere. */
function obstacleTo(
  context: PostgresqlContext,
  { clusters = null }: Admin,
  { database, name, secret, logins }: Request & { secret: string; logins: readonly DeployedLogin[] },
): Message<RefusalText> | null {
  const { runner } = context;
  const users = logins.map(({ cluster }) => cluster);
  if (users.length > 0 && clusters !== null) return say("fleet-secret", name);
  const holder = runner.lockHolder({ clusters: [database.pair.cluster], nodes: [] });
  const job =
    runningPasswordJob(context, secret) ??
    (holder?.kind === "database" ? holder : runner.lockHolder({ clusters: users, nodes: [] }));
  if (job) return say("busy", name, job.id);
  if (users.length === 0) return null;
  if (alternateOf(name) === null) return say("long-name", name);
  const isDirect = (uri: ConnectionString | null): boolean =>
    uri !== null &&
    [name, alternateOf(name)].includes(uri.user) &&
    uri.database !== "" &&
    !/^(localhost\b|127\.|\[::1\]|%2F|$)/i.test(uri.hosts) &&
    Number(/:(\d+)$/.exec(uri.hosts)?.[1] ?? 5432) === database.resource.port;
  if (!logins.every(({ uri }) => isDirect(uri))) return say("other-string", name, secret);
  if (new Set(logins.map(({ uri }) => uri?.user)).size > 1) return say("two-logins", name, users);
  const behind = hostsBehind(context, logins);
  return behind.length > 0 ? say("hosts-behind", name, behind) : null;
}

/** Deploys the unchanged fleet file to these clusters, which gives them the secret's new version. */
async function deploy(
  { applier, fleetCache }: PostgresqlContext,
  actor: Actor,
  logins: readonly DeployedLogin[],
): Promise<{ id: string } | Refused> {
  const { yaml = "", hash: base = null } = fleetCache.applied?.row ?? {};
  const plan = await createPlan(applier, actor, {
    yaml,
    base,
    only: logins.map(({ cluster }) => cluster),
    override: [],
  });
  return await applyPlan(applier, actor, { planId: plan.id, hash: plan.hash, confirm: false });
}
