/** Double-checks an admin's confirmation that the other node is off, by probing it on the network. */

import { createRefusal, type Refusal } from "@bulkhead/core/fleet";
import type { MscsPolicy, PairCommand } from "@bulkhead/core/mscs";
import { tryConnect } from "@bulkhead/net";
import { execute, unsandboxed } from "@bulkhead/runtime";

export type AddressProbe = (address: string) => Promise<boolean>;

/** Refuses `confirm-off` if one of the node's heartbeat addresses responds. Returns null otherwise. */
export async function refuseRunningPeer(
  policy: MscsPolicy,
  { verb, object: { name } }: PairCommand,
  answers: AddressProbe,
): Promise<Refusal | null> {
  const peer = policy.nodes.find(({ node }) => node === name);
  if (verb !== "confirmOff" || peer === undefined) return null;
  const addresses = [peer.address, peer.secondAddress].filter((address) => address !== null);
  const address = addresses[(await Promise.all(addresses.map(answers))).indexOf(true)];
  if (address === undefined) return null;
  return createRefusal(
    "B-order",
    [
      { kind: "node", name },
      { kind: "mscs-cluster", name: policy.cluster },
    ],
    {
      message: `${name} is not off: ${address} is responding on the network`,
      reason: "If the pair continued without it, both nodes could write to the same disks.",
      fix: `If ${name} is starting, wait until it has joined. It may also be serving clients. Only if you mean to take it out of service, power it off and confirm again.`,
    },
  );
}

/** Tries both TCP and ping, because ping may not be installed and a firewall may block either. */
export async function respondsOnNetwork(address: string): Promise<boolean> {
  const ping = unsandboxed(execute)("ping", ["-c", "1", "-W", "1", address], { timeoutMs: 5_000 }).then(
    ({ code }) => code === 0,
    () => false,
  );
  return (await tryConnect({ address, port: 22 }, 1_000)) !== "silent" || ping;
}
