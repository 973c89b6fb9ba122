/**
 * `bulkhead-agent wlbs ...`: the node's equivalent of wlbs.exe, which works with or without a controller. The
 * running agent validates the arguments and decides which commands are possible on this host.
 */
import { type WlbsVerb, wlbsCommand, wlbsVerbs } from "@bulkhead/core/fields";
import { parseEndpoint } from "@bulkhead/core/fleet";
import { type Command, Option } from "commander";
import type { LocalRequest } from "../base/local-protocol.ts";
import { awaitDrained, readLimit } from "./await-drained.ts";
import { yesOption } from "./confirm-outage.ts";
import { type AskOptions, ask, exitCodes } from "./local-client.ts";
import { resolveLocal } from "./resolve-name.ts";

interface DrainOptions extends AskOptions {
  deadline?: string;
  wait?: boolean;
  /** In seconds. */
  timeout?: number;
}

/** `socket` is the path of the agent's local socket. */
export function addWlbsCommands(program: Command, socket: string): void {
  const wlbs = program
    .command("wlbs")
    .description("query, start, stop or drain this WLBS host and its port rules")
    .addHelpText(
      "after",
      "\nA target is the name of a port rule or worker, all, all:PORT, VIP:PORT or [IPV6-VIP]:PORT. It selects the entire rule that contains the port.",
    );
  for (const verb of wlbsVerbs) {
    const added = wlbs
      .command(verb)
      .description(wlbsCommand(verb).help)
      .option("--json", "print the full response as JSON");
    if (wlbsCommand(verb).stopsServing) added.option(...yesOption);
    if (verb === "drainstop") addDrain(added, socket);
    else if (verb === "filter") addFilter(added, socket);
    else addPlain(added, verb, socket);
  }
}

/** The name of each command's extra argument in the link protocol. */
const argumentOf = { host: null, policy: null, rule: "target", address: "address", packet: null } as const;

function addPlain(added: Command, verb: WlbsVerb, socket: string): void {
  const name = argumentOf[wlbsCommand(verb).about];
  if (name === null)
    added.action((options: AskOptions) => ask(socket, command(verb), withWarnings(options, verb)));
  else
    added.argument(`<${name}>`).action(async (text: string, options: AskOptions) => {
      const value = name === "target" ? await targetOf(socket, text) : text;
      await ask(socket, command(verb, { [name]: value }), withWarnings(options, verb, value));
    });
}

/** `all` and ports keep their meaning, even if several rules match. */
async function targetOf(socket: string, text: string): Promise<string> {
  if (/^all(:\d+)?$/i.test(text) || parseEndpoint(text) !== null) return text;
  return (await resolveLocal(socket, text, ["rule", "worker"]))?.target ?? text;
}

function addDrain(added: Command, socket: string): void {
  added
    .option("--deadline <seconds>", "close remaining connections after this time")
    .option("--wait", "wait until all connections have closed")
    .addOption(
      new Option(
        "--timeout <time>",
        "maximum time to wait, for example 10m; exits with code 3 on timeout",
      ).argParser(readLimit),
    )
    .action(async ({ deadline, wait, timeout, ...given }: DrainOptions) => {
      const options = withWarnings(given, "drainstop");
      const order = command("drainstop", deadline === undefined ? {} : { deadlineS: deadline });
      if (!wait && timeout === undefined) return ask(socket, order, options);
      await ask(socket, order, { ...options, isQuiet: options.json ?? false });
      if (process.exitCode === exitCodes.done)
        process.exitCode = await awaitDrained(socket, { limitS: timeout ?? null, json: options.json });
    });
}

function addFilter(added: Command, socket: string): void {
  added
    .option("--protocol <name>", "tcp, udp, icmp, gre, esp or ah", "tcp")
    .requiredOption("--from <client>", "ADDRESS:PORT")
    .requiredOption("--to <vip>", "ADDRESS:PORT")
    .action(({ protocol, from, to, ...options }: AskOptions & Record<"protocol" | "from" | "to", string>) =>
      ask(socket, command("filter", { protocol, from, to }), options),
    );
}

export function withWarnings(options: AskOptions, verb: WlbsVerb, target = "all"): AskOptions {
  const warningsQuery = { verb: "command", command: "wlbs.warnings", args: { verb, target } } as const;
  return wlbsCommand(verb).stopsServing ? { ...options, warningsQuery } : options;
}

/** Wraps a command in a local socket request. */
function command(verb: WlbsVerb, args: Record<string, string> = {}): LocalRequest {
  return { verb: "command", command: `wlbs.${verb}`, args };
}
