/** `bulkhead-agent firewall`: exits with code 1 if a required port is blocked. */
import type { Command } from "commander";
import { writeLine } from "../base/terminal.ts";
import { firewallAdvice } from "../enrollment/firewall-advice.ts";
import { exitCodes } from "./local-client.ts";

export function addFirewallCommand(program: Command, socketPath: string): void {
  program
    .command("firewall")
    .description("list required ports that the local firewall blocks, and the commands to open them")
    .action(async () => {
      const lines = await firewallAdvice(socketPath);
      if (lines.length > 0) process.exitCode = exitCodes.failed;
      const text =
        lines.length > 0
          ? lines.join("\n")
          : "The firewall on this machine blocks no ports that Bulkhead needs.";
      writeLine(text);
    });
}
