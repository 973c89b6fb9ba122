/** Commands that control hosts and port rules. */

import { wlbsActionVerbs, wlbsCommand } from "@bulkhead/core/fields";
import { type Command, Option } from "commander";
import { confirmOutage } from "../../confirm-outage.ts";
import { parseDuration } from "../../option-values.ts";
import type { Session } from "../../session.ts";
import { parseHostSelector } from "./arguments.ts";
import { printOutcomes } from "./outcomes.ts";
import { reportDrain, type Wait } from "./report-drain.ts";

export function addControlCommands(wlbs: Command, session: Session): void {
  for (const verb of wlbsActionVerbs) {
    const { about, help, stopsServing } = wlbsCommand(verb);
    const command = wlbs
      .command(verb)
      .description(help)
      .argument("<cluster[:host]>", "a whole cluster or one of its hosts");
    if (about === "rule")
      command.argument("<target>", "a port rule's or worker's name, all, all:PORT, VIP:PORT or [IPV6]:PORT");
    if (stopsServing) command.option("--yes", "confirm that a service may be left without a host");
    if (verb === "drainstop")
      command.addOption(
        new Option(
          "--deadline <time>",
          "drop remaining connections after this time, such as 60s or 5m",
        ).argParser(parseDuration),
      );
    const isDrain = verb === "drainstop" || verb === "drain";
    if (isDrain) addWaitOptions(command);
    command.action(async (name: string, ...rest: unknown[]) => {
      const place = parseHostSelector(name);
      const [target, options] = (about === "rule" ? rest : [null, ...rest]) as [string | null, Options];
      const { yes = false, deadline: deadlineS = null } = options;
      const request = { ...place, verb, target, deadlineS };
      const warningsOf = (confirm: boolean) => session.api().wlbs.warnings.query({ ...request, confirm });
      const confirm = stopsServing ? await confirmOutage(session, yes, warningsOf) : yes;
      const outcomes = await session.api().wlbs.command.mutate({ ...request, confirm });
      if (isDrain) await reportDrain(session, outcomes, { place, target, wait: waitSetting(options) });
      else printOutcomes(session, outcomes);
    });
  }
}

/** `--timeout` implies `--wait`. */
function addWaitOptions(command: Command): void {
  command
    .option("--wait", "wait until all connections have closed")
    .addOption(
      new Option("--timeout <time>", "maximum time to wait, such as 10m; exits with 3 on timeout").argParser(
        parseDuration,
      ),
    );
}

const waitSetting = ({ wait, timeout }: Options): Wait | undefined => timeout ?? (wait ? true : undefined);

interface Options {
  yes?: boolean;
  /** In seconds, like `timeout`. */
  deadline?: number;
  wait?: boolean;
  timeout?: number;
}
