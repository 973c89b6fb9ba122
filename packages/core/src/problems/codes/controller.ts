/** Problems of the controller itself, its audit log and its contact points. */
import type { CodeEntries } from "./entry.ts";

const cannotSave = {
  severity: "error",
  impact: "None. Nodes keep serving and failing over, but the controller cannot save changes.",
} as const;

export const controllerCodes = {
  "database-unreachable": {
    title: "The database is unreachable",
    ...cannotSave,
    causes: "PostgreSQL has stopped, or the network to it is down.",
    fix: "Check that PostgreSQL is running and accepts connections from the controller.",
  },
  "database-read-only": {
    title: "The database is read-only",
    ...cannotSave,
    causes: "The controller is connected to a replica, or the primary was made read-only.",
    fix: "Promote a replica, or make the primary writable again.",
  },
  "database-disk-full": {
    title: "The database's disk is full",
    ...cannotSave,
    causes: "The database, its write-ahead log or other files have filled the disk.",
    fix: "Free some space on that disk.",
  },
  "data-disk-full": {
    title: "The disk of the data directory is full",
    ...cannotSave,
    causes: "Logs or other files have used up its space or its inodes.",
    fix: "Free some space on that disk.",
  },
  "credential-expiring": {
    title: "A certificate or an API token expires soon",
    severity: "warn",
    impact:
      "None yet. Afterward it is an error: a pair loses its witness, the agents lose the controller, or a script is refused.",
    causes:
      "A witness certificate or the controller's own authority has 180 days left, the controller's certificate 21 days, or a token that is in use 14 days.",
    fix: "Apply the fleet file again, [renew the authority](../guides/controller.md#renew-the-authority), replace the certificate, or create a new token.",
  },
  "backup-not-copied": {
    title: "No other machine has a recent backup of the controller",
    severity: "warn",
    impact: "None. If the controller's machine is lost, so are the fleet's recent changes, or even its keys.",
    causes:
      "For an hour, no node has had a backup of the last 2 days. The nodes are offline, have old agents or lack disk space, or the backup fails.",
    fix: "Remove the cause that the evidence names. The controller tries again every 10 minutes.",
  },
  "job-held": {
    title: "A job from a restored backup is waiting for an admin",
    severity: "warn",
    impact: "None, but later jobs on the same clusters may be queued behind it.",
    causes: "The job was unfinished when the backup was made. It may have finished or been canceled since.",
    fix: "Run `bulkhead jobs resume ID` or `bulkhead jobs cancel ID`. See [Held jobs](../guides/controller-backups.md#held-jobs).",
  },
  "audit-log-altered": {
    title: "The audit log is not intact",
    severity: "error",
    impact: "None, but the audit log can no longer be trusted to be complete.",
    causes: "The database was restored from a backup, or events were edited or deleted in it.",
    fix: "Find out what happened, then accept the log in its current state with `bulkhead audit accept`.",
  },
  "audit-target-failing": {
    title: "Audit events are not reaching a target",
    severity: "warn",
    impact: "None. The events stay in the database.",
    causes: "The target has been unreachable or has rejected events for five minutes.",
    fix: "Repair the target, or change its settings with `bulkhead audit send-to`. It then receives the missed events.",
  },
  "contact-failing": {
    title: "Notifications are not reaching a contact point",
    severity: "error",
    impact: "None, but the contact point is not notified of incidents until delivery succeeds.",
    causes: "The receiver is unreachable, or it rejects the address or the credentials.",
    fix: "Repair the receiver or correct the contact point, then run `bulkhead alerts test NAME`.",
    incident: "never",
  },
} satisfies CodeEntries;
