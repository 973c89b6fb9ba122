/** Converts the scripts of checks and notifications to programs with arguments and a user. */
import { controlCharacterIn, mask } from "../../fleet/index.ts";
import { secretReference } from "../../secrets/index.ts";
import type { Statement } from "../parser/statements.ts";
import { splitQuoted } from "../parser/words.ts";
import type { HostConfig } from "./host-configs.ts";
import { toName } from "./names.ts";
import type { Report } from "./report.ts";
import { looksRandom, maskArguments, maskLine } from "./secrets.ts";

export interface Script {
  statement: Statement;
  /** The command line, without its outer quotes. */
  line: string;
  argv: string[];
  /** The words after the command line: a user and a group, where the keyword takes them. */
  rest: string[];
}

export interface Command {
  command: string;
  args: string[] | undefined;
  user: string | undefined;
  group: string | undefined;
}

export function readScript(statement: Statement | undefined, report: Report): Script | null {
  if (statement === undefined) return null;
  const [, line = "", ...rest] = splitQuoted(statement.text, "keep") ?? [];
  const argv = splitQuoted(line, "resolve") ?? [];
  const isText = [line, ...argv].every((word) => controlCharacterIn(word)?.isWhitespace !== false);
  if (argv[0] && isText && !/\ufffd|^[“”„‘’]/.test(line)) return { statement, line, argv, rest };
  report.drop(statement, "The command is empty, or has an unmatched quote or an unusable character.");
  return null;
}

const shellOperator = /^(\d?[<>]|[|;&!([]|\w+=)|^(exit|if|exec|cd)$/;

/** Whether the line is written for a shell, or has a path that a fleet file cannot hold. */
function needsShell({ line, argv: [program = "", ...args] }: Script): boolean {
  const unquoted = line.replace(/'[^']*'|\\"[^"]*"|"[^"]*"/g, "");
  if (/[|;<>`]|&&|\$\(|&$/.test(unquoted)) return true;
  return shellOperator.test(program) || /["'`$\\]/.test(program) || args.length > 28;
}

export interface CommandOptions {
  config: HostConfig;
  /** The user and group that the configuration names for this script, or for all scripts. */
  account: readonly string[];
  /** The name for its secrets. */
  stem: string;
  /** Arguments that keepalived appends. */
  appended?: string[];
}

export function toCommand(script: Script, options: CommandOptions, report: Report): Command | null {
  const { statement } = script;
  const [user = "root", group] = options.account.map((name) => name.replace(/^:/, "") || undefined);
  if ([user, group ?? "root"].some((name) => !/^[A-Za-z_][\w.-]{0,31}$/.test(name) || looksRandom(name))) {
    report.drop(statement, "Its user or group is not a valid name, so keepalived does not run it either.");
    return null;
  }
  const names: string[] = [];
  const withReferences = (word: string) =>
    word.replaceAll(mask, () => {
      names.push(
        `script-${toName(options.stem, "check").slice(0, 40)}${names.length > 0 ? `-${names.length + 1}` : ""}`,
      );
      return secretReference(names.at(-1) ?? "");
    });
  const [command = "", ...args] = argvOf(script, options, report).map(withReferences);
  if (args.some(({ length }) => length > 1024)) {
    report.drop(statement, "The command is too long. Move it into a script file.");
    return null;
  }
  if (names.length > 0)
    report.differs(
      statement,
      `What looks like a password or token is replaced with the named secret ${names.join(", ")}.`,
    );
  return {
    command,
    args: args.length > 0 || /\s/.test(command) ? args : undefined,
    user: user === "nobody" ? undefined : user,
    group,
  };
}

/** Who runs the command, for the report. */
export function userText({ user = "nobody" }: Command, { account }: CommandOptions): string {
  return account.length > 0 ? user : "root (keepalived used keepalived_script, if that user exists)";
}

function argvOf(script: Script, { appended = [] }: CommandOptions, report: Report): string[] {
  if (needsShell(script)) {
    const shell = /\[\[|\/dev\/(tcp|udp)\/|&>|<<</.test(script.line) ? "/bin/bash" : "/bin/sh";
    report.differs(
      script.statement,
      `It runs in ${shell}. keepalived 2 passes operators such as | to the program as arguments.`,
    );
    const line = maskLine(script.line.replaceAll('\\"', '"'), report.secrets);
    return appended.length > 0 ? [shell, "-c", `${line} "$@"`, "sh", ...appended] : [shell, "-c", line];
  }
  const argv = [...maskArguments(script.argv, report.secrets), ...appended];
  const [program = ""] = argv;
  if (program.startsWith("/") && !program.includes(mask)) return argv;
  if (program.includes("/"))
    report.warn(
      script.statement,
      "The script has a relative path. Write its absolute path in the fleet file.",
    );
  return ["/usr/bin/env", ...argv];
}
