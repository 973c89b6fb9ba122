/** The `secrets` part of the API context. */

import type { Actor, SecretName, SecretsContext, SecretView } from "@bulkhead/api";
import { compareNames, createRefusal, type Refusal } from "@bulkhead/core/fleet";
import type { Db, SecretRow } from "@bulkhead/db";
import type { Clock, SerialQueue } from "@bulkhead/runtime";
import { type AuditEntry, eventBy, refusalDetail } from "../../base/audit-events.ts";
import type { NamedSecrets } from "./named-secrets.ts";

export interface SecretsServiceOptions {
  db: Pick<Db, "audit" | "change">;
  namedSecrets: NamedSecrets;
  /** Prevents a secret from changing between a plan's check and the creation of its bundles. */
  bundleMutex: SerialQueue;
  clock: Clock;
}

export function secretsService({
  db,
  namedSecrets,
  bundleMutex,
  clock,
}: SecretsServiceOptions): SecretsContext {
  const find = ({ cluster, name }: SecretName) =>
    namedSecrets.latest.find((row) => row.cluster === cluster && row.name === name);
  const viewOf = ({ name, cluster, version, setAt, setBy }: SecretRow): SecretView => {
    return { name, cluster, version, setAt, setBy, usedBy: namedSecrets.usesOf({ cluster, name }) };
  };
  const eventOf = (
    actor: Actor,
    { cluster, name }: SecretName,
    entry: Pick<AuditEntry, "action" | "outcome" | "detail">,
  ) => {
    const detail = { ...(cluster === null ? {} : { cluster }), ...entry.detail };
    return eventBy(actor, { at: clock.nowMs(), object: { kind: "secret", name }, ...entry, detail });
  };
  return {
    list: () => namedSecrets.latest.map(viewOf).sort((a, b) => compareNames(a.name, b.name)),
    set: (actor, secret) =>
      bundleMutex.run(async () => {
        const before = find(secret);
        const version = (before?.version ?? 0) + 1;
        const isSame = before?.value === secret.value;
        const row = isSame
          ? before
          : { ...secret, version, setAt: clock.nowMs(), setBy: actor.name, sealedTo: [] };
        await db.change(async (tx) => {
          if (!isSame) await tx.secrets.add(row);
          tx.audit.append(
            eventOf(actor, row, { action: "secret.set", outcome: "done", detail: { version: row.version } }),
          );
        });
        await namedSecrets.refresh();
        return viewOf(row);
      }),
    remove: (actor, secret) =>
      bundleMutex.run(async () => {
        const { name, cluster } = secret;
        if (!find(secret))
          return {
            missing: `Secret ${name} of ${cluster ?? "the fleet"}`,
            fix: "To list the secrets, run: bulkhead secrets list",
          };
        const action = "secret.remove";
        const users = namedSecrets.usesOf(secret).map((use) => use.cluster);
        if (users.length > 0) {
          const refusals = [inUse(name, users)];
          await db.audit.append(
            eventOf(actor, secret, { action, outcome: "refused", detail: refusalDetail(refusals) }),
          );
          return { refusals };
        }
        await db.change(async (tx) => {
          await tx.secrets.remove(secret);
          tx.audit.append(eventOf(actor, secret, { action, outcome: "done" }));
        });
        await namedSecrets.refresh();
        return { removed: name };
      }),
    redact: (result) => namedSecrets.withoutLiterals(null, result),
  };
}

function inUse(name: string, clusters: readonly string[]): Refusal {
  return createRefusal("B-secret-in-use", [], {
    message: `Secret ${name} is deployed in ${clusters.join(", ")}`,
    reason: "Without it, these nodes could not get another policy.",
    fix: "Remove its references from the fleet file and apply that first.",
  });
}
