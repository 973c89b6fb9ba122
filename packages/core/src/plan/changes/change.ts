/** What a plan changes on a node, as a code with arguments, and the sentence for each code. A stored plan keeps its wording (`wordedLike`). */
import {
  changeSentence,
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
  runsOf,
} from "../../mscs/index.ts";
import type { ClusterHost, PortRule, Vip } from "../../wlbs/index.ts";
import type { NodePolicy } from "../types.ts";
import { ruleText } from "./rule-text.ts";

const ownerLabels = { host: "host ", network: "network ", vip: "virtual IP ", node: "", resource: "" };

/** Where a change is. `service` is an ID, `fallback` the position of a fence device, and `owner` the object that has the value. */
interface Place {
  service?: string;
  fallback?: number;
  owner?: [kind: keyof typeof ownerLabels, name: string];
}

type Network = MscsPolicy["networks"][number];
type Named = { name: string };

const texts = {
  value: ({ title, owner, from, to }: ValueChange & Place) =>
    changeSentence(owner ? `${title} of ${ownerLabels[owner[0]]}${owner[1]}` : title, from, to),
  role: ({ before, after }: { before: NodePolicy | undefined; after: NodePolicy }) =>
    `${before && before.service !== "none" ? `leaves ${formerRole(before)}; ` : ""}${newRole(after)}`,
  wall: () => "gets updated address lists for the wall; its service does not change",
  observer: () => "gets the addresses of the services, to check them from outside",
  stray: () => "runs a policy that this controller does not know, and gets this one",
  certificate: () => "gets a renewed certificate for the witness",

  "terms-added": ({ name }: Named) => `decides the takeovers of ${name}, on TCP port ${termPort}`,
  "terms-removed": ({ name }: Named) => `no longer decides the takeovers of ${name}`,
  "pair-added": ({ name }: Named) => `serves MSCS pair ${name}, too`,
  "pair-removed": ({ name }: Named) => `no longer serves MSCS pair ${name}`,

  "host-added": (host: ClusterHost) =>
    `host ${host.node} joins with ID ${host.hostId} at ${host.dedicatedIp}`,
  "host-removed": (host: ClusterHost) => `host ${host.node} (ID ${host.hostId}) leaves`,
  "vip-added": ({ address, prefixLength }: Vip) => `virtual IP ${address}/${prefixLength} is added`,
  "vip-removed": ({ address }: Vip) => `virtual IP ${address} is removed: its connections end`,
  "vips-reordered": () => "the virtual IPs are listed in another order",
  "rule-added": ({ id, rule }: { id: string; rule: PortRule }) =>
    `port rule ${id} is added: ${ruleText(rule)}`,
  "rule-removed": ({ id, isCovered }: { id: string; isCovered: boolean }) =>
    `port rule ${id} is removed: ${isCovered ? "other rules cover its ports" : "its traffic goes to the default host"}`,
  "probes-reordered": () => "the order of the probes changes",
  "hooks-reordered": () => "the order of the hooks changes",

  "engine-made": () => "Bulkhead sets up Pacemaker and Corosync from now on",
  "engine-adopted": () => "Bulkhead no longer sets up Pacemaker and Corosync",
  "node-added": ({ node }: { node: string }) => `node ${node} joins the pair`,
  "node-removed": ({ node }: { node: string }) => `node ${node} leaves the pair`,
  "witness-added": ({ node }: { node: string }) => `witness ${node} is added`,
  "witness-removed": ({ node }: { node: string }) => `witness ${node} is removed: the pair is not protected`,
  "network-added": (network: Network) => `network ${network.name} is added (${networkText(network)})`,
  "network-removed": ({ name }: Named) => `network ${name} is removed`,
  "group-added": ({ id, group }: { id: string; group: MscsGroup }) =>
    `group ${id} is added with ${resourceList(group)}`,
  "group-removed": ({ id, group }: { id: string; group: MscsGroup }) =>
    `group ${id} is removed: ${resourceList(group)} stop`,
  "resource-added": (one: MscsResource) =>
    `${resourceTitle(one.type)} ${one.name} is added${runsTexts[runsOf(one)]}`,
  "resource-removed": ({ type, name }: MscsResource) => `${resourceTitle(type)} ${name} is removed and stops`,
  "resource-retyped": ({ before, after }: Record<"before" | "after", MscsResource>) =>
    `${after.name} becomes a ${resourceTitle(after.type)}; it was a ${resourceTitle(before.type)}`,
  "resource-restarts": ({ name }: Named) => `${name} stops and starts again, which interrupts the group`,

  "fencing-added": (fencing: Fencing) => `fencing by ${fencingSummary(fencing)} is added`,
  "fencing-removed": ({ isNeeded }: { isNeeded: boolean }) =>
    `fencing is removed: ${isNeeded ? "the pair is not protected" : "a lost node is no longer reset"}`,
  "fencing-pauses": () =>
    "fencing pauses until sbd has restarted on both nodes: if a node fails meanwhile, the takeover needs mscs confirm-off",
  "device-added": ({ agent }: { agent: string }) => `fence device ${agent} is added`,
  "device-removed": ({ agent }: { agent: string }) => `fence device ${agent} is removed`,
  "watchdog-on": () => "watchdog fencing is turned on: a node that hangs or loses quorum resets itself",
  "watchdog-off": () => "watchdog fencing is turned off",
};

type Code = keyof typeof texts;

export interface Change extends Place {
  code: Code;
  args: object | undefined;
}

export function change<C extends Code>(code: C, ...[args]: Parameters<(typeof texts)[C]>): Change {
  return { code, args };
}

/** Empty if the values are equal. */
export function valueChange(title: string, from: string, to: string): Change[] {
  return from === to ? [] : [change("value", { title, from, to })];
}

export const placed = (place: Place, changes: readonly Change[]): Change[] =>
  changes.map((one) => ({ ...one, ...place }));

export function changeText({ code, args, service, fallback, owner }: Change): string {
  const text = (texts[code] as (args: object) => string)({ ...args, owner });
  return service ? `${service}: ${text}` : fallback ? `fallback ${fallback}: ${text}` : text;
}

export const networkText = ({ subnet, role, link }: Network): string =>
  `${subnet}, ${role}, ${link === null ? "no heartbeats" : `link ${link}`}`;

const runsTexts = { one: "", both: " on both nodes", replicated: " with a primary and a replica" };

function resourceList({ resources }: MscsGroup): string {
  return resources.length === 0 ? "no resources" : resources.map(({ name }) => name).join(", ");
}

function newRole(policy: NodePolicy): string {
  switch (policy.service) {
    case "wlbs":
      return `joins WLBS cluster ${policy.wlbs.cluster} with virtual ${vipList(policy.wlbs.vips)}`;
    case "mscs":
      return `becomes a node of MSCS pair ${policy.mscs.cluster}`;
    case "witness":
      return `becomes the witness of ${pairsText(policy.witness)}`;
    case "none":
      return "no longer has a service";
  }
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
