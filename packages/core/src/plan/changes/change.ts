/** What a plan changes on a node, as a code with arguments, and the sentence for each code. A stored plan keeps its wording (`wordedLike`). */

import {
  backupPort,
  changeSentence,
  defineMessages,
  type Message,
  type Repository,
  render,
  servedPairs,
  termPort,
  type ValueChange,
  type WitnessPolicy,
} from "../../fleet/index.ts";
import {
  type Fencing,
  fencingSummary,
  type MscsGroup,
  type MscsPolicy,
  type MscsResource,
  resourceTitle,
  restartNeed,
  runsOf,
} from "../../mscs/index.ts";
import type { ClusterHost, PortRule, Vip, WorkerPolicy } from "../../wlbs/index.ts";
import type { NodePolicy } from "../types.ts";
import { ruleText } from "./rule-text.ts";

export type Change = Message;

const ownerLabels = { host: "host ", network: "network ", vip: "virtual IP ", node: "", resource: "" };

/** The object that has a changed value. */
type Owner = [kind: keyof typeof ownerLabels, name: string];

type Network = MscsPolicy["networks"][number];

export const change = defineMessages({
  "in-service": (id: string, one: Change) => `${id}: ${render(one)}`,
  "in-fallback": (position: number, one: Change) => `fallback ${position}: ${render(one)}`,
  value: ({ title, from, to }: ValueChange, owner?: Owner) =>
    changeSentence(owner ? `${title} of ${ownerLabels[owner[0]]}${owner[1]}` : title, from, to),
  role: (before: NodePolicy | undefined, after: NodePolicy) =>
    `${before && before.service !== "none" ? `leaves ${formerRole(before)}; ` : ""}${newRole(after)}`,
  wall: () => "gets updated address lists for the wall; its service does not change",
  observer: () => "gets the addresses of the services, to check them from outside",
  stray: () => "runs a policy that this controller does not know, and gets this one",
  certificate: () => "gets a renewed certificate for the witness",
  "database-certificate": () =>
    "gets the fleet's certificate for PostgreSQL, which uses it without a restart unless it has its own",
  "database-ca": (path: string) => `gets ${path}, with which applications verify the databases`,

  "terms-added": (name: string) => `decides the takeovers of ${name}, on TCP port ${termPort}`,
  "terms-removed": (name: string) => `no longer decides the takeovers of ${name}`,
  "pair-added": (name: string) => `serves MSCS pair ${name}, too`,
  "pair-removed": (name: string) => `no longer serves MSCS pair ${name}`,

  "repository-added": ({ cluster, group, s3, directory }: Repository) =>
    `backs up ${cluster}/${group} to ${s3 ? `the bucket ${s3.bucket}` : directory}, on TCP port ${backupPort}; it installs pgBackRest, and PostgreSQL's programs for restore tests`,
  "repository-changed": ({ cluster, group }: Repository) =>
    `gets new settings for the backups of ${cluster}/${group}`,
  "repository-removed": ({ cluster, group }: Repository) =>
    `no longer backs up ${cluster}/${group}; the stored backups are kept`,
  "backups-begin": (settings: string, isManaged: boolean) =>
    isManaged ? `gets ${settings}` : `its last backup is checked with ${settings}`,
  "backups-end": (wasManaged: boolean) =>
    wasManaged
      ? "is no longer backed up; the stored backups are kept"
      : "its backups are no longer checked with the declared tool",
  "pgbackrest-added": () => `installs pgBackRest, which listens on TCP port ${backupPort}`,
  setting: (name: string, from: string | undefined, to: string | undefined) =>
    `${name} ${settingText(from, to)}${restartTexts[restartNeed(name)]}`,
  "database-restarts": (isCertain: boolean) =>
    `${isCertain ? "" : "if it needs one, "}the replica restarts, and then the database moves to it, which closes open connections`,

  "host-added": (host: ClusterHost) =>
    `host ${host.node} joins with ID ${host.hostId} at ${host.dedicatedIp}`,
  "host-removed": (host: ClusterHost) => `host ${host.node} (ID ${host.hostId}) leaves`,
  "vip-added": ({ address, prefixLength }: Vip) => `virtual IP ${address}/${prefixLength} is added`,
  "vip-removed": ({ address }: Vip) => `virtual IP ${address} is removed: its connections end`,
  "vips-reordered": () => "the virtual IPs are listed in another order",
  "rule-added": (id: string, rule: PortRule) => `port rule ${id} is added: ${ruleText(rule)}`,
  "rule-removed": (id: string, isCovered: boolean) =>
    `port rule ${id} is removed: ${isCovered ? "other rules cover its ports" : "its traffic goes to the default host"}`,
  "worker-added": (id: string, { unit }: WorkerPolicy) =>
    `worker ${id} is added: ${unit} runs on one host, and is stopped on the others`,
  "worker-removed": (id: string, { unit }: WorkerPolicy) =>
    `worker ${id} is removed: ${unit} stops, and starts at the next boot on every host where it is enabled`,
  variable: (name: string, from: string | undefined, to: string | undefined) =>
    `variable ${name} ${to === undefined ? "is removed" : settingText(from, to)}`,
  "application-restarts": () => "the application restarts on one drained host at a time",
  "probes-reordered": () => "the order of the probes changes",
  "hooks-reordered": () => "the order of the hooks changes",

  "engine-made": () => "Bulkhead sets up Pacemaker and Corosync from now on",
  "engine-adopted": () => "Bulkhead no longer sets up Pacemaker and Corosync",
  "node-added": (node: string) => `node ${node} joins the pair`,
  "node-removed": (node: string) => `node ${node} leaves the pair`,
  "witness-added": (node: string) => `witness ${node} is added`,
  "witness-removed": (node: string) => `witness ${node} is removed: the pair is not protected`,
  "network-added": (network: Network) => `network ${network.name} is added (${networkText(network)})`,
  "network-removed": (name: string) => `network ${name} is removed`,
  "group-added": (id: string, group: MscsGroup) => `group ${id} is added with ${resourceList(group)}`,
  "group-removed": (id: string, group: MscsGroup) => `group ${id} is removed: ${resourceList(group)} stop`,
  "resource-added": (one: MscsResource) =>
    `${resourceTitle(one.type)} ${one.name} is added${runsTexts[runsOf(one)]}`,
  "resource-removed": ({ type, name }: MscsResource) => `${resourceTitle(type)} ${name} is removed and stops`,
  "resource-retyped": (before: MscsResource, after: MscsResource) =>
    `${after.name} becomes a ${resourceTitle(after.type)}; it was a ${resourceTitle(before.type)}`,
  "resource-restarts": (name: string) => `${name} stops and starts again, which interrupts the group`,

  "fencing-added": (fencing: Fencing) => `fencing by ${fencingSummary(fencing)} is added`,
  "fencing-removed": (isNeeded: boolean) =>
    `fencing is removed: ${isNeeded ? "the pair is not protected" : "a lost node is no longer reset"}`,
  "fencing-pauses": () =>
    "fencing pauses until sbd has restarted on both nodes: if a node fails meanwhile, the takeover needs mscs confirm-off",
  "device-added": (agent: string) => `fence device ${agent} is added`,
  "device-removed": (agent: string) => `fence device ${agent} is removed`,
  "watchdog-on": () => "watchdog fencing is turned on: a node that hangs or loses quorum resets itself",
  "watchdog-off": () => "watchdog fencing is turned off",
});

/** Empty if the values are equal. */
export function valueChange(title: string, from: string, to: string): Change[] {
  return from === to ? [] : [change("value", { title, from, to })];
}

/** Names the owner in each changed value. */
export function ownedBy(kind: Owner[0], name: string, changes: readonly Change[]): Change[] {
  return changes.map((one) => (one.code === "value" ? { ...one, args: [...one.args, [kind, name]] } : one));
}

export function inService(id: string, changes: readonly Change[]): Change[] {
  return changes.map((one) => change("in-service", id, one));
}

export const networkText = ({ subnet, role, link }: Network): string =>
  `${subnet}, ${role}, ${link === null ? "no heartbeats" : `link ${link}`}`;

const runsTexts = { one: "", both: " on both nodes", replicated: " with a primary and a replica" };

function resourceList({ resources }: MscsGroup): string {
  return resources.length === 0
    ? "no resources"
    : resources
        .map((one) => (one.type === "ipAddress" ? `${one.name} (${one.address})` : one.name))
        .join(", ");
}

function newRole(policy: NodePolicy): string {
  switch (policy.service) {
    case "wlbs":
      return `joins WLBS cluster ${policy.wlbs.cluster} with virtual ${vipList(policy.wlbs.vips)}`;
    case "mscs":
      return `becomes a node of MSCS pair ${policy.mscs.cluster}${groupAddresses(policy.mscs)}`;
    case "witness":
      return `becomes the witness of ${pairsText(policy.witness)}`;
    case "none":
      return "no longer has a service";
  }
}

function groupAddresses({ groups }: MscsPolicy): string {
  const places = groups.flatMap(({ name, resources }) =>
    resources.flatMap((one) => (one.type === "ipAddress" ? `${name} at ${one.address}` : [])),
  );
  return places.length === 0 ? "" : ` with ${places.join(", ")}`;
}

function formerRole(policy: Exclude<NodePolicy, { service: "none" }>): string {
  switch (policy.service) {
    case "wlbs":
      return `WLBS cluster ${policy.wlbs.cluster} (its connections end)`;
    case "mscs":
      return `MSCS pair ${policy.mscs.cluster} (${policy.mscs.engine === "adopted" ? "its groups keep running" : "its groups stop here"})`;
    case "witness":
      return `its place as witness of ${pairsText(policy.witness)}`;
  }
}

function pairsText(witness: WitnessPolicy): string {
  const names = servedPairs(witness).map(({ cluster }) => cluster);
  return names.length === 1 ? `MSCS pair ${names[0]}` : `MSCS pairs ${names.join(", ")}`;
}

function vipList(vips: readonly Vip[]): string {
  return `${vips.length === 1 ? "IP" : "IPs"} ${vips.map(({ address }) => address).join(", ")}`;
}

const restartTexts = { yes: ", which needs a restart", maybe: ", which may need a restart", no: "" };

function settingText(from: string | undefined, to: string | undefined): string {
  if (to === undefined) return "returns to its value in postgresql.conf";
  return from === undefined ? `is set to ${to || "''"}` : `changes from ${from || "''"} to ${to || "''"}`;
}
