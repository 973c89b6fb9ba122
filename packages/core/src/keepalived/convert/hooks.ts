/** Converts notify scripts to hooks. */
import { findLast, type Statement } from "../parser/statements.ts";
import { readScript, toCommand, userText } from "./commands.ts";
import { accountOf } from "./host-configs.ts";
import { blocksOf, byHost, type Instance, type Unit } from "./instances.ts";
import { toName } from "./names.ts";
import { type Candidate, mergeHosts } from "./per-host.ts";
import type { Report } from "./report.ts";
import type { Written } from "./types.ts";

export const hooksMax = 16;

const afterConnections = "once the host's open connections have closed";

/** In the order in which keepalived runs them. */
const events: readonly [keyword: string, when: string | undefined, timing: string][] = [
  ["notify_master", "serving", "when the host starts serving"],
  ["notify_backup", "standby", `when another host serves, ${afterConnections}`],
  ["notify_fault", "failed", "when a probe fails"],
  ["notify_stop", "stopped", `when the host is stopped, ${afterConnections}`],
  ["notify", undefined, "on every change, with keepalived's arguments"],
];

export function notifyHooks(unit: Unit, report: Report): Written[] {
  return mergeHosts(
    byHost(unit).map((instances) => hooksOf(instances, report)),
    hooksMax,
    report,
  ).values;
}

function hooksOf(instances: readonly Instance[], report: Report): Candidate<Written>[] {
  const config = instances[0]?.config;
  if (config === undefined) return [];
  return blocksOf(instances).flatMap((block) =>
    events.flatMap(([keyword, when, timing]) => {
      const script = readScript(findLast(block, keyword), report);
      if (script === null) return [];
      const { statement, rest } = script;
      if (/^(master|backup|fault|stop)$/i.test(rest[0] ?? "")) {
        report.drop(
          statement,
          "keepalived reads the word after the script as a user, and does not run the script. Put both in quotes.",
        );
        return [];
      }
      const instance = instances.find((each) => each.statement === block);
      const appended = when ? [] : [instance ? "INSTANCE" : "GROUP", nameOf(block)];
      const stem = /^[\w./-]*\/([\w-]+)(\.\w+)?$/.exec(script.argv[0] ?? "")?.[1] ?? keyword;
      const options = { account: accountOf(config, rest), stem, appended };
      const command = toCommand(script, options, report);
      if (command === null) return [];
      report.differs(
        statement,
        `A hook. It runs as ${userText(command, options)} ${timing}, and is killed after 30 s (timeoutS).`,
      );
      return {
        key: `${keyword} ${instance ? (instance.vips[0]?.address ?? nameOf(block)) : "group"}`,
        action: [command.command, command.args?.slice(0, command.args.length - appended.length)],
        value: { when, ...command, keepalivedArgs: when ? undefined : true },
        statement,
      };
    }),
  );
}

function nameOf({ values: [name = ""] }: Statement): string {
  return /^[ -~]{1,200}$/.test(name) ? name : toName(name, "vrrp");
}
