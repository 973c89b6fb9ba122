/**
 * `bulkhead-agent mscs ...`: the node's equivalent of cluster.exe, which works with or without a controller.
 * Commands wait for completion. The agent refuses an impossible command and reports the rule and the fix.
 */
import { type MscsObjectKind, type MscsVerb, mscsVerbs, pairCommandSpec } from "@bulkhead/core/fields";
import type { Command } from "commander";
import type { LocalRequest } from "../base/local-protocol.ts";
import { yesOption } from "./confirm-outage.ts";
import { type AskOptions, ask } from "./local-client.ts";
import { resolveLocal } from "./resolve-name.ts";

/** The agent enforces its own deadline on each command, and databases may need long ones. */
const longestMs = 6 * 3600 * 1000;

interface OrderOptions extends AskOptions {
  to?: string;
  deadline?: string;
  wait?: boolean;
}

/** One subcommand per verb. A verb that applies to both the pair and its parts gets two: `clear` and `clear-all`. */
interface Verb {
  name: string;
  verb: MscsVerb;
  kinds: readonly MscsObjectKind[];
}

const verbs = mscsVerbs.flatMap((verb): Verb[] => {
  const { command: name, kinds } = pairCommandSpec(verb);
  const parts = kinds.filter((kind) => kind !== "pair");
  if (parts.length === 0 || parts.length === kinds.length) return [{ name, verb, kinds }];
  return [
    { name, verb, kinds: parts },
    { name: `${name}-all`, verb, kinds: ["pair"] },
  ];
});

/** The command-line syntax for each kind of object. */
const forms = { group: "group", resource: "group/resource", node: "node", pair: "pair" } as const;

/** `socket` is the path of the agent's local socket. */
export function addMscsCommands(program: Command, socket: string): void {
  const mscs = program
    .command("mscs")
    .description("manage the groups, resources and nodes of this node's MSCS pair")
    .addHelpText(
      "after",
      "\nNames work as in bulkhead: sql or data/sql for a group, sql/ip or data/sql/ip for a resource.",
    );
  mscs
    .command("groups")
    .description("list the pair's groups with their state and owner")
    .option("--json", "print the full response as JSON")
    .action((options: AskOptions) => ask(socket, { verb: "query" }, options));
  for (const verb of verbs) addVerb(mscs, verb, socket);
}

function addVerb(mscs: Command, verb: Verb, socket: string): void {
  const added = mscs.command(usageOf(verb)).description(pairCommandSpec(verb.verb).help);
  const { stopsServing, toHelp, confirm } = pairCommandSpec(verb.verb);
  // Only a pause is usually harmless. The others always end a service or a protection.
  if (verb.verb === "pause") added.option(...yesOption);
  else if (confirm !== undefined) added.requiredOption("--yes", confirm);
  if (toHelp) added.option("--to <node>", toHelp);
  added
    .option("--deadline <seconds>", "report the operation as overdue after this time")
    .option("--no-wait", "return as soon as the operation has started")
    .option("--json", "print the full response as JSON")
    .action(async (...given: unknown[]) => {
      const { texts, options } = splitArguments(given);
      const request = await orderRequest(socket, verb, { texts, options });
      const warningsQuery = { ...request, command: "mscs.warnings" };
      return ask(socket, request, {
        ...options,
        answerMs: longestMs,
        ...(stopsServing && { warningsQuery }),
      });
    });
}

function usageOf({ name, verb, kinds }: Verb): string {
  const { modes } = pairCommandSpec(verb);
  const objectSyntax = `<${kinds.map((kind) => forms[kind]).join("|")}>`;
  return `${name} ${objectSyntax}${modes === undefined ? "" : ` [${modes.join("|")}]`}`;
}

/** Commander passes the arguments, then the options, then the command. */
function splitArguments(given: unknown[]): { texts: string[]; options: OrderOptions } {
  const texts = given.filter((item): item is string => typeof item === "string");
  return { texts, options: given.at(-2) as OrderOptions };
}

async function orderRequest(
  socket: string,
  { verb, kinds }: Verb,
  { texts: [text = "", mode], options }: ReturnType<typeof splitArguments>,
): Promise<LocalRequest> {
  const { to, deadline, wait } = options;
  const found = await resolveLocal(
    socket,
    text,
    kinds.map((kind) => (kind === "node" ? "pairNode" : kind)),
  );
  const name = found?.name ?? text;
  const order = {
    verb,
    object: { kind: kindOf(kinds, name), name },
    to: to === undefined ? null : ((await resolveLocal(socket, to, ["pairNode"]))?.name ?? to),
    mode: mode ?? null,
    deadlineS: deadline === undefined ? null : Number(deadline),
  };
  return {
    verb: "command",
    command: "mscs.order",
    args: { order: JSON.stringify(order), by: "local", wait: String(wait !== false) },
  };
}

function kindOf(kinds: readonly MscsObjectKind[], name: string): MscsObjectKind {
  const [only] = kinds;
  if (kinds.length === 1 && only !== undefined) return only;
  return name.includes("/") ? "resource" : "group";
}
