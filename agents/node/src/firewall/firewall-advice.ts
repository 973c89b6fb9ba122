/** What this machine's firewall closes to Bulkhead, for the person at its console, and the commands that open it. */

import { adviceLines, type Tier } from "@bulkhead/core/firewall";
import { askLocalServer } from "@bulkhead/runtime";
import type { Command } from "commander";
import * as z from "zod";
import { exitCodes } from "../local-client.ts";
import { writeLine } from "../terminal.ts";
import { readFirewall } from "./read-firewall.ts";

const tiers: readonly Tier[] = ["wlbs", "mscs", "witness"];

/** Lines to print as they are; none = nothing is closed. `service`: "none" = the machine has no tier yet, so all are told. */
export async function firewallAdvice(service: "none" | Tier): Promise<string[]> {
  const firewall = await readFirewall();
  return firewall ? adviceLines(firewall, service === "none" ? tiers : [service]) : [];
}

/** `bulkhead-agent firewall`: exit code 1 while something is closed. */
export function addFirewallCommand(program: Command, socketPath: string): void {
  program
    .command("firewall")
    .description(
      "which ports the firewall of this machine closes to Bulkhead, and the commands that open them",
    )
    .action(async () => {
      const lines = await firewallAdvice(await serviceOf(socketPath));
      if (lines.length > 0) process.exitCode = exitCodes.failed;
      const text =
        lines.length > 0 ? lines.join("\n") : "No port that Bulkhead needs is closed on this machine.";
      writeLine(text);
    });
}

const facts = z.object({ data: z.object({ service: z.enum(["none", "wlbs", "mscs", "witness"]) }) });

/** An agent that does not answer leaves it open what the machine is for. */
async function serviceOf(socketPath: string): Promise<"none" | Tier> {
  const answer = await askLocalServer(socketPath, { verb: "status" }, { timeoutMs: 5_000 }).catch(() => null);
  return facts.safeParse(answer).data?.data.service ?? "none";
}
