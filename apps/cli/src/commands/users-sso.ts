/** `bulkhead users sso`: single sign-on with OpenID Connect. */

import type { SignInSettings } from "@bulkhead/api";
import { errorText } from "@bulkhead/core/fleet";
import { grantText, providerDefaults, type RoleId, roleIds } from "@bulkhead/core/people";
import { readLimited } from "@bulkhead/runtime/user-input";
import { type Command, InvalidArgumentError } from "commander";
import { Failure } from "../failure.ts";
import { print, table } from "../output.ts";
import type { Session } from "../session.ts";
import { writeLine } from "../terminal.ts";

type GroupMapping = { group: string; role: RoleId; clusters: string[] | null };

interface SetOptions extends Record<"clientId" | "name" | "scopes" | "groupsClaim", string> {
  secretFile?: string;
  group: GroupMapping[];
  askAgain: boolean;
}

export function addSso(users: Command, session: Session): void {
  const show = async () => print(session.json(), await session.api().signIn.settings.query(), settingsText);
  const sso = users.command("sso").description("show the single sign-on settings").action(show);
  sso
    .command("set")
    .description("configure an OpenID Connect provider, replacing all existing settings")
    .argument("<issuer>", "for example https://id.example.org/realms/staff")
    .requiredOption("--client-id <id>", "client ID registered with the provider")
    .option("--secret-file <file>", "file containing the client secret; omit to keep the stored secret")
    .requiredOption(
      "--group <group=role[:clusters]>",
      "map a group to a role; repeatable, and the first match wins",
      addGroupMapping,
    )
    .option("--name <name>", "provider name shown on the sign-in button", providerDefaults.name)
    .option("--scopes <scopes>", "scopes to request from the provider", providerDefaults.scopes)
    .option("--groups-claim <claim>", "claim that lists the user's groups", providerDefaults.groupsClaim)
    .option(
      "--no-ask-again",
      "skip reauthentication before sensitive actions, for providers that do not support it",
    )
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
    .description("disable single sign-on and revoke access for everyone who used it")
    .action(async () => {
      await session.api().signIn.removeProvider.mutate();
      await show();
    });
}

/** Splits at the last equals sign, because LDAP group names contain their own. */
function addGroupMapping(text: string, lines: GroupMapping[] = []): GroupMapping[] {
  const [, group, word, clusters] = /^(.+)=(\w+)(?::([^=]+))?$/.exec(text) ?? [];
  const role = roleIds.find((id) => id === word);
  if (group && role) return [...lines, { group, role, clusters: clusters?.split(",") ?? null }];
  throw new InvalidArgumentError(
    `Expected a mapping such as ops=admin or dba=operator:data,mail. Valid roles: ${roleIds.join(", ")}.`,
  );
}

function readSecret(file: string): string {
  try {
    return readLimited(file).trim();
  } catch (error) {
    throw new Failure(`Cannot read the client secret file: ${errorText(error)}`, { exitCode: 2 });
  }
}

function settingsText({ provider, redirectUri }: SignInSettings): string {
  const redirect = `Redirect URI to register with the provider: ${redirectUri}`;
  if (!provider) return `Single sign-on is not configured.\n${redirect}`;
  const { issuer, clientId, scopes, groupsClaim, groups } = provider;
  const lines = table(
    ["group", "role"],
    groups.map((line) => [line.group, grantText(line)]),
  );
  return `Provider ${issuer}, client ${clientId}, scopes "${scopes}", groups claim "${groupsClaim}"\n${redirect}\n\n${lines}`;
}
