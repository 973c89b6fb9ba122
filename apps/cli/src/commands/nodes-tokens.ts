/** `bulkhead nodes token` and `replace`: create enrollment tokens. */

import type { NewToken } from "@bulkhead/api";
import { type MachineRole, machineRoleNames, shellWord } from "@bulkhead/core/fleet";
import { plural } from "@bulkhead/core/format";
import { type Command, InvalidArgumentError, Option } from "commander";
import type { Api } from "../connect.ts";
import { Failure } from "../failure.ts";
import { isListWord } from "../fleet-names.ts";
import { countParser } from "../option-values.ts";
import { print } from "../output.ts";
import type { Session } from "../session.ts";

interface RoleCount {
  role: MachineRole;
  machines?: number;
}

interface TokenOptions {
  machines?: number;
  role?: RoleCount[];
  ttlMinutes: number;
}

const parseMinutes = countParser(Infinity, "a number of minutes, such as 60");
const parseMachines = countParser(Infinity, "a number of machines, such as 5");

const naming = `Each node is named after its machine's short host name. For another name, use "sudo BULKHEAD_NAME=NAME sh".`;

const roleNamed = (word: string): MachineRole | undefined =>
  machineRoleNames.find((role) => role === word.toLowerCase());

function parseRoles(text: string, earlier: RoleCount[] = []): RoleCount[] {
  const roles = text.split(",").map((part) => {
    if (part.trim() === "")
      throw new InvalidArgumentError(
        "A comma must be followed by a role, without a space: front=2,postgresql=2,witness",
      );
    const [name = "", ...count] = part.split("=").map((word) => word.trim());
    const role = roleNamed(name);
    if (!role) throw new InvalidArgumentError(`The roles are ${machineRoleNames.join(", ")}.`);
    return { role, ...(count.length > 0 && { machines: parseMachines(count.join("=")) }) };
  });
  return [...earlier, ...roles];
}

/** Refuses a word that would otherwise become the name of a new node. */
function checkName(name: string, roles: readonly RoleCount[]): void {
  const usage = { exitCode: 2, wantsHint: false } as const;
  if (isListWord(name)) throw new Failure("To list the enrollment tokens, run: bulkhead credentials", usage);
  const isAfterRole = process.argv[process.argv.lastIndexOf(name) - 2] === "--role";
  const role = roleNamed(name.replace(/[=,].*/, ""));
  if (isAfterRole && role && role !== roles.at(-1)?.role)
    throw new Failure(
      "Separate the roles with commas, not spaces. If that word is the node's name, put it before --role.",
      usage,
    );
}

/** If one token is refused, the earlier ones are revoked, because nobody has seen them. */
async function createRoleTokens(
  api: Api,
  roles: readonly RoleCount[],
  ttlMinutes: number,
): Promise<(NewToken & Required<RoleCount>)[]> {
  const tokens = [];
  try {
    for (const order of roles.map((each) => ({ machines: 1, ...each })))
      tokens.push({ ...order, ...(await api.nodes.createToken.mutate({ ...order, ttlMinutes })) });
    return tokens;
  } catch (error) {
    await Promise.allSettled(tokens.map(({ id }) => api.credentials.revoke.mutate({ id })));
    throw error;
  }
}

export function addTokens(nodes: Command, session: Session): void {
  nodes
    .command("token")
    .description("create an enrollment token for one node or several machines, and print the install command")
    .argument("[name]", "name of the new node, or of a node whose machine no longer exists")
    .option(
      "--machines <n>",
      "instead of a name: enroll this many new nodes under their host names",
      parseMachines,
    )
    .option(
      "--role <roles>",
      `prepare the machine as ${machineRoleNames.join(", ")}; without a name, one token per role, such as front=2,postgresql=2,witness`,
      parseRoles,
    )
    .option("--ttl-minutes <n>", "minutes until the token expires", parseMinutes, 60)
    .action(async (name: string | undefined, { machines, ttlMinutes, role: roles = [] }: TokenOptions) => {
      if (name !== undefined) checkName(name, roles);
      else if (machines === undefined && roles.length > 0)
        return print(
          session.json(),
          await createRoleTokens(session.api(), roles, ttlMinutes),
          roleTokensText,
        );
      if (roles.length > 1 || roles[0]?.machines !== undefined)
        throw new Failure("With a name or --machines, give one role, without a number.", { exitCode: 2 });
      if ((name === undefined) === (machines === undefined))
        throw new Failure("Give either the node's name or --machines N.", { exitCode: 2 });
      const created = await session
        .api()
        .nodes.createToken.mutate({ name, machines, ttlMinutes, role: roles[0]?.role });
      print(session.json(), created, () => tokenText(created, machines));
    });
  nodes
    .command("replace")
    .description("create a token for a replacement machine, which takes over a node's name and policy")
    .argument("<name>")
    .option("--ttl-minutes <n>", "minutes until the token expires", parseMinutes, 60)
    .addOption(new Option("--role <role>", "prepare the new machine for this role").choices(machineRoleNames))
    .option("--yes", "replace the node even if the old machine is still running", false)
    .action(
      async (
        name: string,
        { ttlMinutes, yes, role }: { ttlMinutes: number; yes: boolean; role?: MachineRole },
      ) => {
        const created = await session.api().nodes.replace.mutate({ name, ttlMinutes, role, confirm: yes });
        print(session.json(), created, tokenText);
      },
    );
}

/** `machines` is set for a token that is shared. */
function tokenText({ id, token, installCommand, expiresAt, note }: NewToken, machines?: number): string {
  const use = machines ? `enrolls ${plural(machines, "machine")}` : "can be used once";
  return [
    ...(note === null ? [] : [note]),
    `Run this command on ${machines ? "each" : "the"} machine as root:`,
    `  ${installCommand}`,
    `Paste this token when prompted. It ${use} and expires at ${new Date(expiresAt).toISOString()}:`,
    `  ${token}`,
    ...(machines
      ? [`${naming}\nTo revoke the token, run: bulkhead credentials revoke ${shellWord(id)}`]
      : []),
  ].join("\n\n");
}

function roleTokensText(tokens: readonly (NewToken & Required<RoleCount>)[]): string {
  const { installCommand = "", expiresAt = 0 } = tokens[0] ?? {};
  return [
    "Run this command on each machine as root:",
    `  ${installCommand}`,
    `When prompted, paste the token of the machine's role. The tokens expire at ${new Date(expiresAt).toISOString()}.`,
    ...tokens.map(
      ({ role, machines, token }) => `  ${role}, for ${plural(machines, "machine")}:\n  ${token}`,
    ),
    `${naming}\nWhen all are enrolled, run bulkhead init for a new service, or bulkhead nodes add NAME for another host of a cluster.`,
  ].join("\n\n");
}
