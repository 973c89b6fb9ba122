/**
 * The refusals for the wall, rules R1 to R5. The planner and the nodes share them, so an admin sees the same message wherever a
 * violation is caught. The callers detect the violation. R1 and R4 cannot be overridden.
 */

import type { Service } from "../service.ts";
import { defineMessages, type Message, render } from "../text/message.ts";
import { createRefusal, type Objects, withFix } from "./create.ts";
import type { Refusal } from "./refusal.ts";

const kb223157 = "KB Q223157";

/** Pacemaker may be running a database, so this names no command that stops it. */
export function unusedPacemakerFix(node: string): string {
  return `If "crm_mon -1" on ${node} lists no resources, Pacemaker is unused: see "R3 on a front host" in the troubleshooting guide.`;
}

/** For callers that do not know which of two uses is deployed. */
const undoAddressFix =
  "Keep the address where it is in use now, and undo the change that added the second use.";

/** Whose address it is. A policy's wall has these as text, which `listed` passes on. */
export const addressOwner = defineMessages({
  node: (node: string) => `node ${node}`,
  witness: (node: string) => `witness ${node}`,
  "witness-of": (pair: string) => `witness of ${pair}`,
  resource: (name: string, group: string, pair: string) => `resource ${name} of group ${group} in ${pair}`,
  cluster: (cluster: string) => `WLBS cluster ${cluster}`,
  host: (node: string) => `WLBS host ${node}`,
  "dedicated-ip": (node: string) => `host ${node} (dedicated IP)`,
  listed: (owner: string) => owner,
});

export const wallRefusal = defineMessages({
  "both-services": (node: string, cluster: string, pair: string) => {
    const objects: Objects = [
      ["node", node],
      ["wlbs-cluster", cluster],
      ["mscs-cluster", pair],
    ];
    return createRefusal("R1", objects, {
      message: `Node ${node} is in both WLBS cluster ${cluster} and MSCS pair ${pair}; the two services must be on different nodes`,
      reason: `${kb223157}: both services configure the node's network and neither is aware of the other, so running both on one node is not supported.`,
      fix: `Keep ${node} in the tier where it runs now, and use another machine for the new role.`,
    });
  },
  "same-machine": (node: string, otherNode: string) => {
    const objects: Objects = [node, otherNode].map((name) => ["node", name]);
    return createRefusal("R2", objects, {
      message: `Nodes ${node} and ${otherNode} are the same machine`,
      reason: `Machines are identified by /etc/machine-id, not by name. One machine with two names would bypass the rule that the two services never share a node (${kb223157}).`,
      fix: `If one is a clone of the other, give the clone a new machine ID (rm -f /etc/machine-id /var/lib/dbus/machine-id; systemd-machine-id-setup) and enroll it again. Otherwise use only the older name.`,
    });
  },
  /** The daemon of `seen` is enabled or running on the machine, even if Bulkhead did not start it. */
  "both-daemons": (node: string, service: Service, seen: Service) =>
    createRefusal("R3", [["node", node]], {
      message: `Node ${node} is assigned to ${service.toUpperCase()}, but ${seen === "mscs" ? "Corosync or Pacemaker (MSCS)" : "the WLBS data plane"} is enabled or running on it`,
      reason: `Each service would change the addresses that the other manages (${kb223157}, event 4096).`,
      fix:
        seen === "mscs"
          ? `If Pacemaker runs resources on ${node}, leave it running and use another machine as the front host. ${unusedPacemakerFix(node)}`
          : `If ${node} serves clients as a front host, use another machine for the pair. If it has just been released, wait until it reports no service.`,
    }),
  "address-is-vip": (address: string, owner: Message, cluster: string) => {
    const objects: Objects = [
      ["address", address],
      ["wlbs-cluster", cluster],
    ];
    return createRefusal("R4", objects, {
      message: `MSCS address ${address} of ${render(owner)} equals the virtual IP of WLBS cluster ${cluster}`,
      reason: `${kb223157}: MSCS must not use a WLBS virtual IP. Every front host already has that address, and a failover would add it to yet another machine.`,
      fix: undoAddressFix,
    });
  },
  "address-taken": (address: string, owner: Message, otherOwner: Message) =>
    createRefusal("R5", [["address", address]], {
      message: `Address ${address} of ${render(owner)} is already the address of ${render(otherOwner)}`,
      reason: `A floating address moves between nodes. If another machine also has it, two machines answer for the same address (based on ${kb223157}).`,
      fix: undoAddressFix,
    }),
  /** R4 or R5 for an address found on a node. The fix is on the machine, which is listed so that the console's map can point to it. */
  "stray-address": (conflict: Message<Refusal>, address: string, node: string): Refusal => {
    const found = render(conflict);
    return withFix(
      { ...found, objects: [...found.objects, { kind: "node", name: node }] },
      `Remove ${address} from ${node} (ip addr shows the interface). If ${node} has no other address in that network, add a free one first.`,
    );
  },
});
