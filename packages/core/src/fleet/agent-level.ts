/**
 * One integer says what an agent speaks: which fields of a policy it can read, and which commands it answers. An agent refuses a policy with
 * an unknown field, and disconnects on an unknown command, so the controller compares levels before it sends either.
 *
 * Raise the level with each change that an older agent would not understand. Give a new field that `minAgentLevel`, and send a new request
 * only to a node whose `agentLevel` is high enough. The controller works with the agents of the previous release, so each release
 * deletes the comparisons that all of those pass.
 *
 * 1. Release 0.6.0, whose hello has no level.
 * 2. Restores that stop at a WAL record, the requests that watch the backup machines, the request `compare`, the fields `application`, `drainIdleS`, `leaveBehind`
 *    and `requireTls`, the secret `databaseTls`, the requests `limitLockWaits`, `activity`, `signal`,
 *    `tunable`, `setPassword` and `retirePassword`, and the commands `node.controllerBackup` and `wlbs.behind`.
 */
export const currentAgentLevel = 2;

export const oldestAgentLevel = 1;

/** Whether this is a release before 0.6.0, which the controller refuses. Those have no level. */
export function isUnsupportedAgent(version: string): boolean {
  return /^0\.[0-5]\./.test(version);
}
