/** `bulkhead users sso`: single sign-on by OpenID Connect. */

import { readFileSync } from "node:fs";
import type { SignInSettings } from "@bulkhead/api";
import { errorText } from "@bulkhead/core/fleet";
import { grantText, providerDefaults, type RoleId, roleIds } from "@bulkhead/core/people";
import { type Command, InvalidArgumentError } from "commander";
import { Failure } from "../failure.ts";
import { print, table } from "../output.ts";
import type { Session } from "../session.ts";
import { writeLine } from "../terminal.ts";

type Line = { group: string; role: RoleId; clusters: string[] | null };

interface SetOptions extends Record<"clientId" | "name" | "scopes" | "groupsClaim", string> {
  secretFile?: string;
  group: Line[];
  askAgain: boolean;
}

export function addSso(users: Command, session: Session): void {
  const show = async () => print(session.json(), await session.api().signIn.settings.query(), settingsText);
  const sso = users.command("sso").description("show the settings of single sign-on").action(show);
  sso
    .command("set")
    .description("let people sign in at an OpenID Connect provider; replaces all settings")
    .argument("<issuer>", "for example https://id.example.org/realms/staff")
    .requiredOption("--client-id <id>", "as registered at the provider")
    .option("--secret-file <file>", "holds the client secret; without it the stored one stays")
    .requiredOption(
      "--group <group=role[:clusters]>",
      "once for each group; the first that fits gives the role",
      withLine,
    )
    .option("--name <name>", "on the button of the sign-in page", providerDefaults.name)
    .option("--scopes <scopes>", "what is asked of the provider", providerDefaults.scopes)
    .option("--groups-claim <claim>", "where the provider names the groups", providerDefaults.groupsClaim)
    .option("--no-ask-again", "for a provider that cannot have people sign in again before grave acts")
    .action(async (issuer: string, { secretFile, group, askAgain, ...rest }: SetOptions) => {
      const clientSecret = secretFile === undefined ? undefined : readSecret(secretFile);
      const { warning } = await session
        .api()
        .signIn.setProvider.mutate({ ...rest, issuer, clientSecret, groups: group, asksAgain: askAgain });
      if (warning) writeLine(warning, "stderr");
      await show();
    });
  sso
    .command("remove")
    .description("end single sign-on, and the access of all who came by it")
    .action(async () => {
      await session.api().signIn.removeProvider.mutate();
      await show();
    });
}

/** Groups from LDAP have equals signs of their own. */
function withLine(text: string, lines: Line[] = []): Line[] {
  const [, group, word, clusters] = /^(.+)=(\w+)(?::([^=]+))?$/.exec(text) ?? [];
  const role = roleIds.find((id) => id === word);
  if (group && role) return [...lines, { group, role, clusters: clusters?.split(",") ?? null }];
  throw new InvalidArgumentError(
    `Write it as ops=admin or dba=operator:data,mail. The roles are ${roleIds.join(", ")}.`,
  );
}

function readSecret(file: string): string {
  try {
    return readFileSync(file, "utf8").trim();
  } catch (error) {
    throw new Failure(`The file with the client secret cannot be read: ${errorText(error)}`, { exitCode: 2 });
  }
}

function settingsText({ provider, redirectUri }: SignInSettings): string {
  const redirect = `Redirect URI to register at the provider: ${redirectUri}`;
  if (!provider) return `There is no single sign-on.\n${redirect}`;
  const { issuer, clientId, scopes, groupsClaim, groups } = provider;
  const lines = table(
    ["group", "role"],
    groups.map((line) => [line.group, grantText(line)]),
  );
  return `Provider ${issuer}, client ${clientId}, scopes "${scopes}", groups in the claim "${groupsClaim}"\n${redirect}\n\n${lines}`;
}
