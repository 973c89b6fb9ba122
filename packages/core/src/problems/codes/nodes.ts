/** Problems that any node can have, and violations of the wall between the tiers. */
import type { CodeEntries } from "./entry.ts";

export const nodeCodes = {
  "duplicate-machine": {
    title: "Two machines use the same node identity",
    severity: "error",
    impact: "The copy has the node's keys and policy, and may serve clients in its place.",
    causes: "An enrolled machine was cloned.",
    fix: "Enroll the copy under its own name. If it serves nothing, you can power it off instead.",
  },
  "policy-refused": {
    title: "A node refused its policy",
    severity: "error",
    impact: "The node keeps running its previous policy.",
    causes:
      "The policy conflicts with something on the machine. The message quotes the [refusal](refusals.md).",
    fix: "Fix the cause of the refusal, then apply the fleet file again.",
    sideEffectOf: "services",
  },
  "policy-unknown": {
    title: "A node runs a policy that the controller does not know",
    severity: "warn",
    impact: "The node keeps serving, but possibly not as the current fleet file describes.",
    causes: "The database was restored from a backup, or another controller deployed to the node.",
    fix: "Deploy the fleet file that you want to keep. The evidence lists the differences.",
    sideEffectOf: "services",
  },
  "policy-pending": {
    title: "Nodes are waiting for a new policy",
    severity: "note",
    impact: "The nodes keep running their previous policy, if they have one.",
    causes: "A deployment is in progress or was halted.",
    fix: "Wait for the deployment to finish. If it was halted, apply the fleet file again.",
  },
  "node-not-reporting": {
    title: "An unassigned node is not reporting",
    severity: "warn",
    impact: "None: the node belongs to no cluster or pair.",
    causes: "The machine is down, it cannot reach the controller, or its agent is not running.",
    fix: "Check the machine's power and network, then run `systemctl status bulkhead-agent` on it.",
    incident: "delayed",
  },
  "disk-stalled": {
    title: "A disk of a node has stalled",
    severity: "warn",
    impact: "Every program that writes to it waits. It is an error for a node's system or data disk.",
    causes:
      "The disk, its controller or its storage network has stopped responding, or the file system is frozen.",
    fix: "Check the storage and `journalctl -k`.",
  },
  "server-outdated": {
    title: "A server runs old code",
    severity: "warn",
    impact: "It lacks the update's fixes, and may fail to load modules that were updated too.",
    causes:
      "Its program or a library was replaced. Packages don't restart the servers that a pair has started.",
    fix: "Restart the server, or move its group. A [patch run](../guides/patching.md) does that for you.",
  },
  "disk-nearly-full": {
    title: "A disk of a node or controller is nearly full",
    severity: "warn",
    impact:
      "None yet. It becomes an error when a node's system or data disk is full, because databases stop and the agent cannot store a policy.",
    causes:
      "Logs, data or WAL have used over 90 % of its space or inodes. See [the limits](../guides/readiness.md#disk-space).",
    fix: "Free some space, or grow the file system.",
    incident: "delayed",
  },
  "patch-halted": {
    title: "A patch run, release or maintenance has halted",
    severity: "warn",
    impact: "None by itself. The machine may be out of service, and later machines are not patched.",
    causes:
      "An update failed or hung, a machine did not come back, or something else became worse during the run.",
    fix: "Run `bulkhead jobs show ID`, and see [When a run halts](../guides/patching.md#when-a-run-halts).",
  },
  "settings-differ": {
    title: "A host's application does not have the deployed settings",
    severity: "warn",
    impact: "While the host is in service, its clients get the application with earlier settings or secrets.",
    causes: "The host was down or in maintenance during a change, or the change was canceled or has failed.",
    fix: "A host that was skipped restarts its application automatically. Otherwise run `bulkhead restart CLUSTER`.",
  },
  "version-differs": {
    title: "A host does not have its cluster's version",
    severity: "warn",
    impact:
      "A host that has missed a release gets clients only if no other host can serve them. A new host serves whatever version it has.",
    causes:
      "The host was down or in maintenance during a release, it joined the cluster later, or its installation failed.",
    fix: "A host that has missed a release catches up automatically. If that fails, or for a new host, run `bulkhead release CLUSTER`.",
  },
  "drill-failed": {
    title: "A drill has failed",
    severity: "warn",
    impact: "None now, unless another problem says so. A real failure may not be handled.",
    causes:
      "Fencing or a takeover did not work, a machine did not come back, or something else failed during the drill.",
    fix: "Run `bulkhead drill --report`, and see [When a drill fails](../guides/readiness.md#when-a-drill-fails).",
  },
  "maintenance-overdue": {
    title: "A machine is still in maintenance after its end time",
    severity: "warn",
    impact: "None, but its cluster or pair has less redundancy.",
    causes: "The work takes longer than planned, or nobody finished the maintenance.",
    fix: "Run `bulkhead maintain NODE --done`.",
  },
  "agent-unsupported": {
    title: "A node's agent is too old for this controller",
    severity: "warn",
    impact:
      "The node keeps serving and can fail over, but the controller cannot see it, command it or deploy to it.",
    causes: "The controller was upgraded while the node ran an agent older than 0.6.0.",
    fix: "Run the install command on the node again. It needs no token, and keeps the node's identity and services.",
  },
  "node-uninstalled": {
    title: "A node's agent was uninstalled",
    severity: "note",
    impact: "None, unless the node is still in the fleet file. Then it is a warning.",
    causes: "An admin ran `bulkhead-agent uninstall` on the machine.",
    fix: "Remove the node from the fleet file and run `bulkhead nodes revoke NAME`, or install the agent again.",
  },
  "node-not-connected": {
    title: "A new node has not connected yet",
    severity: "note",
    impact: "None: the node belongs to no cluster or pair.",
    causes: "The installation is still running, or the agent did not start.",
    fix: "Run `systemctl status bulkhead-agent` on the node.",
  },
} satisfies CodeEntries;

const breach = { severity: "error", sideEffectOf: "links" } as const;

export const wallCodes = {
  "wall-same-machine": {
    title: "Two nodes report the same machine ID (R2)",
    impact: "One machine may be serving in both tiers.",
    causes: "A machine was cloned with its `/etc/machine-id`, or runs two agents.",
    fix: "Give each machine its own ID, and enroll it once.",
    ...breach,
  },
  "wall-both-services": {
    title: "A node runs both services (R3)",
    impact: "Load balancing and failover on one machine can disrupt each other.",
    causes: "Pacemaker or Corosync was started on a WLBS host, or WLBS on a node of a pair.",
    fix: "Find out what started the other service. If it serves nothing, [turn it off](../guides/troubleshooting.md#r3-on-a-front-host). Otherwise move its work to another machine first.",
    ...breach,
  },
  "wall-address-is-vip": {
    title: "A pair's node or witness holds a virtual IP (R4)",
    impact: "Clients of the WLBS cluster may reach that machine instead.",
    causes: "The address was configured manually or by another program.",
    fix: "Remove the address from the machine.",
    ...breach,
  },
  "wall-address-taken": {
    title: "A WLBS host holds an address of a pair (R5)",
    impact: "Clients of the pair may reach the WLBS host instead.",
    causes: "The address was configured manually or by another program.",
    fix: "Remove the address from the host.",
    ...breach,
  },
} satisfies CodeEntries;
