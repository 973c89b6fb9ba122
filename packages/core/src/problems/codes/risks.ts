/** Risks: nothing is wrong yet, so only `bulkhead doctor` lists them. */
import type { CodeEntries } from "./entry.ts";

export const riskCodes = {
  "timers-short": {
    title: "The heartbeat timeout is too short for the platform",
    severity: "warn",
    impact:
      "A snapshot or a busy moment looks like a failure. It is serious on a pair of virtual machines, where a healthy node is fenced.",
    causes: "The fleet file has no timing preset, or the machines were virtualized later.",
    fix: "Set the preset that the entry names.",
    incident: "never",
  },
  "machine-paused": {
    title: "A machine has paused for at least half of its timeout",
    severity: "warn",
    impact:
      "A longer pause causes a failover. It is serious if a pair's node paused for long enough to be fenced.",
    causes: "Snapshots, live migration, swapping or an overloaded hypervisor.",
    fix: "Remove the cause, or lengthen the timeout.",
    incident: "never",
  },
  "single-host": {
    title: "Only one host can serve a port rule",
    severity: "error",
    impact: "The rule is down if that host fails.",
    causes: "The cluster has one host, or the others are stopped, failing or have no weight.",
    fix: "Add a host, or return the others to service.",
    incident: "never",
  },
  "fencing-unproven": {
    title: "Fencing has not been proven",
    severity: "error",
    impact: "If the device cannot reset a failed node, nothing takes over.",
    causes:
      "No drill has fenced the node with the current settings. A device may answer status requests and still refuse to switch power.",
    fix: "Run `bulkhead drill PAIR`.",
    incident: "never",
  },
  "waits-for-fencing": {
    title: "A replicated database waits for fencing",
    severity: "warn",
    impact: "If a node is lost together with its fence device, commits wait for a fallback or for an admin.",
    causes: "`waitForFencing` is on by default.",
    fix: "[Turn it off](../guides/replicated-postgresql.md#take-over-without-fencing).",
    incident: "never",
  },
  "slow-fence-fallback": {
    title: "A dead fence device delays the next level",
    severity: "note",
    impact:
      "If a node is lost together with its fence device, its groups move a minute or more later than they could.",
    causes: "A fence device has no short time limit by default, because some need their time.",
    fix: "[Limit its time](../guides/fencing.md#fallbacks).",
    incident: "never",
  },
  "failover-unproven": {
    title: "A service's failover has not been proven",
    severity: "warn",
    impact: "Unknown until the first real failure.",
    causes: "No drill has covered the service in 180 days, or its configuration has changed since.",
    fix: "Run `bulkhead drill NAME`.",
    incident: "never",
  },
  "blind-spot": {
    title: "A fault of a service would go unnoticed",
    severity: "note",
    impact: "The service could be shown as up while its clients fail.",
    causes: "Without a suitable probe, [some faults are not detected](faults.md).",
    fix: "Add the probe that the risk suggests.",
    incident: "never",
  },
  "no-probe": {
    title: "A port rule has no probe",
    severity: "warn",
    impact: "A host keeps its clients when its server fails.",
    causes: "The fleet file sets no `probe`.",
    fix: "Add a probe to the rule.",
    incident: "never",
  },
  "no-outside-check": {
    title: "A service is not checked from outside",
    severity: "warn",
    impact: "An outage from a firewall or a route may go unnoticed.",
    causes: "The checks are off, or no observer reaches the service.",
    fix: "See [Outside checks](outside-checks.md).",
    incident: "never",
  },
  "unit-not-enabled": {
    title: "A required program does not start at boot",
    severity: "error",
    impact:
      "After a power failure, the machine does not serve or report. It is a warning if something else may start the program.",
    causes: "The unit was started but never enabled, or the server was started from a shell.",
    fix: "Run `systemctl enable UNIT`.",
    incident: "never",
  },
  "disk-filling": {
    title: "A disk is at least 80 % full",
    severity: "warn",
    impact: "None yet.",
    causes: "Logs, data or WAL are growing.",
    fix: "Free some space, or grow the file system.",
    incident: "never",
  },
  "clock-unsynchronized": {
    title: "A clock is wrong or not synchronized",
    severity: "warn",
    impact: "Certificates, schedules and the order of log entries become unreliable.",
    causes: "No time service runs, or it reaches no server.",
    fix: "Install chrony, and check `chronyc tracking`.",
    incident: "never",
  },
  "conntrack-filling": {
    title: "The connection tracking table is filling up",
    severity: "warn",
    impact: "A full table drops new connections. It is serious from 90 %.",
    causes: "`nf_conntrack_max` is too low for the load, or for the load after a failover.",
    fix: "Raise `net.netfilter.nf_conntrack_max`.",
    incident: "never",
  },
  "unattended-upgrades": {
    title: "Automatic updates can restart the cluster",
    severity: "error",
    impact:
      "Groups move without warning, and several machines can be down at once. It is a warning on a witness.",
    causes: "unattended-upgrades or dnf-automatic may reboot the machine, or update Corosync or Pacemaker.",
    fix: "Turn off automatic reboots, exclude those packages, and use [patch runs](../guides/patching.md).",
    incident: "never",
  },
  "no-alert-contact": {
    title: "No contact point is known to work",
    severity: "error",
    impact:
      "Nobody learns of the first failure, so the second is an outage. It is a warning if a contact point is only untested.",
    causes: "There is none, or deliveries or tests fail.",
    fix: "Add a [contact point](../guides/alerts.md), and run `bulkhead alerts test NAME`.",
    incident: "never",
  },
  "no-recent-backup": {
    title: "The controller has no recent backup",
    severity: "error",
    impact:
      "None, but if its keys are lost, every node must be enrolled again. It is a warning if an older backup exists.",
    causes: "`bulkhead server backup` has not run in 7 days.",
    fix: "Schedule [backups](../guides/backup.md). If you use other tools, accept the risk.",
    incident: "never",
  },
  "database-unverified": {
    title: "The controller does not verify its database server",
    severity: "error",
    impact:
      "None, but another machine on the path can pose as the database. It is a warning if only the host name is unchecked.",
    causes: "The URL of a remote database lacks `sslmode=verify-full`.",
    fix: "See [the database's settings](../guides/database.md).",
    incident: "never",
  },
  "single-controller": {
    title: "The controller has no working standby",
    severity: "note",
    impact: "None. While the controller is down, nodes still fail over, but nobody is notified.",
    causes: "Only one controller runs.",
    fix: "Add a standby, or monitor `/readyz` from another machine.",
    incident: "never",
  },
  "not-checked": {
    title: "Something could not be checked",
    severity: "warn",
    impact: "Unknown.",
    causes: "A node is offline, its agent is too old, or a program on it did not answer.",
    fix: "Remove the cause that the entry names, and check again.",
    incident: "never",
  },
} satisfies CodeEntries;
