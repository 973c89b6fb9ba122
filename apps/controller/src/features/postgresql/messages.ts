/** The refusals of a plan's settings, of a restart, of a new database and of a signal to a session. */

import { defineMessages, formatList, withPeriod } from "@bulkhead/core/fleet";
import { duration, shortHash } from "@bulkhead/core/format";
import type { LockHolder } from "../jobs/job-kind.ts";

export const say = defineMessages({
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
  "locked-out": (id: string, { message, fix }: { message: string; fix: string }) => ({
    message: `${id}: ${message.replace(/\.$/, "")}`,
    reason: "Its cluster uses the database, even if it is not connected now.",
    fix,
  }),
  busy: (id: string, holder: LockHolder) => ({
    message: `${id} is busy with job ${shortHash(holder.id)} by ${holder.by}`,
    reason: "That job may stop or replace the database.",
    fix: "Wait for it to finish, and try again.",
  }),
  "no-primary": (id: string) => ({
    message: `${id} has no primary`,
    reason: "It is offline or is following a source, or no node with quorum is reporting it.",
    fix: "Try again once it takes writes.",
  }),
  "not-signaled": (id: string, pid: number, why: string) => ({
    message: `The primary of ${id} has not confirmed the signal to process ${pid}`,
    reason: withPeriod(why),
    fix: "List the sessions, and try again if it is still there.",
  }),
  "session-gone": (id: string, pid: number) => ({
    message: `${id} no longer has the session ${pid}`,
    reason: "The client has disconnected, or the database has moved.",
    fix: "List the sessions again.",
  }),
  "session-finished": (id: string, pid: number) => ({
    message: `Process ${pid} of ${id} is not running that query`,
    reason: "The query has finished. An idle session can still hold locks.",
    fix: "List the sessions again. To release the locks of an idle one, terminate it.",
  }),
  "session-committing": (id: string, pid: number) => ({
    message: `Process ${pid} of ${id} is waiting for the replica to confirm a commit`,
    reason: "If that wait is interrupted, clients see a commit that a failover would lose.",
    fix: "Run bulkhead problems to see why the replica doesn't answer.",
  }),
  "checksums-stalled": (ms: number) =>
    `There was no progress for ${duration(ms)}. Fix the cause, and start the job again.`,
  "not-created": (id: string, name: string, { why, isUnknown }: { why: string; isUnknown: boolean }) => ({
    message: isUnknown
      ? `It is unknown whether ${name} was created in ${id}`
      : `${name} was not created in ${id}`,
    reason: withPeriod(why),
    fix: isUnknown
      ? "Try again. If the user exists by then, give it a password with bulkhead database password."
      : "Fix the cause or choose another name, and try again.",
  }),
});
