/** Problems of failover pairs. */
import type { CodeEntries } from "./entry.ts";

const clearFailures = "Fix the cause, then run `bulkhead mscs clear PAIR:GROUP`.";

export const pairCodes = {
  "group-failed": {
    title: "A group has failed",
    severity: "error",
    impact: "The group's service is down or incomplete.",
    causes: "A resource failed, and Pacemaker could not restart it.",
    fix: `The message quotes the last failure. ${clearFailures}`,
  },
  "group-halted": {
    title: "A group has reached its failover limit",
    severity: "error",
    impact: "The group's service is down until an admin brings it online.",
    causes: "A resource keeps failing on both nodes.",
    fix: "Fix the cause, then run `bulkhead mscs online PAIR:GROUP`.",
  },
  "group-not-online": {
    title: "A group that Bulkhead does not manage is not fully online",
    severity: "warn",
    impact: "Some or all of the group's resources are not running.",
    causes: "The group is in Pacemaker but not in the fleet file, and a resource has failed or stopped.",
    fix: "Check the resources with `bulkhead mscs groups PAIR`.",
    sideEffectOf: "services",
  },
  "resource-warning": {
    title: "A running resource reports a warning",
    severity: "warn",
    impact: "The service is running, but some requests may fail. Pacemaker does not restart it.",
    causes: "The service is at a limit that a restart would not lift, such as PostgreSQL's connection limit.",
    fix: "Check the service itself.",
    sideEffectOf: "services",
  },
  "group-stopped": {
    title: "A group was taken offline",
    severity: "note",
    impact: "The group's service is down.",
    causes: "An admin took it or one of its resources offline or paused both nodes, or it has no resources.",
    fix: "Run `bulkhead mscs online PAIR:GROUP`.",
  },
  "group-pending": {
    title: "A group is starting, stopping or moving",
    severity: "note",
    impact: "The group's service is interrupted until all of its resources are online.",
    causes: "A command or a deployment is in progress. After a minute, this becomes `service-down`.",
    fix: "Wait for it to finish.",
  },
  "no-quorum": {
    title: "A node has no quorum",
    severity: "error",
    impact: "No group runs on that node.",
    causes: "Both the other node and the witness are down or unreachable.",
    fix: "Restore either of them. Or verify on site that the other node is powered off, and only then run `bulkhead mscs confirm-off PAIR:NODE --yes`.",
    sideEffectOf: "links",
  },
  "quorum-forced": {
    title: "Quorum is forced",
    severity: "warn",
    impact: "Services run on one node, and cannot fail over.",
    causes: "An admin confirmed that the other node is powered off.",
    fix: "Start the witness and the other node, or restore their network.",
    sideEffectOf: "links",
  },
  "node-unclean": {
    title: "A node is lost and not yet fenced",
    severity: "error",
    impact: "The node's groups cannot move until it is fenced.",
    causes: "The node crashed, lost power or lost its network.",
    fix: "Wait for fencing. If the fence device has lost power too, verify that the node is off, and only then confirm that.",
    sideEffectOf: "links",
  },
  "fence-failed": {
    title: "A lost node could not be fenced",
    severity: "error",
    impact:
      "The node's groups do not start on the other node, because running them twice could destroy data.",
    causes:
      "The fence device is unreachable, has lost power along with the node, or rejects its credentials.",
    fix: "Repair the fence device. Or verify on site that the node is powered off, and only then run `bulkhead mscs confirm-off PAIR:NODE --yes`.",
    sideEffectOf: "links",
  },
  "node-paused": {
    title: "A node is paused",
    severity: "note",
    impact: "No group can fail over to that node.",
    causes: "An admin paused it.",
    fix: "Run `bulkhead mscs resume PAIR:NODE`.",
  },
  "not-protected": {
    title: "A pair is not protected",
    severity: "error",
    impact:
      "The next failure may stop the services, or leave a group running on both nodes. This is only a warning if a node or the witness is down.",
    causes:
      "A node is down, the witness is missing or not voting, fencing is missing or broken, or the other node cannot start a group.",
    fix: "The message names what is missing. `bulkhead mscs show PAIR` lists all reasons.",
    sideEffectOf: "links",
  },
  "standby-not-ready": {
    title: "The other node cannot take over a group",
    severity: "warn",
    impact:
      "The service is running, but a failure of its node stops it. This is an error if the other node cannot recover without an admin.",
    causes:
      "Its replica is missing, behind or still being copied, its instance of a resource that runs on both nodes is down, or it reaches no gateway.",
    fix: "The message names the cause. A replica that is catching up needs only time.",
    incident: "delayed",
    sideEffectOf: "services",
  },
  "backup-missing": {
    title: "A database has no backup",
    severity: "warn",
    impact: "It cannot be restored.",
    causes: "None was taken yet, or the stanza belongs to another database.",
    fix: "Correct the stanza, and take a backup.",
  },
  "backup-old": {
    title: "The last backup is too old",
    severity: "warn",
    impact: "A restore takes longer, or loses more.",
    causes: "The scheduled backup fails, or does not run.",
    fix: "Check its job, or raise `backup.maxAgeHours`.",
  },
  "backup-unusable": {
    title: "The last backup failed, or its WAL has a gap",
    severity: "warn",
    impact: "A restore fails, or stops before the present.",
    causes:
      "`backup.command` fails, pgBackRest found damaged pages, or a segment is missing from the archive.",
    fix: "Fix the cause, and take a new backup.",
  },
  "backup-unreadable": {
    title: "The backup repository cannot be read",
    severity: "warn",
    impact: "It is unknown whether a restore would work.",
    causes:
      "The repository is unreachable from the primary, or `backup.command` prints something other than a time.",
    fix: "Run `pgbackrest info` or that command on the primary, as `postgres`.",
  },
  "restore-test-failed": {
    title: "The last backup could not be restored in a test",
    severity: "warn",
    impact: "A real restore would probably fail too.",
    causes:
      "A damaged file or page, missing WAL, a wrong key, or too little room or the wrong PostgreSQL on the backup machine.",
    fix: "Fix the cause that the message names. Then take a new backup with `bulkhead database backup`, which tests it.",
  },
  "restart-pending": {
    title: "A declared setting waits for a restart",
    severity: "warn",
    impact: "PostgreSQL still runs with the previous value.",
    causes: "The replica could not take over when the setting was deployed, or the deployment was canceled.",
    fix: "Run `bulkhead restart SERVICE`.",
    incident: "never",
  },
  "setting-overridden": {
    title: "A declared setting is overridden",
    severity: "warn",
    impact: "PostgreSQL runs with another value than the fleet file has.",
    causes: "`ALTER SYSTEM`, `ALTER DATABASE` or `ALTER ROLE` has set it too.",
    fix: "Run the statement that the problem names, or remove the setting from the fleet file.",
    incident: "never",
  },
  "following-interrupted": {
    title: "A node receives no WAL from the source that it follows",
    severity: "warn",
    impact: "Its copy falls behind. This is expected between stopping the source and the cutover.",
    causes:
      "The source is down or unreachable, the login fails, or the source has removed WAL that the node needs.",
    fix: "Fix the cause that the message names. If the WAL is gone, run `bulkhead database follow SERVICE`.",
    incident: "delayed",
  },
  "indexes-outdated": {
    title: "Indexes were built with another collation version",
    severity: "warn",
    impact: "Queries can miss rows, and unique indexes can accept duplicates.",
    causes: "An upgrade of the operating system changed glibc or ICU.",
    fix: "[Rebuild the indexes](../guides/patching.md#upgrade-the-operating-system).",
  },
  "archiving-failing": {
    title: "PostgreSQL cannot archive its WAL",
    severity: "warn",
    impact:
      "Backups lack the latest changes, and WAL fills the disk. If a replica takes over now, the archive has a gap until the former primary fills it.",
    causes:
      "The last attempt to archive a segment failed, or segments have waited for a minute without progress.",
    fix: "Look for the archiver's error in PostgreSQL's log. If the former primary is lost for good, take a new base backup.",
    incident: "delayed",
  },
  "replication-slot": {
    title: "A replication slot keeps WAL, or would stay behind",
    severity: "warn",
    impact: "WAL fills the disk, or the slot's client loses its position when the replica takes over.",
    causes:
      "A replicated server has a slot that is not a synchronized failover slot, or a slot on a shared disk has no client.",
    fix: "Use a [failover slot](../guides/run-a-pair.md#postgresql-on-the-standby). If no client needs the slot, drop it.",
    incident: "delayed",
  },
  "unlogged-tables": {
    title: "A takeover empties unlogged tables",
    severity: "warn",
    impact: "Their rows are lost in a failover, and with replication also in a move.",
    causes: "PostgreSQL writes no WAL for an unlogged table.",
    fix: "If the rows must survive, run `ALTER TABLE ... SET LOGGED`.",
    incident: "never",
  },
  "commits-not-durable": {
    title: "Some commits are acknowledged before they are safe",
    severity: "warn",
    impact: "A failover can lose the latest commits of those clients.",
    causes: "`synchronous_commit` is lowered for a role, a database, or a server on a shared disk.",
    fix: "Unless that is intended, reset the setting.",
    incident: "never",
  },
  "replica-limit-lower": {
    title: "A replica is configured with a lower limit than its primary",
    severity: "warn",
    impact: "The replica runs with the primary's value. Its own applies once it is restarted as the primary.",
    causes: "A limit such as `max_connections` was changed on one node only.",
    fix: "Set the same value on both nodes.",
    incident: "never",
  },
  "replica-lagging": {
    title: "A synchronous replica is slow to apply changes",
    severity: "warn",
    impact: "No data is at risk, but a move or failover takes longer.",
    causes:
      "The replica is more than 16 MB or 10 s behind, because its disk or CPU is slower than the primary's, or a long query blocks it.",
    fix: "Check the load and the disk of the replica's node.",
    incident: "delayed",
    sideEffectOf: "services",
  },
  "protection-unverified": {
    title: "A pair's protection is not verified",
    severity: "note",
    impact: "None now, but the pair may not survive a failure. This becomes a warning after a minute.",
    causes:
      "A fence device has not been checked yet, the witness's vote is unknown, or one node is not reporting.",
    fix: "Wait a minute. If it persists, check the part that the message names.",
    sideEffectOf: "links",
  },
  "pair-maintenance": {
    title: "A pair is in maintenance mode",
    severity: "warn",
    impact: "Services keep running, but failures go unnoticed and no group fails over.",
    causes: "An admin turned on Pacemaker's maintenance mode.",
    fix: "When the work is done, run `bulkhead mscs maintenance PAIR off`.",
    incident: "overdue",
  },
  "network-down": {
    title: "A pair's network is down or partitioned",
    severity: "warn",
    impact:
      "Clients on that network may not reach the services. If it carries heartbeats, that path is lost.",
    causes: "A cable, NIC or switch has failed.",
    fix: "Check the cables, NICs and switches of that network.",
    sideEffectOf: "links",
  },
  "links-pending": {
    title: "A change to the heartbeat networks is not in effect",
    severity: "warn",
    impact: "None. Corosync keeps using the previous networks.",
    causes: "An agent is not running, or the nodes cannot reach each other on the new networks.",
    fix: "Check both agents, and UDP ports 5405 and 5406 on the new networks. The change then completes automatically.",
    sideEffectOf: "links",
  },
  "pair-not-reporting": {
    title: "A pair's state is unknown",
    severity: "error",
    impact: "Unknown. Pacemaker keeps services running and fails them over without the controller.",
    causes: "Neither agent can reach the controller, or both nodes are down.",
    fix: "Run `systemctl status bulkhead-agent` on both nodes.",
    incident: "delayed",
  },
  "member-not-reporting": {
    title: "A pair's node or witness is not reporting",
    severity: "warn",
    impact:
      "None if only the agent is down. If the machine is down, the pair is also reported as not protected.",
    causes: "The machine is down, it cannot reach the controller, or its agent is not running.",
    fix: "Check the machine's power and network, then run `systemctl status bulkhead-agent` on it.",
    incident: "delayed",
  },
  "pacemaker-not-responding": {
    title: "Pacemaker is not responding",
    severity: "error",
    impact: "Unknown. Services may still be running, so do not start them elsewhere.",
    causes: "Pacemaker or Corosync has stopped or hangs.",
    fix: "Run `systemctl status pacemaker corosync` on that node.",
    sideEffectOf: "links",
  },
  "clock-wrong": {
    title: "A node's clock is wrong",
    severity: "warn",
    impact:
      "The node's history and logs show wrong times. In a pair, failbacks may happen outside their window.",
    causes: "The node or the controller has no working time synchronization.",
    fix: "Synchronize the clock with NTP (chrony or systemd-timesyncd).",
  },
  "cib-copies-differ": {
    title: "The nodes of a pair have different configurations",
    severity: "error",
    impact: "Pacemaker acts on the coordinator's copy, so a change may be ignored until the next failover.",
    causes:
      "A node changed its copy of the CIB while it had missed an update, for example just after it joined.",
    fix: "Compare `cibadmin --query` on both nodes. If the newer one is right, run `cibadmin --query | cibadmin --replace --xml-pipe` on its node.",
    sideEffectOf: "services",
  },
  "config-drift": {
    title: "Pacemaker's configuration was changed manually",
    severity: "warn",
    impact: "The pair may not behave as the fleet file describes.",
    causes: "An admin or another program changed the configuration with `pcs`, `crm` or `cibadmin`.",
    fix: "Review the changes with `bulkhead mscs drift PAIR`. Copy them to the fleet file, or run `bulkhead mscs revert PAIR`.",
    sideEffectOf: "services",
  },
} satisfies CodeEntries;
