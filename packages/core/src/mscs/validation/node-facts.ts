/**
 * What `validatePair` needs to know of the machines of a pair: the answer of an agent to `mscs.inspect`. Facts only, no
 * verdicts: the agent looks, core judges. Null = could not be found out.
 */
import * as z from "zod";
import {
  address,
  count,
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
  os: sentence,
  kernel: sentence,
  /** As `uname -m` says it. */
  architecture: name,
  /** Empty where the file is missing: the controller knows the one of the enrolment. */
  machineId: z.string().max(128),
  /** Epoch milliseconds by the clock of the machine, read when the answer was made: the controller compares. */
  clockMs: count,
  /** Whether a time service keeps the clock right; null = cannot be told. */
  isClockKept: z.boolean().nullable(),
});
export type SystemFacts = z.infer<typeof system>;

/** Versions of programs, by the name of the program. Null = not installed. */
const program = z.object({ name, version: sentence.nullable() });
export type ProgramFact = z.infer<typeof program>;

const networkCard = z.object({
  name,
  mtu: count,
  /** Administratively up and with a carrier. */
  isUp: z.boolean(),
  /** `isDynamic`: the address has a lifetime, because DHCP or a router gave it. */
  addresses: rows(z.object({ address, prefixLength, isDynamic: z.boolean() })),
});
export type InterfaceFact = z.infer<typeof networkCard>;

/** One try to reach the peer's heartbeat address on one network. */
const peer = z.object({
  /** Name of the network in the policy. */
  network: name,
  /** The address that was tried. */
  address,
  isReachable: z.boolean(),
  roundTripMs: z.number().min(0).nullable(),
  /** A packet of the full MTU arrives unfragmented; null = not tried, or the peer answers no ping. */
  isFullSizeHeard: z.boolean().nullable(),
  /**
   * The peer was heard to answer on the UDP port of the heartbeats, which its agent holds for this test. Null = the port is in use
   * on this node, or was not tested: released agents do not test it.
   */
  isPortOpen: z.boolean().nullable().default(null),
});
export type PeerFact = z.infer<typeof peer>;

/** An address of an `ipAddress` resource, looked for by ARP or neighbour discovery. */
const groupAddress = z.object({
  address,
  /** `self`: this node holds it. `other`: somebody else answers for it. */
  heldBy: z.enum(["nobody", "self", "other"]).nullable(),
  /** The MAC that answers, or the interface that holds it; null = nobody. */
  where: sentence.nullable(),
});
export type GroupAddressFact = z.infer<typeof groupAddress>;

/** `heldBy`: the program that holds it; null = free. */
const heldPort = z.object({ port, protocol: z.enum(["tcp", "udp"]), heldBy: sentence.nullable() });
export type PortFact = z.infer<typeof heldPort>;

/** A device of a `filesystem` resource. */
const disk = z.object({
  device: sentence,
  isPresent: z.boolean(),
  sizeBytes: count.nullable(),
  /** What tells that both nodes see the same disk: WWN or serial, else the UUID of what is on it. */
  id: sentence.nullable(),
  /** Type of the file system on it, as `blkid` says it; null = none or not readable. */
  fs: sentence.nullable(),
  /** Where this node has it mounted now. */
  mountedAt: rows(sentence),
  /** /etc/fstab mounts it at boot. */
  isInFstab: z.boolean(),
});
export type DiskFact = z.infer<typeof disk>;

/** One fence device, asked for its state from this node. */
const fenceDevice = z.object({
  /** The node that it would power off. */
  target: name,
  /** Null = it was not asked. */
  works: z.boolean().nullable(),
  /** It reports that the node is powered off. Released agents have this only in `said`. */
  isOff: z.boolean().exactOptional(),
  /** What the agent said, in one line. */
  said: sentence,
});
export type FencingFact = z.infer<typeof fenceDevice>;

/** The witness, as this node reaches it. */
const witnessReach = z.object({
  address,
  /** TCP 5403 takes a connection. */
  isReachable: z.boolean(),
  /** It takes our certificate and shows one of ours; null = not tried. */
  isTls: z.boolean().nullable(),
  said: sentence,
});
export type WitnessReachFact = z.infer<typeof witnessReach>;

export const nodeFacts = z.object({
  node: name,
  system,
  /** At least corosync, corosync-qdevice, pacemakerd, crm_mon, cibadmin and crm_resource. */
  programs: rows(program),
  /** Every resource agent that the policy needs: `ocf:heartbeat:IPaddr2`, `systemd:nginx`, `stonith:fence_ipmilan`. */
  agents: rows(z.object({ agent: sentence, isInstalled: z.boolean() })),
  /** Versions of the PostgreSQL servers that the policy's resources would run: `group/resource`. */
  postgres: rows(z.object({ resource: objectName, version: sentence.nullable() })),
  interfaces: rows(networkCard),
  peers: rows(peer),
  groupAddresses: rows(groupAddress),
  /** How this node resolves the names of the pair's nodes and of the witness; empty list = not at all. */
  names: rows(z.object({ name: objectName, addresses: rows(address) })),
  /** The engine's UDP 5405 (5406 too with two links), and the ports of the policy's resources. */
  ports: rows(heldPort),
  disks: rows(disk),
  /** Null = the policy has no fencing. */
  fencing: rows(fenceDevice).nullable(),
  /** A watchdog device, for example /dev/watchdog0; null = none. */
  watchdog: sentence.nullable(),
  /** Null = the policy has no witness. */
  witness: witnessReach.nullable(),
  /** systemd units of what the groups run, that would also start by themselves at boot. Null = no systemd here. */
  bootUnits: rows(z.object({ unit: sentence, isEnabled: z.boolean() })).nullable(),
  /** The engine that runs on this node now: its pair's name; null = none runs. */
  runningPair: name.nullable(),
  /** The running cluster is the one-node example that Debian's package starts on loopback. Absent = the agent does not say. */
  isExampleCluster: z.boolean().exactOptional(),
  /** Absent = the agent does not check it. */
  readiness: readiness.exactOptional(),
});
export type NodeFacts = z.infer<typeof nodeFacts>;

/** What the agent of the witness answers to `mscs.inspect`. */
export const witnessFacts = z.object({
  node: name,
  system,
  /** At least corosync-qnetd. */
  programs: rows(program),
  /** Who holds TCP 5403; null = free. */
  portHeldBy: sentence.nullable(),
  isRunning: z.boolean(),
  /** qnetd demands certificates (`-s required`); null = it does not run. */
  isTls: z.boolean().nullable(),
});
export type WitnessFacts = z.infer<typeof witnessFacts>;
