/** Shows what a primary is working on, and cancels or terminates one of its sessions. */
import { randomUUID } from "node:crypto";
import type { ActivityView, Actor, SignaledSession } from "@bulkhead/api";
import { type AuditEvent, requestedSuffix } from "@bulkhead/core/audit";
import { createRefusal, type Refusal, type RefusalText, render } from "@bulkhead/core/fleet";
import { type Database, databaseObjects, type SessionSignal } from "@bulkhead/core/mscs";
import { eventBy, refusalDetail } from "../../../base/audit-events.ts";
import { askDatabase } from "../../nodes/ask-database.ts";
import { observe } from "../catalog.ts";
import type { PostgresqlContext } from "../context.ts";
import { say } from "../messages.ts";

const timeoutMs = 10_000;

export class Activity {
  readonly #context: PostgresqlContext;
  /** However many people watch, they share the request that is under way. */
  readonly #open = new Map<string, Promise<ActivityView>>();

  constructor(context: PostgresqlContext) {
    this.#context = context;
  }

  read(database: Database, hasText: boolean): Promise<ActivityView> {
    const key = `${database.id} ${hasText}`;
    const request = this.#open.get(key) ?? this.#ask(database, hasText).finally(() => this.#open.delete(key));
    this.#open.set(key, request);
    return request;
  }

  async #ask(database: Database, hasText: boolean): Promise<ActivityView> {
    const node = observe(this.#context, database)?.primary ?? null;
    if (node === null)
      return { node, activity: null, error: `${render(say("no-primary", database.id)).message}.` };
    const answer = await askDatabase(
      this.#context,
      { node, timeoutMs },
      { ask: "activity", ...database.target, hasText },
    );
    return answer.ok
      ? { node, activity: answer.value, error: null }
      : { node, activity: null, error: answer.message };
  }

  /** The audit log gets no query text, because an auditor may not read it. */
  async signal(
    actor: Actor,
    database: Database,
    request: SessionSignal,
  ): Promise<SignaledSession | { refusals: Refusal[] }> {
    const { db, clock } = this.#context;
    const { id, pair, group, target } = database;
    const { signal, pid, connectedAt, queryAt } = request;
    const node = observe(this.#context, database)?.primary;
    const common = { id: randomUUID(), cluster: pair.cluster, pid, ...(node && { node }) };
    const record = (outcome: AuditEvent["outcome"], detail: object, suffix = "") =>
      db.audit.append(
        eventBy(actor, {
          at: clock.nowMs(),
          action: `database.${signal}${suffix}`,
          object: { kind: "group", name: group.name },
          outcome,
          detail: { ...common, ...detail },
        }),
      );
    const fail = async (outcome: AuditEvent["outcome"], text: RefusalText) => {
      const refusals = [createRefusal("B-database-job", databaseObjects(database), text)];
      await record(outcome, refusalDetail(refusals));
      return { refusals };
    };
    if (!node) return await fail("refused", render(say("no-primary", id)));
    await record("done", {}, requestedSuffix);
    const asked = { ask: "signal", ...target, signal, pid, connectedAt, queryAt } as const;
    const answer = await askDatabase(this.#context, { node, timeoutMs }, asked);
    if (!answer.ok) return await fail("failed", render(say("not-signaled", id, pid, answer.message)));
    const { result, ...session } = answer.value;
    if (result !== "sent") return await fail("refused", render(say(`session-${result}`, id, pid)));
    await record("done", session);
    return { node, pid, ...session };
  }
}
