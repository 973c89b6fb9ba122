/** The schema of a pair and its groups. */

import {
  defaultsTo,
  type Field,
  type FieldError,
  type IntentOf,
  networkOf,
  optional,
  parseCidr,
  protectedField,
  required,
  type Shape,
  serviceFields,
} from "../fleet/index.ts";
import { checkAdoptedOnly, type WrittenPair } from "./adoption/adopted-only.ts";
import { backupField } from "./backups/fields.ts";
import { checkFencingFields, fencingFields } from "./fencing/fields.ts";
import { resourceShape } from "./resource-fields.ts";
import { checkTiming, timingField, timingPresets, tokenMsMin, type WrittenTiming } from "./timing-fields.ts";
import type { MscsResource } from "./types.ts";

const failbackFields = [
  {
    name: "allow",
    title: "Allow failback",
    help: "The group returns to its preferred owner when that node is back.",
    kind: "flag",
    ...defaultsTo(false),
    isAlwaysWritten: true,
  },
  {
    name: "windowHours",
    title: "Failback window",
    help: "Start and end hour in the nodes' local time, for example [2, 4]. The end hour is not included.",
    kind: "pair",
    item: { kind: "number", range: [0, 23], stored: { kind: "number", range: [0, 24] } },
    error: "expected a start hour and an end hour from 0 to 23, for example [2, 4]",
    values: "two hours from 0 to 23",
    ...optional,
    empty: "immediately",
  },
] as const satisfies readonly Field[];

function failbackText({ allow, windowHours }: IntentOf<typeof failbackFields>): string {
  if (!allow) return "prevented";
  return windowHours === null ? "allowed" : `allowed between ${windowHours[0]}:00 and ${windowHours[1]}:00`;
}

/** Bulkhead counts failovers itself; Pacemaker does not. */
const failoverFields = [
  {
    name: "threshold",
    title: "Failover threshold",
    help: "Maximum number of failovers within the period.",
    kind: "number",
    range: [0, 1000],
    stored: { kind: "number" },
    // The default in the MSCS console. The SDK's default is the number of nodes minus one, which is too low
    // for a pair.
    ...defaultsTo(10),
    isAlwaysWritten: true,
  },
  {
    name: "periodHours",
    title: "Failover period",
    help: "Failovers are counted over this period.",
    kind: "number",
    range: [0, 1193],
    stored: { kind: "number", range: [0, 100_000], hasFractions: true },
    unit: "h",
    ...defaultsTo(6),
    isAlwaysWritten: true,
  },
] as const satisfies readonly Field[];

const groupLinks = {
  kind: "names",
  ...optional,
  isSparse: true,
} as const;

export const groupFields = [
  {
    name: "preferredOwners",
    title: "Preferred owners",
    help: "Where the group runs when both nodes are up, in order of preference.",
    kind: "nodes",
    ...optional,
    isAlwaysWritten: true,
  },
  {
    name: "priority",
    title: "Priority",
    help: "Groups with a higher priority come online first. noAutoStart: the group does not start automatically.",
    kind: "choice",
    choices: ["high", "medium", "low", "noAutoStart"],
    ...defaultsTo("medium"),
  },
  {
    name: "antiAffinity",
    title: "Anti-affinity classes",
    help: "Groups that share one of these names run on different nodes while both are up.",
    kind: "names",
    ...optional,
  },
  {
    name: "dependsOn",
    title: "Depends on groups",
    help: "The group runs on the same node as these groups, or as their primary. It starts after them and stops before them.",
    ...groupLinks,
  },
  {
    name: "startsAfter",
    title: "Starts after groups",
    help: "The group starts only while these groups are online, on either node. It keeps running when they move or stop.",
    ...groupLinks,
  },
  {
    name: "runsWith",
    title: "Runs with groups",
    help: "The group runs only on the same node as these groups, and starts without waiting for them.",
    ...groupLinks,
  },
  {
    name: "apartFrom",
    title: "Apart from groups",
    help: "The group never runs on the same node as these groups. With one node left, it goes offline.",
    ...groupLinks,
  },
  {
    name: "gateways",
    title: "Gateways",
    help: "Addresses that both nodes ping. The group leaves a node that reaches none of them, unless the other node reaches none either.",
    kind: "list",
    item: { kind: "text", length: [1, 253], check: checkGateway },
    length: [0, 8],
    values: "up to 8 IPv4 or IPv6 addresses",
    ...defaultsTo([]),
    isSparse: true,
  },
  {
    name: "waitForFencing",
    title: "Wait for fencing",
    help: "Turn this off only if the group has no data that must survive, such as a cache or an address. It then fails over without fencing, and may briefly run on both nodes. The pair needs a witness. Changing it restarts nothing.",
    kind: "flag",
    ...defaultsTo(true),
    isSparse: true,
  },
  {
    name: "persistentState",
    title: "Persistent state",
    help: "A group that was taken offline stays offline when the pair restarts. If disabled, it comes back online.",
    kind: "flag",
    ...defaultsTo(true),
  },
  {
    name: "failback",
    title: "Failback",
    help: "Whether the group returns to its preferred owner when that node is back.",
    kind: "object",
    fields: failbackFields,
    text: failbackText,
    ...defaultsTo({}),
    isAlwaysWritten: true,
  },
  {
    name: "failover",
    title: "Failover limit",
    help: "Maximum number of failovers within the period. A group that exceeds it stays offline.",
    kind: "object",
    fields: failoverFields,
    text: ({ threshold, periodHours }: IntentOf<typeof failoverFields>): string =>
      `${threshold} in ${periodHours} h`,
    ...defaultsTo({}),
    isAlwaysWritten: true,
  },
  backupField,
  ...serviceFields,
  {
    name: "resources",
    title: "Resources",
    help: "The resources that run and move together.",
    kind: "map",
    key: "pacemakerId",
    item: resourceShape,
    codec: {
      read: (byName: Record<string, object>): MscsResource[] =>
        Object.entries(byName).map(([name, resource]) => ({ name, ...resource }) as MscsResource),
      write: (resources: MscsResource[]): Record<string, MscsResource> =>
        Object.fromEntries(resources.map((resource) => [resource.name, resource])),
    },
    ...required,
    isCompiled: true,
  },
] as const satisfies readonly Field[];

function checkGateway(text: string): FieldError[] {
  if (parseCidr(`${text}/32`) !== null) return [];
  return [{ message: "expected an IP address without a prefix length, for example 10.77.0.1" }];
}

export const networkFields = [
  {
    name: "subnet",
    title: "Subnet",
    help: "The network's address, for example 10.77.0.0/24.",
    kind: "cidr",
    check: checkSubnet,
    stored: { kind: "text", length: [4, 64] },
    ...required,
  },
  {
    name: "role",
    title: "Role",
    help: "internal: heartbeats only. client: no heartbeats. both: heartbeats and clients.",
    kind: "choice",
    choices: ["internal", "client", "both"],
    ...defaultsTo("both"),
  },
] as const satisfies readonly Field[];

function checkSubnet(text: string): FieldError[] {
  const cidr = parseCidr(text);
  if (cidr !== null && networkOf(cidr).address === cidr.address) return [];
  return [{ message: "expected the network address, for example 10.77.0.0/24" }];
}

export const pairFields = [
  protectedField,
  {
    name: "nodes",
    title: "Nodes",
    help: "The two nodes.",
    kind: "nodes",
    values: "two node names",
    ...required,
    isCompiled: true,
  },
  {
    name: "engine",
    title: "Engine",
    help: "made: Bulkhead sets up Corosync and Pacemaker. adopted: the pair was set up outside Bulkhead, which manages only its groups; membership, witness and fencing stay as they are.",
    kind: "choice",
    choices: ["made", "adopted"],
    ...defaultsTo("made"),
  },
  {
    name: "keepSettings",
    title: "Keep existing settings",
    help: "For an adopted pair: Pacemaker settings that this file has no field for stay in effect, such as secret parameters and other operations. Without it they are removed, which can restart resources.",
    kind: "flag",
    ...defaultsTo(false),
    isSparse: true,
  },
  {
    name: "networks",
    title: "Networks",
    help: "Named networks, each with a subnet and a role. The first two that are not client-only carry heartbeats.",
    kind: "map",
    key: "cluster",
    item: { kind: "object", fields: networkFields },
    fallback: {},
    defaultText: "the network of the group addresses",
    isRequired: false,
    isCompiled: true,
  },
  {
    name: "witness",
    title: "Witness",
    help: "A separate node that runs corosync-qnetd and provides the third vote. Without it the pair is not protected.",
    kind: "node",
    isNullable: true,
    ...optional,
    isCompiled: true,
  },
  {
    name: "fencing",
    title: "Fencing",
    help: "How a lost node is stopped: by fence devices that power it off, by its own watchdog, or both. Only groups that wait for fencing need it.",
    kind: "object",
    fields: fencingFields,
    check: checkFencingFields,
    isNullable: true,
    ...optional,
  },
  {
    name: "tokenMs",
    title: "Token timeout",
    help: "A node is considered lost after this long without a heartbeat. The default is that of timing: virtual.",
    kind: "number",
    range: [tokenMsMin, 30_000],
    // An adopted pair keeps its own timeout.
    stored: { kind: "number", range: [tokenMsMin, 600_000] },
    belowMin: `a token timeout below ${tokenMsMin} ms makes healthy nodes fence each other under load`,
    unit: "ms",
    ...defaultsTo(timingPresets.virtual),
    isAlwaysWritten: true,
  },
  timingField,
  {
    name: "groups",
    title: "Groups",
    help: "Sets of resources that fail over together.",
    kind: "map",
    key: "object",
    item: { kind: "object", plural: "groups", fields: groupFields },
    ...required,
    isCompiled: true,
  },
] as const satisfies readonly Field[];

export const pairShape = {
  kind: "object",
  plural: "pairs",
  fields: pairFields,
  check: (pair: WrittenPair & WrittenTiming) => [...checkAdoptedOnly(pair), ...checkTiming(pair)],
} as const satisfies Shape;
