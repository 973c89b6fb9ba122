/** `bulkhead users`: who may sign in, and a new password for who cannot. On the controller's machine it works without an account. */
import type { PersonLink, PersonView } from "@bulkhead/api";
import { type FactorRule, factorRules, grantText, type RoleId, roleIds } from "@bulkhead/core/people";
import { Argument, type Command, Option } from "commander";
import { ago, print, table } from "../output.ts";
import type { Session } from "../session.ts";
import { addSso } from "./users-sso.ts";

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
    .command("reset-second-factor")
    .description("remove the passkeys, authenticator app and sessions of somebody who has lost a device")
    .argument("<email>")
    .action(async (email: string) => {
      const done = await session.api().people.resetFactors.mutate({ email });
      print(
        session.json(),
        done,
        ({ reset }) => `${reset} can sign in with the password and set up a new second factor.`,
      );
    });
  users
    .command("require-second-factor")
    .description("show or choose who must have a passkey or an authenticator app")
    .addArgument(new Argument("[who]").choices(factorRules))
    .action(async (of: FactorRule | undefined) => {
      const { signIn } = session.api();
      const rule = of
        ? await signIn.requireFactor.mutate({ of })
        : { of: (await signIn.settings.query()).secondFactor };
      print(session.json(), rule, () => `A second factor is required of ${rule.of}.`);
    });
  addSso(users, session);
  users
    .command("unblock")
    .description("let somebody whose access was ended use single sign-on again")
    .argument("<email>")
    .action(async (email: string) => {
      const done = await session.api().people.unblock.mutate({ email });
      print(session.json(), done, ({ unblocked }) => `${unblocked} may use single sign-on again.`);
    });
  users
    .command("end")
    .description("end a person's access at once, with their sessions and every credential they issued")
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
  const rows = people.map(
    ({ email, name, role, clusters, lastSignInAt, invitedUntil, signsInBy, isBlocked, isSuspended }) => [
      email,
      name ?? "",
      grantText({ role, clusters }),
      invitedUntil === null ? ago(lastSignInAt) : `invited until ${new Date(invitedUntil).toISOString()}`,
      isBlocked ? "blocked" : isSuspended ? "suspended: no groups claim" : signsInBy.join(", "),
    ],
  );
  return table(["e-mail", "name", "role", "last sign-in", "signs in by"], rows);
}

function linkText({ url, expiresAt }: PersonLink): string {
  return `This link works once, until ${new Date(expiresAt).toISOString()}:\n\n  ${url}`;
}
