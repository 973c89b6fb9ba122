/** Decides whether Bulkhead and the source's clients could log in to the pair, and which lines of pg_hba.conf that takes. */
import { error } from "../../../fixes/finding.ts";
import { defineMessages, formatList, parseCidr } from "../../../fleet/index.ts";
import { type Client, explainLockout, type Lockout, lockoutOf, readClientRule } from "../clients.ts";
import type { MoveIn, SourceData, SourceSession } from "./facts.ts";
import { type Difference, isLeftBehind, leaveBehindHint } from "./findings.ts";

const say = defineMessages({
  "no-admin": () =>
    error(
      "The source has no role postgres, as which Bulkhead manages the database.",
      "On the source, run: CREATE ROLE postgres SUPERUSER LOGIN;",
    ),
  "weak-admin": (isSuperuser: boolean) =>
    error(
      `The source's role postgres ${isSuperuser ? "cannot log in" : "is not a superuser"}, and Bulkhead manages the database as that role.`,
      "On the source, run: ALTER ROLE postgres SUPERUSER LOGIN;",
    ),
  "md5-passwords": (roles: string[], node: string) =>
    error(
      `The source stores the passwords of ${formatList(roles)} as MD5, which the method scram-sha-256 in pg_hba.conf on ${node} refuses.`,
      "Change that method to md5 on both nodes. It still uses SCRAM for all other passwords.",
    ),
  "locked-out": (client: Client, lockout: Lockout, isDeclared: boolean) => {
    const { user, database, address } = client;
    const { cause, fix } = explainLockout(lockout, client);
    const place = isDeclared
      ? ""
      : " The pair declares no clients, so its pg_hba.conf on both nodes decides.";
    return error(
      `${user} is connected to ${database} on the source${address === null ? "" : ` from ${address}`}, and could not log in to the pair: ${cause}.`,
      `${fix}${place} If it doesn't need the pair, ${leaveBehindHint("role", user)}.`,
    );
  },
  "no-tls": (users: string[], node: string) =>
    error(
      `The source's connections of ${formatList(users)} use TLS, which PostgreSQL on ${node} doesn't offer.`,
      `Turn ssl on in the settings of the pair. If no client requires TLS, ${leaveBehindHint("setting", "ssl")}.`,
    ),
});

export function adminDifferences({ admin }: Pick<SourceData, "admin">): Difference[] {
  if (admin === null) return [say("no-admin")];
  return admin.isSuperuser && admin.canLogIn ? [] : [say("weak-admin", admin.isSuperuser)];
}

/** The roles of replication end with the move. */
function moves({ source }: MoveIn, role: string): boolean {
  return role !== source.user && role !== "bulkhead_replication" && !isLeftBehind(source, "role", role);
}

/** The roles with MD5 passwords that the line would refuse. A line that Bulkhead cannot read may refuse any. */
function refusedBy(line: string, roles: readonly string[]): readonly string[] {
  const rule = readClientRule(line);
  if (typeof rule === "string") return /\sscram-sha-256(\s|$)/.test(line) ? roles : [];
  if (rule.method !== "scram-sha-256" || rule.databases.join() === "replication") return [];
  return roles.filter((role) => rule.users.includes("all") || rule.users.includes(role));
}

export function compareLogins(setup: MoveIn): { clients: string[] | null; differences: Difference[] } {
  const { source, server, data, installation } = setup;
  const { node } = installation;
  const isDeclared = setup.clients.length > 0;
  const lines = isDeclared ? setup.clients : (installation.hbaLines ?? []);
  const isReadable = lines.every((line) => typeof readClientRule(line) !== "string");
  const md5 = data.roles.flatMap(({ name, password }) =>
    password === "md5" && moves(setup, name) ? name : [],
  );
  const refused = [...new Set(lines.flatMap((line) => refusedBy(line, md5)))];
  // A hash cannot be converted. The method md5 accepts it, and still uses SCRAM for the other roles.
  const admitting = lines.map((line) =>
    refusedBy(line, md5).length > 0 ? line.replace(/scram-sha-256\s*$/, "md5") : line,
  );
  // A superuser on the source's own machine is an admin, who has the same access on the nodes.
  const sessions = server.sessions.filter(
    ({ user, address, isSuperuser }) => moves(setup, user) && (address !== null || !isSuperuser),
  );
  const hasTls = installation.settings.some(({ name, value }) => name === "ssl" && value === "on");
  const encrypted = [...new Set(sessions.flatMap((session) => (session.hasTls ? session.user : [])))];
  const differences: Difference[] = [];
  if (encrypted.length > 0 && !hasTls && !isLeftBehind(source, "setting", "ssl"))
    differences.push(say("no-tls", encrypted, node));
  if (!isReadable && refused.length > 0) differences.push(say("md5-passwords", refused, node));
  if (isReadable && (isDeclared || installation.hbaLines !== null))
    differences.push(...sessions.flatMap((session) => lockout(setup, admitting, session) ?? []).slice(0, 20));
  return { clients: isReadable && refused.length > 0 ? admitting : null, differences };
}

function lockout(setup: MoveIn, lines: readonly string[], session: SourceSession): Difference | null {
  const role = setup.data.roles.find(({ name }) => name === session.user);
  if (role === undefined) return null;
  const client: Client = {
    ...session,
    // A client that may be anywhere may also have TLS. The copy shows how its password is stored.
    hasTls: session.hasTls || session.address === null,
    hasCertificate: session.hasCertificate || session.address === null,
    password: role.password ?? "scram",
  };
  const own = setup.installation.networks.flatMap((network) => parseCidr(network) ?? []);
  const found = lines.length === 0 ? "no-line" : lockoutOf(lines, client, own);
  return found && say("locked-out", client, found, setup.clients.length > 0);
}
