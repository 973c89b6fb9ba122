/** All resource types, in the order in which the console lists them. */

import type { Field } from "../../fleet/index.ts";
import { addressAgent } from "./address-agents.ts";
import type { Descriptor, Settings } from "./descriptor.ts";
import { drbd } from "./drbd.ts";
import { filesystem } from "./filesystem.ts";
import { genericApplication } from "./generic-application.ts";
import { genericScript } from "./generic-script.ts";
import { genericService } from "./generic-service.ts";
import { ipAddress } from "./ip-address.ts";
import { messageQueue } from "./message-queue.ts";
import { networkName } from "./network-name.ts";
import { nfsShare } from "./nfs-share.ts";
import { ocf } from "./ocf.ts";
import { postgresql } from "./postgresql.ts";
import { printSpooler } from "./print-spooler.ts";
import { replicatedPostgresql } from "./replicated-postgresql.ts";
import { smbShare } from "./smb-share.ts";
import { timeService } from "./time-service.ts";

const all = [
  ipAddress,
  networkName,
  filesystem,
  drbd,
  nfsShare,
  smbShare,
  printSpooler,
  genericService,
  genericApplication,
  genericScript,
  timeService,
  ocf,
  postgresql,
  replicatedPostgresql,
  messageQueue,
] as const;

type Known = (typeof all)[number];
type SettingsOf<D> =
  D extends Descriptor<infer Name, infer Fields> ? { type: Name } & Settings<Fields> : never;

export type ResourceTypeName = Known["type"];
/** The type-specific settings of a resource. */
export type ResourceSettings = SettingsOf<Known>;

export type ResourceType = Descriptor<ResourceTypeName, readonly Field[]>;

export const resourceTypes: readonly ResourceType[] = all;

/** Throws on an unknown type name. The schemas reject those earlier. */
export function resourceType(name: string): ResourceType {
  const found = resourceTypes.find(({ type }) => type === name);
  if (found === undefined) throw new Error(`Unknown resource type: ${name}`);
  return found;
}

/** Example settings for each type. */
export const exampleSettings = all.map(({ type, example }) => ({ type, ...example }) as ResourceSettings);

/** For example "PostgreSQL". */
export function resourceTitle(type: string): string {
  return resourceType(type).title;
}

/** For example "db (PostgreSQL)". */
export function resourceLabel({ name, type }: { name: string; type: ResourceTypeName }): string {
  return `${name} (${resourceTitle(type)})`;
}

/** A short value that distinguishes a resource from others of its type. */
export function resourceSummary(resource: ResourceSettings): string {
  return resourceType(resource.type).summary(resource);
}

/**
 * True if running the resource on both nodes at once destroys data. The pair then needs fencing and a
 * witness.
 */
export function holdsSharedDisk(resource: ResourceSettings): boolean {
  return resource.type === "ocf" ? resource.holdsSharedDisk : resourceType(resource.type).holdsSharedDisk;
}

/** MSCS resource types that Bulkhead does not support, with the reason for each. */
export const unsupportedResourceTypes: readonly { title: string; why: string }[] = [
  {
    title: "DHCP",
    why: "Two Kea servers can share their leases (with its high-availability hook) and need no failover. For a single server use genericService or ocf:heartbeat:dhcpd.",
  },
  {
    title: "WINS",
    why: "NetBIOS names are no longer used. Network Name writes names to DNS or to the hosts file.",
  },
  {
    title: "Distributed Transaction Coordinator",
    why: "Linux has no COM+ transactions. PostgreSQL keeps prepared transactions in its data directory, which moves with it.",
  },
  {
    title: "Message Queue (MSMQ)",
    why: "MSMQ runs only on Windows. Use messageQueue with RabbitMQ or Mosquitto instead.",
  },
  {
    title: "IIS Server Instance",
    why: "IIS runs only on Windows. Web servers belong in the front tier (WLBS), or here as genericService or ocf:heartbeat:nginx.",
  },
  {
    title: "Volume Shadow Copy Service Task",
    why: "It schedules Windows shadow copies. Use a systemd timer that takes snapshots, as genericService.",
  },
  {
    title: "Local Quorum",
    why: "It creates a single-node cluster for testing. Use the lab instead.",
  },
  {
    title: "Majority Node Set",
    why: "Corosync counts the votes itself, and the witness is a setting of the pair, not a resource.",
  },
  {
    title: "Disk, File Share and Cloud Witness",
    why: "The witness of a pair is a machine with corosync-qnetd, which needs no storage.",
  },
  {
    title: "File Server",
    why: "It is a group with a Network Name, a Physical Disk and shares. Create that group with nfsShare and smbShare.",
  },
  {
    title: "IPv6 Address and IPv6 Tunnel Address",
    why: "ipAddress takes IPv6 addresses too. ISATAP tunnels are no longer used.",
  },
  {
    title: "Virtual Machine",
    why: "Bulkhead does not manage hypervisors. You can use ocf:heartbeat:VirtualDomain as a resource of type ocf.",
  },
];

/** Disks, addresses and names serve no client by themselves. */
export function isServer(resource: ResourceSettings): boolean {
  return !isExclusive(resource) && resource.type !== "networkName";
}

/** A disk or an address, which must never be active on both nodes. */
export function isExclusive(resource: ResourceSettings): boolean {
  if (resource.type === "ocf" && addressAgent(resource.agent) !== null) return true;
  return holdsSharedDisk(resource) || resource.type === "ipAddress";
}

/** Resources that serve no client without a server. */
export const supportTypes: readonly ResourceTypeName[] = ["ipAddress", "networkName", "filesystem"];

export function clientPortsOf(resource: ResourceSettings): number[] {
  if (resource.type === "nfsShare") return [2049];
  if (resource.type === "smbShare") return [445];
  return "port" in resource ? [resource.port] : [];
}
