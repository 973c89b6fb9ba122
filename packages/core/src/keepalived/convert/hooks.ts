/** Converts notify scripts to hooks. */
import { findLast, type Statement } from "../parser/statements.ts";
import { readScript, toCommand, userText } from "./commands.ts";
import { accountOf } from "./host-configs.ts";
import { blocksOf, byHost, type Instance, type Unit } from "./instances.ts";
import { toName } from "./names.ts";
import { type Candidate, mergeHosts } from "./per-host.ts";
import type { Report } from "./report.ts";
import { reviewCommand } from "./script-files.ts";
import type { Written } from "./types.ts";

export const hooksMax = 16;

const afterConnections = "once the host's open connections have closed";

const backupTiming =
  "A host now becomes BACKUP about 3 s after another became MASTER, and skips BACKUP if it serves right after a start or a fault. Check that your scripts don't depend on keepalived's order.";
const priorityArgument = "The priority argument is now 254 on the first host, 253 on the second, and so on.";

/** In the order in which keepalived runs them. */
const events: readonly [keyword: string, when: string | undefined, timing: string][] = [
  ["notify_master", "serving", "when the host starts serving"],
  ["notify_backup", "standby", "when another host serves"],
  ["notify_fault", "failed", "when the link or a check without a weight fails"],
  ["notify_stop", "stopped", `when the host is stopped, ${afterConnections}`],
  ["notify", undefined, "on every change, with keepalived's arguments"],
];

export function hasNotifyScripts({ instances }: Unit): boolean {
  return blocksOf(instances).some((block) => findLast(block, ...events.map(([keyword]) => keyword)));
}

export function notifyHooks(unit: Unit, report: Report): Written[] {
  const { kept, values } = mergeHosts(
    byHost(unit).map((instances) => hooksOf(instances, report)),
    hooksMax,
    report,
  );
  for (const { statement } of kept) {
    if (statement.keyword === "notify_backup") report.warn(statement, backupTiming);
    if (statement.keyword === "notify") report.warn(statement, `${backupTiming} ${priorityArgument}`);
  }
  return values;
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
      const options = { config, account: accountOf(config, rest), stem, appended };
      const command = toCommand(script, options, report);
      if (command === null) return [];
      report.differs(
        statement,
        `A hook. It runs as ${userText(command, options)} ${timing}, and is killed after 30 s (timeoutS).`,
      );
      for (const warning of reviewCommand(command, config).warnings) report.warn(statement, warning);
      const runsAsBackup = when === "standby" || when === undefined;
      return {
        key: `${keyword} ${instance ? (instance.vips[0]?.address ?? nameOf(block)) : "group"}`,
        action: [command.command, command.args?.slice(0, command.args.length - appended.length)],
        value: {
          when,
          ...command,
          keepalivedArgs: when ? undefined : true,
          waitForDrain: runsAsBackup ? false : undefined,
        },
        statement,
      };
    }),
  );
}

function nameOf({ values: [name = ""] }: Statement): string {
  return /^[ -~]{1,200}$/.test(name) ? name : toName(name, "vrrp");
}
