/**
 * Forces quorum on a single node, only in the memory of the running Corosync. Corosync never expects fewer
 * votes than this node and the witness have together, so the witness's vote is suspended first;
 * corosync-qdevice refuses to run without it. A joining node raises the expected votes again, and restarting
 * or reloading Corosync undoes everything.
 */
import { type Execute, executeOk } from "@bulkhead/runtime/machine";

const limitMs = 5_000;
const votesKey = "quorum.device.votes";
const qnetdPort = 5403;

export interface ForcedQuorumState {
  /** Quorum was forced since the last start or reload of Corosync. */
  isVoteSuspended: boolean;
  /** Null if the running Corosync has no witness. */
  witness: { address: string; port: number } | null;
}

export async function forceQuorum(run: Execute): Promise<void> {
  // Ignore errors, because a pair without a witness may not have this unit. It stays enabled for the next
  // boot.
  await run("systemctl", ["stop", "corosync-qdevice"]);
  await run("systemctl", ["reset-failed", "corosync-qdevice"]);
  await executeOk(run, ["corosync-cmapctl", "-s", votesKey, "u32", "0"]);
  await executeOk(run, ["corosync-quorumtool", "-e", "1"]);
}

/** Returns null if Corosync is not responding. */
export async function readForcedQuorum(run: Execute): Promise<ForcedQuorumState | null> {
  const done = await run("corosync-cmapctl", ["quorum."], { timeoutMs: limitMs }).catch(() => null);
  if (done?.code !== 0) return null;
  const rows = [...done.stdout.matchAll(/^(\S+) \(\w+\) = (.*)$/gm)];
  const value = (key: string) => rows.find(([, name]) => name === key)?.[2];
  const address = value("quorum.device.net.host");
  const port = Number(value("quorum.device.net.port") ?? qnetdPort);
  return {
    isVoteSuspended: value(votesKey) === "0",
    witness: address === undefined ? null : { address, port },
  };
}

/**
 * `status`: the output of `corosync-quorumtool -s`. A pair without a witness also expects one vote after an
 * eviction.
 */
export async function isForced(run: Execute, status: string): Promise<boolean> {
  return /^Expected votes:\s+1$/m.test(status) && (await readForcedQuorum(run))?.isVoteSuspended === true;
}
