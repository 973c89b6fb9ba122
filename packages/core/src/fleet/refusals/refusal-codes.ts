/**
 * Every refusal and warning code, with the requirement behind it. docs/reference/refusals.md is generated from this file. R1 to R32 come from
 * the WLBS and MSCS documentation; the B-... codes are specific to Bulkhead.
 */

/** Checked when a plan is created. */
const planCodes = {
  R1: "No node is in both a WLBS cluster and a pair (Microsoft KB Q223157; cannot be overridden).",
  R2: "No machine has two names.",
  R3: "The other service's daemon is neither enabled nor running on the node.",
  R4: "No address of a pair (group, resource agent, node, witness) is a virtual IP (KB Q223157; cannot be overridden).",
  R5: "No other machine or fence device uses a group address or virtual IP, and no enrolled node has one as its own address ([details](fleet-file.md#addresses)).",
  R6: "Dedicated IPs are unique, and none is a virtual IP.",
  R7: "A virtual IP is listed once, in one cluster.",
  R8: "A cluster has 1 to 32 hosts with unique host IDs.",
  R9: "A manual cluster MAC is valid for the mode and unique to the cluster. Mode `igmp` requires an IPv4 primary virtual IP.",
  R10: "A cluster has at most 32 port rules. None overlap on a virtual IP and protocol, and each is for a virtual IP of its cluster.",
  R11: "Handling priorities list every host, each with a unique number.",
  R12: "At least one load weight is above 0, and weights list only hosts of the cluster.",
  R13: "Warning: UDP with affinity none, whose fragments may reach the wrong host.",
  R14: "Extended affinity needs multiple mode with affinity single or network.",
  R15: "All hosts are in one subnet, and the dedicated IP is on the named interface. Warnings: a different prefix length on the interface; a virtual IP from another subnet.",
  R16: "Warning: a dedicated IP that is not static.",
  R18: "Warning: a host has a virtual IP configured with its subnet, so it could become the source address of outgoing connections.",
  R21: "A pair has two nodes.",
  R22: "Each node has an address in every network, and networks do not overlap. Warning: only one heartbeat network.",
  R23: "At least one network is not client-only.",
  R24: "The witness runs on a dedicated node, which may serve several pairs.",
  R25: "A group address is a valid host address in a client network. Warning: a node has no static address in that subnet.",
  R26: "Dependencies stay inside the group, form no cycle, and include the types that a resource requires. A network name depends on its address.",
  R27: "Owners are nodes of the pair. All resources of a group can run on at least one common node, and on its preferred owners. Warning: only one node is possible.",
  R28: "Failback requires a preferred owner. Warning: a failback window without failback.",
  R29: "`retryAfterS` is not shorter than the restart period.",
  R32: "A WLBS cluster cannot be changed while it is converging.",
  "B-protected": "A cluster or pair with `protected: true` cannot be removed.",
  "B-takes-back": "Warning: the file would revert changes that others deployed while it was being edited.",
  "B-not-enrolled": "Every node is enrolled.",
  "B-one-cluster": "A node belongs to only one cluster.",
  "B-agent": "The agents of the online nodes are new enough for the fields that the file uses.",
  "B-address": "Virtual and dedicated IPs are valid host addresses.",
  "B-vip-count": "A cluster has 1 to 32 virtual IPs.",
  "B-keepalived":
    "A virtual IP that keepalived has needs a stopped cluster with `replaces: keepalived`. Warning: such a cluster waits for the [switch](../guides/keepalived-switch.md).",
  "B-dedicated-ipv4": "Dedicated IPs are IPv4.",
  "B-secret":
    "Every [named secret](../guides/deployments.md#manage-secrets) is set for its cluster, and the file has neither a fence password nor a masked value. Warning: another value that looks like a secret.",
  "B-secret-version":
    "Warning: a secret has a new value, which the plan [deploys or holds back](../guides/deployments.md#change-a-secret).",
  "B-empty": "Warning: a field has no value, so its default applies.",
  "B-outdated": "Warning: a deployed value that is no longer valid in a new fleet file.",
  "B-fencing":
    "Fencing lists only the pair's nodes, no two nodes share a fence target, no agent requires unfencing, and watchdog fencing has a witness.",
  "B-fence-fallback":
    "Warning: every fence device loses power with its node, and there is no [second level](../guides/fencing.md#fallbacks).",
  "B-protection":
    "A pair with shared or replicated data has a witness, and fencing unless the data is a database with `waitForFencing: false` (a warning if the pair is adopted).",
  "B-unfenced-group":
    "A group that [doesn't wait for fencing](../guides/fencing.md#groups-that-need-no-fencing) has no disk or database, is not tied to a group that waits, and belongs to a pair that Bulkhead has set up with a witness.",
  "B-unprotected": "Warning: the plan ends the protection of a group or a pair.",
  "B-card":
    "The interface of a group address exists on both nodes, or can be picked by subnet (a warning if the address is already deployed on that interface).",
  "B-limit": "A pair has at most 62 groups with 40 resources each, and a policy is at most 524 kB.",
  "B-name":
    "No name is used twice in Pacemaker, and no two names differ only in case (a warning if both are already deployed). No host name equals another host's ID.",
  "B-network-name": "A network name that is registered in DNS specifies a server.",
  "B-weak-dependency": "Warning: a resource that triggers failover depends on one that does not.",
  "B-runs": "The settings of a resource fit its `runs`, and a shared disk isn't used on both nodes.",
  "B-postgresql-clash":
    "A replicated PostgreSQL server shares neither its port nor its data directory with another resource of its pair (a warning if that is already deployed).",
  "B-group-link":
    "Links between groups name other groups of the pair, form no cycle, and allow all of them to be online. Warning: groups on one node with different failback settings.",
  "B-uses":
    "`uses` names other services of the fleet, and forms no cycle. Warning: the plan changes a service that others use.",
  "B-outside-check":
    "An observer is a spare node or belongs to the other tier, and the port of an outside check belongs to its rule.",
  "B-replication":
    "`strict` needs `synchronous`, and `tlsName` needs `tlsCaFile`. A database that doesn't wait for fencing has only addresses in its group, and no group depends on it.",
  "B-backup":
    "Bulkhead [backs up](../guides/postgresql-backups.md) one replicated database per group and stanza, on a machine outside the front tier and the pair. Warning: the plan changes a repository's key.",
  "B-database":
    "Both nodes' PostgreSQL accepts the [settings and clients](../guides/postgresql-settings.md), they lock no connected client out, and the [source](../guides/postgresql-move-in.md) can be followed. Warning: a node could not be asked.",
  "B-pair-rename": "No node goes from one pair straight to another, so a running pair cannot be renamed.",
  "B-trial": "Warning: a new resource cannot be tried without a risk to the running services.",
  "B-ignored": "Warning: a field that the rule's mode ignores.",
  "B-probe": "Warning: a TCP probe for a UDP rule.",
  "B-probe-text": "Warning: a probe's `contains` is empty, or has a typographic quote or a no-break space.",
  "B-control-character":
    "No value contains a control character (a warning for a tab, a line break, or a value that is already deployed).",
  "B-split-clients": "Warning: two port rules belong to one service, but only one has a probe.",
  "B-worker": "A worker has a unit of its own, and counts toward the limit of 32 port rules.",
  "B-partition":
    "A cluster of two hosts cannot have `partition: majority`, because it would not survive the loss of its first host.",
  "B-udp-sessions": "Warning: UDP sessions that a drain would move.",
  "B-heartbeat-group": "Warning: two clusters share a heartbeat group.",
  "B-multicast": "Warning: heartbeats are unicast, but the delivery mode needs multicast.",
  "B-cluster-move": "Warning: a change moves a whole cluster.",
} as const;

/** Checked when a plan is applied, and for commands and queries. */
const commandCodes = {
  "B-plan-unknown": "Only a stored plan can be applied.",
  "B-plan-unreadable": "A plan cannot be applied if its fleet file could not be parsed.",
  "B-plan-hash": "The plan that is applied is the one that was reviewed.",
  "B-stale-plan":
    "A plan is applied only to the fleet that it was made for. With `--only`, other clusters may have changed since.",
  "B-retry": "Warning: the plan also retries a deployment that has stopped.",
  "B-stopped": "A node that re-enrolls does not get a change whose rollout stopped before reaching it.",
  "B-secret-in-use": "A secret is removed only when no deployed policy uses it.",
  "B-only": "Every name passed to `--only` is in the file.",
  "B-switch":
    "The [switch from keepalived](../guides/keepalived-switch.md) starts only if it can finish, and no host starts beside a running keepalived.",
  "B-confirm": "Any action that stops a service or removes its protection must be confirmed.",
  "B-busy": "A command cannot target an object that another command is still working on.",
  "B-order": "The command is valid for its object and for the current state of the pair.",
  "B-rule-target": "A port rule is specified as `all`, `all:PORT` or `VIP:PORT`, and a matching rule exists.",
  "B-packet": "A packet is specified by a protocol and two addresses with ports.",
  "B-unreachable": "A command or query reaches a node that can answer it.",
  "B-answer": "The node's response is valid.",
  "B-refused": "The node accepts the command. If it does not, its message gives the reason.",
  "B-key-rotation": "All hosts can receive the new heartbeat key before the old one is retired.",
  "B-job-cancel":
    "A job can be canceled only while it is running, and not if it is a rollback or part of another job.",
  "B-job-resume": "Only a job that is held after a restore can be resumed with `jobs.resume`.",
  "B-patch-request": "The options and times of a patch run or drill fit together.",
  "B-patch-node": "Each machine of a patch run has a recent agent, and the package manager or script.",
  "B-patch-unsafe":
    "A machine is taken out of service only if it passes the [safety check](../guides/operate.md#the-safety-check).",
  "B-patch-state":
    "Only a running patch run can be paused or resumed, and only running maintenance can be finished.",
  "B-drill":
    "A [drill](../guides/readiness.md#rehearse-failures-with-a-drill) takes only healthy, protected clusters and pairs, with recent agents and fencing that reboots.",
  "B-fence-swapped":
    "A drill fences no node whose [fence device points at the other node](../guides/readiness.md#swapped-fence-devices).",
  "B-database-job":
    "A database is backed up, restored, restarted or cut over only if its state allows that, and by one job at a time.",
  "B-deployment-id": "A shortened ID matches only one deployment.",
  "B-undo":
    "A deployment can be undone if its changes are still in the fleet file, and no later one changed the same settings.",
} as const;

/** Checked when machines and people request access, and when a node receives a bundle. */
const accessCodes = {
  "B-role": "A person or token can do only what its role allows.",
  "B-role-limit": "A role that is limited to certain clusters and pairs applies only to them.",
  "B-second-factor":
    "If a second factor is required, a person without one must set it up before doing anything else.",
  "B-ask-again": "A person must confirm their identity before stopping a service or changing access.",
  "B-provider": "A single sign-on provider is saved only if it responds as an OpenID Connect provider.",
  "B-provider-person": "With single sign-on, the provider manages the password, second factor and role.",
  "B-setup-token": "A one-time link is unused and has not expired.",
  "B-no-admin": "There is an admin who can invite others.",
  "B-known-person": "An invited person does not have an account yet.",
  "B-last-admin": "At least one admin remains.",
  "B-contact": "A contact point has all the settings that it needs to send notifications.",
  "B-contact-exists": "A new contact point does not replace another one of the same name by accident.",
  "B-incident-notes": "An incident has at most 100 notes.",
  "B-audit-target":
    "An audit target has a URL that matches its type, and its client certificate, if any, is usable.",
  "B-enrolment-token": "A machine enrolls with a token that is known, unused and not expired.",
  "B-controller-address": "The controller's address is reachable from the nodes.",
  "B-unknown-node": "The node is enrolled.",
  "B-node-name": "A machine enrolls under a valid name that its token allows.",
  "B-node-name-taken": "A machine can take over another machine's name only with a token that allows it.",
  "B-node-in-use": "A node can be revoked only if it is not in a cluster.",
  "B-node-reports": "A machine that is still reporting is replaced only on explicit request.",
  "B-risk": "Only a risk can be accepted, not a current problem.",
  "B-worker-command":
    "A worker is moved only to a host that can keep it, and restarted only where it runs or has failed.",
  "B-restart-unit": "A unit is restarted only where it fails, unless you name the host and confirm.",
  "B-node-logs": "Logs can be read only from a connected node.",
  "B-node-replaced": "A machine that was replaced cannot reconnect.",
  "B-node-revoked": "A revoked machine cannot reconnect.",
  "B-node-unsupported": "An agent older than 0.6.0 cannot connect.",
  "B-clone": "Only one machine at a time can report under a name.",
  "B-clock": "A machine's clock is close to the controller's.",
  "B-bundle-signature": "A node accepts policies only from its controller.",
  "B-bundle-machine": "A policy is valid only on the machine that it was made for.",
  "B-bundle-old": "A node never rolls back to an older policy.",
  "B-bundle-service": "A node must be released from one service before it can run the other.",
  "B-bundle-apply": "The node can apply the policy; otherwise it keeps the previous one.",
} as const;

export const refusalCodes = { planCodes, commandCodes, accessCodes };

export type PlanCode = keyof typeof planCodes;
export type RefusalCode = PlanCode | keyof typeof commandCodes | keyof typeof accessCodes;
