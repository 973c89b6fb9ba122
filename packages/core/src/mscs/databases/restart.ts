/**
 * Decides how a replicated database restarts with one interruption: the replica restarts, and then takes over. A planned move restarts
 * the former primary, and applies lowered limits on the new one, so the order is the same for every setting.
 *
 * The controller can restart at any point. So the servers' start times are stored first, and a server with another start time counts as
 * restarted. The primary is left alone unless the replica has come back with the declared settings.
 */
import {
  defineMessages,
  formatList,
  type Message,
  type Refusal,
  shellWord,
  withPeriod,
} from "../../fleet/index.ts";
import type { PairOperation } from "../commands/command.ts";
import { followersOf } from "../live/instances.ts";
import type { InstanceView } from "../live/view.ts";
import type { LiveDatabase } from "./database.ts";
import type { DatabaseStatus } from "./messages.ts";

export interface RestartProgress {
  /** Null if only standbys restart. */
  move: { to: string } | null;
  /** When the server of each node that is to restart had started. */
  startedAt: Record<string, number>;
}

/** `blocked`: nothing is broken, but the work could not be finished. */
export type DatabaseOutcome =
  { result: "done"; message?: Message } | { result: "blocked" | "harmed"; message: Message };

/** `error` says why there is no status. */
export interface ServerAnswer {
  node: string;
  status: DatabaseStatus | null;
  error: string | null;
}

export const sayRestart = defineMessages({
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
});

const blocked = (message: Message): DatabaseOutcome => ({ result: "blocked", message });
const harmed = (message: Message): DatabaseOutcome => ({ result: "harmed", message });

/** It has a primary, or follows a source. */
export function isRestartable(live: LiveDatabase | null): boolean {
  return live !== null && (live.primary !== null || followersOf(live.group).length > 0);
}

interface RestartRequest {
  id: string;
  primary: string | null;
  isDue(status: DatabaseStatus): boolean;
}

/** The node that takes over, if the primary is due. */
export function chooseTakeover(
  { id, primary, isDue }: RestartRequest,
  servers: readonly ServerAnswer[],
): Pick<RestartProgress, "move"> | DatabaseOutcome {
  const main = servers.find(({ node }) => node === primary);
  if (main && !main.status) return blocked(sayRestart("no-status", id, main.node, main.error));
  const standby = main?.status && isDue(main.status) && servers.find(({ node }) => node !== primary);
  return { move: standby ? { to: standby.node } : null };
}

/** A standby that takes over restarts first, even if it is not due itself. */
export function planRestart(
  { id, primary, isDue }: RestartRequest,
  servers: readonly ServerAnswer[],
  move: RestartProgress["move"],
): RestartProgress | DatabaseOutcome {
  const standbys = servers.filter(({ node }) => node !== primary);
  const due = standbys.flatMap(({ node, status }) =>
    status && (move || isDue(status)) ? [[node, status.startedAt] as const] : [],
  );
  const silent = standbys.find(({ status }) => !status);
  if (due.length === 0 && silent) return blocked(sayRestart("no-status", id, silent.node, silent.error));
  return { move, startedAt: Object.fromEntries(due) };
}

export interface StandbyRestart {
  id: string;
  /** When its server had started before the restart. */
  startedAt: number;
  /** It lacked the declared settings already before the restart. */
  wasOutdated: boolean;
  server: ServerAnswer;
  instance: InstanceView | undefined;
  isOnline: boolean;
}

/** `halt` is null once the standby runs again. It is final unless `awaits` names a report that could still change it. */
export function judgeStandbyRestart({
  id,
  startedAt,
  wasOutdated,
  server,
  instance,
  isOnline,
}: StandbyRestart): {
  halt: DatabaseOutcome | null;
  awaits: "server" | "cause" | null;
} {
  const { node, status, error } = server;
  const cause = instance?.startError ?? null;
  const hasFailed = cause !== null || instance?.state === "failed";
  if (status && status.startedAt !== startedAt) {
    if (status.isCurrent || wasOutdated) return { halt: null, awaits: null };
    // The resource agent returns to the previous settings if the server doesn't start with the new ones.
    return {
      halt: harmed(sayRestart("replica-reverted", id, node, cause)),
      awaits: hasFailed ? null : "cause",
    };
  }
  const halt =
    status || !isOnline
      ? blocked(sayRestart("replica-not-restarted", id, node, error))
      : harmed(sayRestart("replica-down", id, node, cause ?? error));
  return { halt, awaits: !status && hasFailed ? null : "server" };
}

/** `halt` is null once a report shows the primary on `to`. */
export function judgeTakeover(
  { id, to, primary }: { id: string; to: string; primary: string | null },
  { state, message }: Pick<PairOperation, "state" | "message">,
): { halt: DatabaseOutcome | null; hasEnded: boolean } {
  if (state === "failed") return { halt: harmed(sayRestart("move-failed", id, to, message)), hasEnded: true };
  if (state === "refused")
    return { halt: blocked(sayRestart("move-not-begun", id, message)), hasEnded: true };
  const halt = primary === to ? null : blocked(sayRestart("move-unconfirmed", id, to));
  return { halt, hasEnded: state === "done" ? halt === null : state !== "running" };
}
