/** Identifies the machine that a fence device controls, as far as its parameters show. */

import { canonicalAddress } from "../../fleet/index.ts";
import { type FenceDevice, fenceParameters } from "../fencing/devices.ts";

import { mappedHost } from "./fence-agents.ts";

export interface FenceTarget {
  /** Canonical address or lowercase host name of the device, or null if the parameters contain none. */
  host: string | null;
  /** Empty for the standard ports. Several emulated boards can share an address. */
  port: string;
  /**
   * Outlets, slots or virtual machines behind the device. Empty = the whole board, or Pacemaker passes the
   * node's name.
   */
  plugs: string[];
  /**
   * `board`: built into one machine. `service`: the API of a hypervisor or cloud, which may be load-balanced.
   * `switch`: anything else.
   */
  kind: "board" | "service" | "switch";
}

/** The parameters that determine which machine is fenced. */
export const fenceTargetParameters = ["ip", "ipaddr", "ipport", "plug", "port", "pcmk_host_map"];

const boards =
  /^fence_(ipmilan(plus)?|ilo\d?(_ssh)?|ilo_mp|i?drac5?|imm|irmc|rsa|rsb|redfish|amt(_ws)?|alom)$/;
const services =
  /^fence_(vmware\w*|rhevm|pve|xenapi|virsh|vbox|docker|kubevirt|openstack|ironic|compute|skalar)$/;
const standardPorts = ["22", "443", "623"];

export function fenceAgentKind(agent: string): FenceTarget["kind"] {
  return boards.test(agent) ? "board" : services.test(agent) ? "service" : "switch";
}

export function fenceTarget(device: FenceDevice, node: string): FenceTarget {
  const all = fenceParameters(device, node);
  const kind = fenceAgentKind(device.agent);
  const mapped = mappedHost(all["pcmk_host_map"] ?? "", node);
  const plug = all["plug"] ?? all["port"] ?? (mapped === node ? undefined : mapped);
  const ip = all["ip"] ?? all["ipaddr"];
  // BMC agents use the plug as the address if no address is set.
  const [address, plugs] = kind === "board" && ip === undefined ? [plug, undefined] : [ip, plug];
  const host = address
    ?.trim()
    .toLowerCase()
    .replace(/^\[|\]$/g, "");
  const { ipport = "" } = all;
  // Redfish and bridged IPMI reach several machines through one address.
  const behind = all["systems_uri"] ?? all["target"] ?? plugs;
  return {
    host: host ? (canonicalAddress(host) ?? host) : null,
    port: standardPorts.includes(ipport) ? "" : ipport,
    plugs: behind === undefined || behind === "dynamic" ? [] : behind.split(",").map((one) => one.trim()),
    kind,
  };
}
