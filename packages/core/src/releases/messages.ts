/** The messages about the steps and the result of a release. */
import { createRefusal, defineMessages, formatList, shellWord } from "../fleet/index.ts";
import { duration } from "../format/format.ts";
import { blockerText, type LockWait } from "../mscs/index.ts";
import { updateUnit } from "../patching/request.ts";

const workName = (version: string | null): string =>
  version === null ? "restart of the application" : `installation of ${version}`;

export const sayRelease = defineMessages({
  "last-lines": (lines: readonly string[]) =>
    `Its last lines: ${lines.map((line) => `"${line}"`).join(", ")}.`,

  // The migration.
  "no-migration": () => "A catch-up has no migration.",
  migrating: (node: string) => `Migrating on ${node}.`,
  migrated: (node: string) => `Migrated on ${node}.`,
  "migration-failed": (node: string) => `The migration failed on ${node}.`,
  "migration-interrupted": (node: string) =>
    `The migration on ${node} was interrupted, for example by a reboot, and may be half done. It was not repeated.`,
  "migration-overdue": (node: string, ms: number) =>
    `The migration on ${node} is still running after ${duration(ms)}. It was not stopped. Inspect it there with systemctl status ${shellWord(updateUnit)}.`,
  "migration-silent": (node: string) => `${node} is not answering. Its migration may still be running.`,
  "lock-awaited": (blocker: LockWait["blocker"]) =>
    `It is waiting for a lock, blocked by ${blockerText(blocker)}.`,
  "lock-canceled": (queued: number, blocker: LockWait["blocker"]) =>
    `Bulkhead canceled a statement that was waiting for a lock, because it held up ${queued === 1 ? "another session" : `${queued} other sessions`}. It was blocked by ${blockerText(blocker)}.`,
  "earlier-running": (node: string) =>
    createRefusal("B-patch-unsafe", [["node", node]], {
      message: `An earlier migration is still running on ${node}`,
      reason: "Two migrations at once could damage the data.",
      fix: `Wait for it. Inspect it there with systemctl status ${shellWord(updateUnit)}.`,
    }),
  "earlier-unknown": (node: string) =>
    createRefusal("B-patch-unsafe", [["node", node]], {
      message: `An earlier migration may still be running on ${node}`,
      reason: `Its end was not seen, and ${node} is not answering. Two migrations at once could damage the data.`,
      fix: `Bring ${node} back. If it is off for good, replace it, or remove it from the cluster and revoke it.`,
    }),

  // One host.
  down: (node: string) => `${node} is not reporting, and was skipped.`,
  maintenance: (node: string) => `${node} is in maintenance, and was skipped.`,
  current: (node: string) => `${node} has this version already.`,
  // Without a version, the application is only restarted.
  installing: (version: string | null) =>
    version === null ? "Restarting the application." : `Installing ${version}.`,
  installed: (version: string | null) =>
    version === null ? "Restarted the application." : `Installed ${version}.`,
  "not-installed": (version: string | null) => `Nothing was ${version === null ? "restarted" : "installed"}.`,
  "install-failed": (node: string, version: string | null) => `The ${workName(version)} failed on ${node}.`,
  "install-interrupted": (node: string, version: string | null) =>
    `The ${workName(version)} on ${node} was interrupted, for example by a reboot.`,
  "stopped-working": (node: string) => `${node} failed after it had returned with the new version.`,
  "serves-later": () => "It gets clients as soon as its probes pass.",
  "install-overdue": (node: string, ms: number) => `${node} has reported no result after ${duration(ms)}.`,

  // The workers.
  "no-workers": () => "No worker needs to be watched.",
  "worker-watched": (id: string, ms: number) => `Waiting until ${id} has run for ${duration(ms)}.`,
  "worker-runs": (id: string, node: string, ms: number) => `${id} has run on ${node} for ${duration(ms)}.`,
  "worker-off": (id: string) => `${id} is off, and was not checked.`,
  "worker-unchanged": (id: string, node: string) =>
    `${id} was not checked, because ${node} was skipped and runs it.`,
  "worker-failed": (id: string, version: string | null) =>
    `${id} does not keep running with ${version ?? "the new settings"}.`,
  "worker-error": (node: string, detail: string | null) => `${node}: ${detail}.`,

  // The result.
  released: (cluster: string, version: string) => `The version of ${cluster} is ${version}.`,
  missed: (nodes: string[]) =>
    `Skipped: ${formatList(nodes)}. A skipped host gets no clients until it has caught up, which it does automatically.`,
  failed: () => "The release failed.",
  canceled: (by: string) => `Canceled by ${by}.`,
  untouched: () => "No host was changed.",
  undone: (nodes: string[], version: string) => `${formatList(nodes)} went back to ${version}.`,
  "undo-failed": (node: string, why: string) => `The undo did not finish on ${node}: ${why}`,
  "no-way-back": (nodes: string[]) =>
    `${formatList(nodes)} could not go back, because no previous version is known. Name it with --from, or release a version that works.`,
  "not-undone": (nodes: string[]) => `${formatList(nodes)} did not go back.`,
  "migration-stays": () => "The migration was not undone.",
});
