/** The messages about checking, restarting and creating databases. */

import { defineMessages, formatList, type Refusal, shellWord, withPeriod } from "@bulkhead/core/fleet";
import { shortHash } from "@bulkhead/core/format";
import { fixBy } from "@bulkhead/core/problems";
import type { LockHolder } from "../jobs/job-kind.ts";

export const say = defineMessages({
  // What a job is doing.
  loading: (id: string) => `Waiting for ${id} to load its settings.`,
  restarting: (id: string, node: string) => `Restarting the replica of ${id} on ${node}.`,
  "catching-up": (id: string, node: string) => `Waiting until ${node} can take over ${id}.`,
  moving: (id: string, node: string) => `Moving ${id} to ${node}, which restarts its other server.`,
  verifying: (id: string) => `Checking that ${id} serves its clients.`,

  // Its result.
  restarted: (id: string, primary: string) => `${id} was restarted, and now runs on ${primary}.`,
  "replica-restarted": (id: string, nodes: string[]) => `${id} was restarted on ${formatList(nodes)}.`,
  "not-running": (id: string) => `${id} was not restarted, because it has no primary.`,
  "no-status": (id: string, node: string, error: string | null) =>
    `${id} was not restarted, because its server on ${node} does not answer: ${withPeriod(error ?? "no status")}`,
  "cannot-move": (id: string, { message, cure }: Refusal) =>
    `The primary of ${id} was not restarted. ${withPeriod(message)} ${cure}`,
  "move-not-begun": (id: string, why: string) => `The primary of ${id} was not restarted. ${withPeriod(why)}`,
  "replica-not-restarted": (id: string, node: string, why: string | null) =>
    `The replica of ${id} on ${node} was not restarted, so the primary was left alone.${why ? ` ${withPeriod(why)}` : ""}`,
  "replica-down": (id: string, node: string, why: string | null) =>
    `The replica of ${id} on ${node} did not start again, so the primary was left alone: ${withPeriod(why ?? "see the server's log")}`,
  "replica-reverted": (id: string, node: string, why: string | null) =>
    `The primary of ${id} was left alone. ${why ?? `The replica on ${node} does not start with the declared settings. Its log has the cause.`}`,
  "move-failed": (id: string, node: string, why: string) =>
    `${id} could not move to ${node}: ${withPeriod(why)}`,
  "move-unconfirmed": (id: string, node: string) => `No node has reported that ${id} runs on ${node}.`,
  "not-serving": (id: string, reason: string) => `${id} stopped working: ${withPeriod(reason)}`,
  "not-loaded": (id: string, nodes: string[]) =>
    `${id} did not load its settings and clients on ${formatList(nodes)}. The server's log has the cause.`,
  unverified: (id: string, error: string | null) =>
    `It is unknown whether ${id} has loaded its settings: ${withPeriod(error ?? "no server answers")}`,
  "still-pending": (id: string, names: string[]) =>
    `${id} still runs with the previous ${names.length === 1 ? "value" : "values"} of ${formatList(names)}. To apply the change, run bulkhead restart ${shellWord(id)}.`,

  // Refusals.
  unchecked: (id: string, node: string, why: string) => ({
    message: `${node} could not check the changes to ${id}`,
    reason: withPeriod(why),
    fix: "Plan again once the node can answer. If you apply this plan, a change that stops the server is rolled back.",
  }),
  finding: (id: string, nodes: string[], { message, fix }: { message: string; fix: string }) => ({
    message: `${id}: ${message.replace(/\.$/, "")}`,
    reason: `PostgreSQL on ${formatList(nodes)} has checked the change.`,
    fix,
  }),
  busy: (id: string, holder: LockHolder | null) => ({
    message: `${id} is busy with ${holder ? `job ${shortHash(holder.id)} by ${holder.by}` : "another job"}`,
    reason: "That job may stop or replace the database.",
    fix: "Wait for it to finish, and try again.",
  }),
  "no-primary": (id: string) => ({
    message: `${id} has no primary`,
    reason: "It is offline, is following a source, or is not reporting.",
    fix: "Try again once it takes writes.",
  }),
  "not-created": (id: string, name: string, { why, isUnknown }: { why: string; isUnknown: boolean }) => ({
    message: isUnknown
      ? `It is unknown whether ${name} was created in ${id}`
      : `${name} was not created in ${id}`,
    reason: withPeriod(why),
    fix: isUnknown
      ? "If the user exists, set its password with psql. Otherwise try again."
      : "Fix the cause or choose another name, and try again.",
  }),
});
