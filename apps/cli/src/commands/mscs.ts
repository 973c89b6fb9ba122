/** `bulkhead mscs`: the equivalent of cluster.exe, for pairs, nodes, groups and resources. */
import type { Command } from "commander";
import type { Session } from "../session.ts";
import { addAdopt } from "./mscs/adopt.ts";
import { addControlCommands } from "./mscs/control.ts";
import { addStatusCommands } from "./mscs/status.ts";
import { addValidate } from "./mscs/validate.ts";
import { addWhatIf } from "./mscs/what-if.ts";

export function addMscs(program: Command, session: Session): void {
  const mscs = program
    .command("mscs")
    .description("query and control MSCS pairs and their nodes, groups and resources")
    .addHelpText("after", help);
  for (const add of [addStatusCommands, addControlCommands, addWhatIf, addValidate, addAdopt])
    add(mscs, session);
}

const help = `
Objects (data/sql works too, and so does an unambiguous short name such as sql):
  PAIR                  the whole pair: data
  PAIR:GROUP            a group: data:sql
  PAIR:GROUP/RESOURCE   a resource in a group: data:sql/ip
  PAIR:NODE             a node, for pause, resume, evict and rebuild: data:db-1

Commands print their steps and wait until they finish. --no-wait returns immediately; --deadline sets a time limit.
Commands that stop a service or leave the pair unprotected require --yes.

Examples:
  bulkhead mscs groups
  bulkhead mscs move data:sql --to db-2
  bulkhead mscs offline data:sql/ip --yes
  bulkhead mscs what-if data --node-loss db-1
  bulkhead mscs history data --group sql --steps
  bulkhead mscs validate data --html report.html

With --json, every command prints a single JSON value.
Exit codes: 0 success (or no problems), 1 refused, failed or timed out (or problems found), 2 usage error.
To run a command on the node itself, without a controller: bulkhead-agent mscs COMMAND`;
