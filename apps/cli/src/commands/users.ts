/** `bulkhead users`: who may sign in, and a new password for who cannot. On the controller's machine it works without an account. */
import type { PersonLink, PersonView } from "@bulkhead/api";
import { grantText, type RoleId, roleIds } from "@bulkhead/core/people";
import { Argument, type Command, Option } from "commander";
import { ago, print, table } from "../output.ts";
import type { Session } from "../session.ts";

export function addUsers(program: Command, session: Session): void {
  const users = program.command("users").description("list the people who may sign in");
  users.action(async () => print(session.json(), await session.api().people.list.query(), listText));
  users
    .command("invite")
    .description("print a link with which a colleague can create an account, once")
    .argument("<email>")
    .addOption(new Option("--role <role>", "what the colleague may do").choices(roleIds).default("viewer"))
    .addOption(clustersOption())
    .action(async (email: string, grant: { role: RoleId; clusters?: string[] }) => {
      print(session.json(), await session.api().people.invite.mutate({ email, ...grant }), linkText);
    });
  users
    .command("set-role")
    .description("change somebody's role; a limit to clusters stays unless you change it")
    .argument("<email>")
    .addArgument(new Argument("<role>").choices(roleIds))
    .addOption(clustersOption())
    .addOption(new Option("--whole-fleet", "take the limit away").conflicts("clusters"))
    .action(async (email: string, role: RoleId, options: { clusters?: string[]; wholeFleet?: true }) => {
      const clusters = options.wholeFleet ? null : options.clusters;
      const person = await session.api().people.setRole.mutate({ email, role, clusters });
      print(session.json(), person, () => `${person.email} is now ${grantText(person)}.`);
    });
  users
    .command("reset-password")
    .description("print a link with which somebody can choose a new password, once")
    .argument("<email>")
    .action(async (email: string) => {
      print(session.json(), await session.api().people.resetPassword.mutate({ email }), linkText);
    });
  users
    .command("end")
    .description("end somebody's access at once, with all sessions and API tokens")
    .argument("<email>")
    .action(async (email: string) => {
      const done = await session.api().people.end.mutate({ email });
      print(session.json(), done, ({ ended }) => `${ended} no longer has access.`);
    });
}

function clustersOption(): Option {
  return new Option(
    "--clusters <names>",
    "limit the role to these clusters and pairs, with commas between them",
  ).argParser((text) => text.split(",").map((name) => name.trim()));
}

function listText(people: readonly PersonView[]): string {
  if (people.length === 0) return "Nobody yet. Open the setup link: bulkhead server setup-link shows it.";
  const rows = people.map(({ email, name, role, clusters, lastSignInAt, invitedUntil }) => [
    email,
    name ?? "",
    grantText({ role, clusters }),
    invitedUntil === null ? ago(lastSignInAt) : `invited until ${new Date(invitedUntil).toISOString()}`,
  ]);
  return table(["e-mail", "name", "role", "last sign-in"], rows);
}

function linkText({ url, expiresAt }: PersonLink): string {
  return `This link works once, until ${new Date(expiresAt).toISOString()}:\n\n  ${url}`;
}
