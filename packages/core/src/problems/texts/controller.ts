/** The texts of the problems of the controller, its audit log, and whatever expires. */
import { fixWith, type WrittenFix } from "../../fixes/fix.ts";
import { formatList } from "../../fleet/index.ts";
import type { Permission } from "../../people/roles.ts";
import type { ProblemText } from "./text.ts";

const credentials = {
  witness: {
    what: (name: string) => `The certificate with which ${name} and its witness authenticate`,
    fix: "Apply the fleet file again as a fleet-wide admin, while both nodes are up. No group restarts.",
  },
  authority: {
    what: () => "The controller's own certificate authority",
    fix: 'Renew it on the controller and on every node: see "Renew the authority" in the guide to the controller.',
  },
  certificate: {
    what: () => "The controller's certificate",
    fix: "Replace its file. The controller reloads it within a minute.",
  },
  token: {
    what: (name: string) => `The API token ${JSON.stringify(name)}`,
    fix: "Give its script a new token, and then revoke this one.",
  },
};

type Expiry = { name: string; expiresAt: number; isExpired: boolean };

const expires = ({ expiresAt, isExpired }: Expiry): string =>
  `${isExpired ? "expired" : "expires"} on ${new Date(expiresAt).toISOString().slice(0, 10)}`;

export function heldFix(id: string, needs: Permission = "operate"): WrittenFix {
  const job = { kind: "job", job: id, needs } as const;
  return fixWith`If it is still wanted, ${{ ...job, verb: "resume" }}. Otherwise ${{ ...job, verb: "cancel" }}.`;
}

export const alteredLogFix = (): WrittenFix =>
  fixWith`Unless a backup was restored, find out who has changed the database. Then ${{ kind: "acceptAuditLog" }}.`;

/** The database's error, which may be empty. */
type Fault = { detail: string };

const cannotSave = (cause: string, detail: string, fix: string): ProblemText => ({
  message: `Nodes keep serving, but the controller cannot save changes because ${cause}${detail && `: ${detail}`}.`,
  fix,
});

export const controllerTexts = {
  "database-unreachable": (fault: Fault | { whyStopped: string }) =>
    "whyStopped" in fault
      ? cannotSave(fault.whyStopped, "", "Fix the cause, then start the controller again.")
      : cannotSave(
          "the database is unreachable",
          fault.detail,
          "Check that PostgreSQL is running and accepts connections from the controller.",
        ),
  "database-read-only": ({ detail }: Fault) =>
    cannotSave("the database is read-only", detail, "Promote a replica, or make the primary writable again."),
  "database-disk-full": ({ detail }: Fault) =>
    cannotSave("the database's disk is full", detail, "Free some space on that disk."),
  "data-disk-full": ({ dataDir }: { dataDir: string }) =>
    cannotSave(`the disk of ${dataDir} is full`, "", "Free some space on that disk."),
  "internal-error": ({ task }: { task: string }) => ({
    message: `The controller failed to ${task}. Its other work continues.`,
    fix: `Search the controller's log for "failed to ${task}", and report that error as a bug.`,
  }),
  "credential-expiring": (expiry: Expiry & { kind: keyof typeof credentials }) => ({
    message: `${credentials[expiry.kind].what(expiry.name)} ${expires(expiry)}.`,
    fix: credentials[expiry.kind].fix,
  }),
  "certificate-expiring": (expiry: Expiry & { nodes: readonly string[] }) => ({
    message: `The certificate of ${expiry.name} on ${formatList(expiry.nodes)} ${expires(expiry)}.`,
    fix: "Renew it, and reload the server.",
  }),
  "backup-not-copied": ({ cannotBackUp, obstacles }: { cannotBackUp: boolean; obstacles: string[] }) => ({
    message: "No other machine has a recent backup of the controller.",
    // The controller's own error stays in the log, because it can quote data that a viewer may not read.
    evidence: cannotBackUp ? ["The controller cannot take a backup."] : obstacles,
    fix: cannotBackUp
      ? 'Search the controller\'s log for "cannot take a backup", and remove that cause.'
      : "Connect a node that has a current agent and free disk space. The controller tries again every 10 minutes.",
  }),
  "job-held": ({ id, title, by, needs }: Record<"id" | "title" | "by", string> & { needs: Permission }) => ({
    message: `The job "${title}" by ${by} is held, because it was restored from a backup.`,
    ...heldFix(id, needs),
  }),
  "audit-log-altered": ({ why }: { why: string }) => ({
    message: `The audit log is not intact. ${why}`,
    ...alteredLogFix(),
  }),
  "audit-target-failing": ({ url, why }: { url: string; why: string }) => ({
    message: `Audit events are not reaching ${url}: ${why}.`,
    fix: "Repair the target, or change its settings with bulkhead audit send-to. It then receives the missed events.",
  }),
  "contact-failing": ({ contact, why }: { contact: string; why: string }) => ({
    message: `Notifications are not reaching ${contact}: ${why}.`,
    ...fixWith`Repair the receiver or correct the contact point, then ${{ kind: "testContact", contact }}.`,
  }),
};
