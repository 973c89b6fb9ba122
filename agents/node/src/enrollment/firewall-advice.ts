/** Lists the ports that the local firewall blocks for Bulkhead, and the commands to open them. */

import { adviceLines, type Tier, withoutIgmp } from "@bulkhead/core/firewall";
import { requestLocalServer } from "@bulkhead/runtime";
import * as z from "zod";
import { readFirewall } from "../machine/read-firewall.ts";

const tiers: readonly Tier[] = ["wlbs", "mscs", "witness"];

/** Returns lines to print, or none if nothing is blocked. A machine without a service is checked for all tiers. */
export async function firewallAdvice(socketPath: string): Promise<string[]> {
  const [firewall, { service, needsIgmp, replicationPorts }] = await Promise.all([
    readFirewall(),
    roleOf(socketPath),
  ]);
  if (!firewall) return [];
  return adviceLines(
    needsIgmp ? firewall : withoutIgmp(firewall),
    service === "none" ? tiers : [service],
    replicationPorts,
  );
}

const role = z.object({
  service: z.enum(["none", "wlbs", "mscs", "witness"]),
  needsIgmp: z.boolean().default(true),
  replicationPorts: z.array(z.number()).default([]),
});

/** The service is "none" if the agent does not respond, because the machine's tier is then unknown. */
export async function roleOf(socketPath: string): Promise<z.infer<typeof role>> {
  const answer = await requestLocalServer(socketPath, { verb: "status" }, { timeoutMs: 5_000 }).catch(
    () => null,
  );
  return z.object({ data: role }).safeParse(answer).data?.data ?? role.parse({ service: "none" });
}
