/** Makes one attempt of a server's probe, on its group's addresses or else on loopback. */
import { networkInterfaces } from "node:os";
import { type GroupServer, groupAddresses } from "@bulkhead/core/mscs";
import type { Probe, ProbeOutcome } from "@bulkhead/core/probes";
import { createHookLauncher } from "@bulkhead/runtime";
import { loopbackFor, runProbe } from "@bulkhead/runtime/probes";

const launcher = createHookLauncher();

/** The source is loopback, which MariaDB and fail2ban never block for connecting without a login. */
export function attempt(
  { check, timeoutMs }: Probe,
  { group, resource }: GroupServer,
): Promise<ProbeOutcome> {
  const own = Object.values(networkInterfaces()).flatMap((entries = []) =>
    entries.map(({ address }) => address),
  );
  const addresses = [...groupAddresses([group]), "127.0.0.1", "::1"].filter((address) =>
    own.includes(address),
  );
  const places = addresses.map((address) => ({ address, localAddress: loopbackFor(address) }));
  const environment = { BULKHEAD_GROUP: group.name, BULKHEAD_RESOURCE: resource.name };
  return runProbe(check, { places, environment, timeoutMs, launcher });
}
