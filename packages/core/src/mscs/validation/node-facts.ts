/**
 * Schema of an agent's response to `mscs.inspect`, which is the input of `validatePair`. The agent only
 * collects facts, and core evaluates them. Null means that a value could not be determined.
 */
import * as z from "zod";
import {
  address,
  count,
  longValue,
  name,
  objectName,
  port,
  prefixLength,
  rows,
  sentence,
} from "../../fleet/schema-parts.ts";
import { readiness } from "../readiness/facts.ts";

const system = z.object({
  /** `ID` and `VERSION_ID` of /etc/os-release, for example "debian 12". */
  os: longValue,
  kernel: longValue,
  /** Output of `uname -m`. */
  architecture: name,
  /** Empty if /etc/machine-id is missing. The controller has the ID from enrollment. */
  machineId: z.string().max(128),
  /**
   * The machine's clock at the time of the response, in epoch milliseconds. The controller compares it with
   * its own.
   */
  clockMs: count,
  /** Whether a time service synchronizes the clock. Null if unknown. */
  isClockKept: z.boolean().nullable(),
});
export type SystemFacts = z.infer<typeof system>;

/** A program and its version, which is null if the program is not installed. */
const program = z.object({ name, version: longValue.nullable() });
export type ProgramFact = z.infer<typeof program>;

const networkInterface = z.object({
  name,
  mtu: count,
  /** Administratively up and with a carrier. */
  isUp: z.boolean(),
  /** `isDynamic`: the address has a lifetime because DHCP or a router assigned it. */
  addresses: rows(z.object({ address, prefixLength, isDynamic: z.boolean() })),
});
export type InterfaceFact = z.infer<typeof networkInterface>;

/** The result of testing the peer's heartbeat address on one network. */
const peer = z.object({
  /** Name of the network in the policy. */
  network: name,
  /** The address that was tested. */
  address,
  isReachable: z.boolean(),
  roundTripMs: z.number().min(0).nullable(),
  /** A full-MTU packet arrives unfragmented. Null if not tested, or if the peer does not respond to ping. */
  isFullSizeHeard: z.boolean().nullable(),
  /**
   * The peer responded on the heartbeat UDP port, which its agent binds for this test. Null if the port is in
   * use on this node or was not tested.
   */
  isPortOpen: z.boolean().nullable().default(null),
});
export type PeerFact = z.infer<typeof peer>;

/** The address of an `ipAddress` resource, probed with ARP or neighbor discovery. */
const groupAddress = z.object({
  address,
  /** `self`: this node has the address. `other`: another machine responds to it. */
  heldBy: z.enum(["nobody", "self", "other"]).nullable(),
  /** The MAC address that responded, or the local interface that has the address. Null if it is unused. */
  where: longValue.nullable(),
});
export type GroupAddressFact = z.infer<typeof groupAddress>;

/** `heldBy` is the program that is using the port, or null if the port is free. */
const portUse = z.object({ port, protocol: z.enum(["tcp", "udp"]), heldBy: longValue.nullable() });
export type PortFact = z.infer<typeof portUse>;

/** A device of a `filesystem` resource. */
const disk = z.object({
  device: longValue,
  isPresent: z.boolean(),
  sizeBytes: count.nullable(),
  /**
   * Used to verify that both nodes see the same disk: the WWN, the serial number, or the file system UUID.
   */
  id: longValue.nullable(),
  /** The file system type reported by `blkid`. Null if there is none or it is unreadable. */
  fs: longValue.nullable(),
  /** Where this node has it mounted now. */
  mountedAt: rows(longValue),
  /** /etc/fstab mounts it at boot. */
  isInFstab: z.boolean(),
});
export type DiskFact = z.infer<typeof disk>;

/** The result of querying one fence device from this node. */
const fenceDevice = z.object({
  /** The node that it would power off. */
  target: name,
  /** Null if the device was not queried. */
  works: z.boolean().nullable(),
  /** The device reports that the node is powered off. Absent unless it has answered. */
  isOff: z.boolean().exactOptional(),
  /** The fence agent's output, in one line. */
  said: sentence,
});
export type FencingFact = z.infer<typeof fenceDevice>;

/** This node's connection to the witness. */
const witnessReach = z.object({
  address,
  /** TCP 5403 accepts connections. */
  isReachable: z.boolean(),
  /** The witness accepts our certificate and presents one signed by our CA. Null if not tested. */
  isTls: z.boolean().nullable(),
  said: sentence,
});
export type WitnessReachFact = z.infer<typeof witnessReach>;

export const nodeFacts = z.object({
  node: name,
  system,
  /** At least corosync, corosync-qdevice, pacemakerd, crm_mon, cibadmin and crm_resource. */
  programs: rows(program),
  /**
   * Every resource agent that the policy needs: `ocf:heartbeat:IPaddr2`, `systemd:nginx`,
   * `stonith:fence_ipmilan`.
   */
  agents: rows(z.object({ agent: longValue, isInstalled: z.boolean() })),
  /** Versions of the PostgreSQL servers that the policy's resources would run: `group/resource`. */
  postgres: rows(z.object({ resource: objectName, version: longValue.nullable() })),
  interfaces: rows(networkInterface),
  peers: rows(peer),
  groupAddresses: rows(groupAddress),
  /**
   * The addresses that the node and witness names resolve to on this node. Empty if a name does not resolve.
   */
  names: rows(z.object({ name: objectName, addresses: rows(address) })),
  /** Corosync's UDP 5405 (and 5406 with two links), and the ports of the policy's resources. */
  ports: rows(portUse),
  disks: rows(disk),
  /** Null if the policy has no fencing. */
  fencing: rows(fenceDevice).nullable(),
  /** A watchdog device such as /dev/watchdog0, or null if there is none. */
  watchdog: longValue.nullable(),
  /** Null if the policy has no witness. */
  witness: witnessReach.nullable(),
  /**
   * The systemd units of the groups' services, and whether each starts at boot. Null if the node has no
   * systemd.
   */
  bootUnits: rows(z.object({ unit: longValue, isEnabled: z.boolean() })).nullable(),
  /** The name of the cluster that is running on this node, or null if there is none. */
  runningPair: name.nullable(),
  /**
   * The running cluster is the single-node example that the Debian package starts on loopback. Absent if the
   * agent does not report it.
   */
  isExampleCluster: z.boolean().exactOptional(),
  /** Absent if the agent does not check it. */
  readiness: readiness.exactOptional(),
});
export type NodeFacts = z.infer<typeof nodeFacts>;

/** The witness agent's response to `mscs.inspect`. */
export const witnessFacts = z.object({
  node: name,
  system,
  /** At least corosync-qnetd. */
  programs: rows(program),
  /** The program that is using TCP 5403, or null if the port is free. */
  portHeldBy: longValue.nullable(),
  isRunning: z.boolean(),
  /** Whether qnetd requires certificates (`-s required`). Null if it is not running. */
  isTls: z.boolean().nullable(),
});
export type WitnessFacts = z.infer<typeof witnessFacts>;
