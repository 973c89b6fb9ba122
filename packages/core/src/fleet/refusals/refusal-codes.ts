/**
 * Every code that a refusal or warning can have, with what must hold. docs/refusals.md is made of it. R1 to R32 are rules of the field, B-...
 * are Bulkhead's own.
 */

/** What a plan is checked against. */
const ofPlans = {
  R1: "No node is in a WLBS cluster and in a pair (Microsoft KB Q223157; cannot be overridden).",
  R2: "No machine has two names.",
  R3: "The other service's daemon is neither enabled nor running on the node.",
  R4: "No address of a pair (group, resource agent, node, witness) is a virtual IP (KB Q223157; cannot be overridden).",
  R5: "No other machine or fence device uses a group address or virtual IP, and no enrolled node has one as its own address ([details](fleet-file.md#addresses)).",
  R6: "Dedicated IPs are all different, and none is a virtual IP.",
  R7: "A virtual IP is in one cluster, once.",
  R8: "A cluster has 1 to 32 hosts with different host IDs.",
  R9: "A manual cluster MAC fits the mode and no other cluster has it. Mode `igmp` has an IPv4 primary virtual IP.",
  R10: "A cluster has at most 32 port rules. None overlap on a virtual IP and protocol, and each is for a virtual IP of its cluster.",
  R11: "Handling priorities name every host, each with a different number.",
  R12: "At least one load weight is above 0, and weights name hosts of the cluster.",
  R13: "Warning: UDP with affinity none, whose fragments may reach the wrong host.",
  R14: "Extended affinity needs multiple mode with affinity single or network.",
  R15: "All hosts are in one subnet, which holds the virtual IPs of that family, and the dedicated IP is on the named card. Warnings: a different prefix length on the card; an IPv6 virtual IP whose subnet is not on the card.",
  R16: "Warning: a dedicated IP that is not static.",
  R18: "Warning: a host has a virtual IP configured with its subnet, where it could become the source of the host's own connections.",
  R21: "A pair has two nodes.",
  R22: "Each node has an address in every network, and networks do not overlap. Warning: only one heartbeat network.",
  R23: "Not all networks are for clients only.",
  R24: "The witness is on a node of its own, which may serve several pairs.",
  R25: "A group address is one that a host can have, in a network for clients. Warning: a node has no address of its own there.",
  R26: "Dependencies stay inside the group and form no cycle. What a type needs is among them; a network name depends on its address.",
  R27: "Owners are nodes of the pair, and all resources of a group may run on at least one node, the preferred ones among them. Warning: only one node.",
  R28: "Failback has a preferred owner. Warning: a window without failback.",
  R29: "`retryAfterS` is not shorter than the restart period.",
  R32: "A WLBS cluster that is converging is not changed.",
  "B-protected": "Nothing with `protected: true` is left out.",
  "B-takes-back": "Warning: the file would undo what others have deployed since it was begun.",
  "B-not-enrolled": "Every node is enrolled.",
  "B-one-cluster": "A node is in one cluster only.",
  "B-agent": "The agents support what the file uses. Features newer than 0.1.0 need a newer agent.",
  "B-address": "Virtual and dedicated IPs are addresses that a host can have.",
  "B-vip-count": "A cluster has 1 to 32 virtual IPs.",
  "B-dedicated-ipv4": "Dedicated IPs are IPv4.",
  "B-secret":
    "Every [named secret](secrets.md) is set for its cluster, and no fence password is in the file. Warning: another value that looks like a secret.",
  "B-fencing":
    "Fencing names only the pair's nodes, no two nodes share a fence target, and the agent needs no unfencing.",
  "B-protection": "A pair with a shared disk has a witness and fencing (a warning if the pair is adopted).",
  "B-card":
    "The card of a group address is on both nodes, or can be found by its subnet (a warning if the address is already deployed with that card).",
  "B-limit": "A pair has at most 62 groups of 40 resources, and a policy at most 524 kB.",
  "B-name":
    "No name is used twice in Pacemaker, or in two spellings (a warning if both are already deployed). No host is named like another one's ID.",
  "B-network-name": "A name in DNS has a server.",
  "B-weak-dependency": "Warning: a resource that moves its group depends on one that never does.",
  "B-ignored": "Warning: a field that the rule's mode ignores.",
  "B-probe": "Warning: a TCP probe for a UDP rule.",
  "B-probe-text": "Warning: a probe's `contains` is empty, or has a typographic quote or a no-break space.",
  "B-control-character":
    "No value contains a control character (a warning for a tab, a line break, or a value that is already deployed).",
  "B-split-clients": "Warning: two port rules of one service, of which only one has a probe.",
  "B-udp-sessions": "Warning: UDP sessions that a drain would move.",
  "B-heartbeat-group": "Warning: two clusters share a heartbeat group.",
  "B-cluster-move": "Warning: a change moves a whole cluster.",
} as const;

/** What is asked when a plan is applied, and of orders and questions. */
const ofActs = {
  "B-plan-unknown": "Only a stored plan can be applied.",
  "B-plan-unreadable": "A plan whose fleet file could not be read cannot be applied.",
  "B-plan-hash": "The plan that is applied is the one that was reviewed.",
  "B-stale-plan":
    "A plan is applied only to the fleet that it was made for. With `--only`, other clusters may have changed since.",
  "B-retry": "Warning: the plan also retries a deployment that has stopped.",
  "B-stopped": "A node that enrols again does not get a change that stopped before it reached the node.",
  "B-secret-in-use": "A secret is removed only when no deployed policy uses it.",
  "B-only": "What `--only` names is in the file.",
  "B-confirm": "Whatever stops a service or ends its protection must be confirmed.",
  "B-busy": "An order does not touch what another one is still working on.",
  "B-order": "The order fits its object and the present state of the pair.",
  "B-rule-target": "A port rule is named as `all`, `all:PORT` or `VIP:PORT`, and there is one.",
  "B-packet": "A packet is described by protocol and two addresses with ports.",
  "B-unreachable": "An order or question reaches a node that can answer it.",
  "B-answer": "The node's answer can be read.",
  "B-refused": "The node carries out the order; if not, its own message says why.",
  "B-key-rotation": "All hosts can get a new heartbeat key before the old one ends.",
} as const;

/** What is asked of machines and people that want in, and of bundles that a node is given. */
const ofAccess = {
  "B-role": "A person or token does what its role allows.",
  "B-role-limit": "A role that is limited to clusters and pairs counts only there.",
  "B-second-factor": "If a second factor is required, a person without one can only set it up.",
  "B-ask-again": "Before ending a service or changing access, a person confirms who it is.",
  "B-provider": "A provider for single sign-on is saved only if it answers as one.",
  "B-provider-person": "With single sign-on, the provider decides password, second factor and role.",
  "B-setup-token": "A one-time link is unused and has not expired.",
  "B-no-admin": "There is an admin who can invite others.",
  "B-known-person": "A person who is invited has no account yet.",
  "B-last-admin": "At least one admin remains.",
  "B-contact": "A contact point has what it needs to tell people of incidents.",
  "B-audit-target":
    "An audit target has a URL that fits its type, and a usable client certificate if it has one.",
  "B-enrolment-token": "A machine enrols with a token that is known, unused and not expired.",
  "B-controller-address": "A controller's address is one that nodes can reach.",
  "B-unknown-node": "The node is enrolled.",
  "B-node-name-taken": "A machine takes the name of another one only with a token that allows it.",
  "B-node-in-use": "A node is revoked only when it is in no cluster.",
  "B-node-reports": "A machine that still reports is replaced only when that was asked for.",
  "B-node-replaced": "A machine that was replaced stays out.",
  "B-node-revoked": "A revoked machine stays out.",
  "B-clone": "One machine at a time reports under a name.",
  "B-clock": "A machine's clock is close to the controller's.",
  "B-bundle-signature": "A node takes policies only from its controller.",
  "B-bundle-machine": "A policy is for the machine that gets it.",
  "B-bundle-old": "A node never goes back to an older policy.",
  "B-bundle-service": "A node gives up one service before it takes the other.",
  "B-bundle-apply": "The node can apply the policy; otherwise it keeps the previous one.",
} as const;

export const refusalCodes = { ofPlans, ofActs, ofAccess };

export type PlanCode = keyof typeof ofPlans;
