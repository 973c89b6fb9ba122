/** Remembers who connects to a database, and finds the clients that planned lines of pg_hba.conf would lock out. */
import { networkInterfaces } from "node:os";
import { canonicalAddress, parseCidr } from "@bulkhead/core/fleet";
import { plural } from "@bulkhead/core/format";
import { type Client, type DatabaseFinding, explainLockout, lockoutOf } from "@bulkhead/core/mscs";
import type { Layout } from "../facts/queries.ts";
import type { Machine, Target } from "../server/database.ts";
import { literal, queryLocally } from "../server/sql.ts";

export type Session = Omit<Client, "password"> & { address: string };

const clientsMax = 1000;
const memoryMs = 7 * 86_400_000;
const findingsMax = 10;

/** Physical replication has no database, and the declared lines never lock it out. */
export const sessionsSql = `ARRAY(SELECT DISTINCT jsonb_build_object('address', host(client_addr), 'user', usename, 'database', datname,
    'hasTls', coalesce(ssl, false), 'hasCertificate', client_dn IS NOT NULL)
  FROM pg_stat_activity LEFT JOIN pg_stat_ssl USING (pid)
  WHERE client_addr IS NOT NULL AND datname IS NOT NULL AND usename <> 'bulkhead_replication'
    AND backend_type IN ('client backend', 'walsender') LIMIT ${clientsMax})`;

const keyOf = ({ address, user, database, hasTls, hasCertificate }: Session): string =>
  JSON.stringify([address, user, database, hasTls, hasCertificate]);

/** An application may connect only now and then, so one poll would miss it. */
export class RecentClients {
  /** The least recently seen is first. */
  readonly #seen = new Map<string, { session: Session; atMs: number }>();

  add(sessions: readonly Session[], atMs: number): void {
    for (const session of sessions) {
      this.#seen.delete(keyOf(session));
      this.#seen.set(keyOf(session), { session, atMs });
    }
    for (const [key, seen] of this.#seen) {
      if (this.#seen.size <= clientsMax && atMs - seen.atMs <= memoryMs) break;
      this.#seen.delete(key);
    }
  }

  get sessions(): Session[] {
    return [...this.#seen.values()].map(({ session }) => session);
  }
}

interface Logins {
  sessions: Session[];
  passwords: Record<string, Client["password"]>;
}

const loginsSql = (users: readonly string[]): string => `SELECT json_build_object('sessions', ${sessionsSql},
  'passwords', (SELECT coalesce(json_object_agg(rolname,
      CASE WHEN rolpassword IS NULL THEN 'none' WHEN rolpassword LIKE 'md5%' THEN 'md5' ELSE 'scram' END), '{}')
    FROM pg_authid WHERE rolcanlogin
      AND (rolname IN (SELECT usename FROM pg_stat_activity) OR rolname = ANY (ARRAY[${users.map(literal).join()}]::name[]))))`;

/** A client that is connected now is an error. One that was seen earlier is a warning. */
export async function lockoutFindings(
  machine: Machine,
  { planned, applied, layout }: { planned: Target; applied: Target; layout: Layout },
  recent: RecentClients,
): Promise<DatabaseFinding[]> {
  if (planned.clients.length === 0 || planned.clients.join("\n") === applied.clients.join("\n")) return [];
  const users = [...new Set(recent.sessions.map(({ user }) => user))];
  const { sessions, passwords } = await queryLocally<Logins>(machine.run, layout, loginsSql(users));
  recent.add(sessions, machine.clock.monotonicMs());
  const connected = new Set(sessions.map(keyOf));
  const own = Object.values(networkInterfaces())
    .flatMap((rows) => rows ?? [])
    .flatMap(({ cidr }) => parseCidr(cidr ?? "") ?? []);
  const findings = recent.sessions.toReversed().flatMap((session): DatabaseFinding[] => {
    const password = Object.hasOwn(passwords, session.user) ? passwords[session.user] : undefined;
    if (password === undefined) return [];
    const client = { ...session, address: canonicalAddress(session.address) ?? session.address, password };
    const lockout = lockoutOf(planned.clients, client, own);
    // A session can outlive the line that admitted it. Undoing that change must stay possible.
    if (lockout === null || lockoutOf(applied.clients, client, own) !== null) return [];
    const { cause, fix } = explainLockout(lockout, client);
    const isError = connected.has(keyOf(session));
    const message = `${client.user} ${isError ? "is" : "was recently"} connected to ${client.database} from ${client.address}, and could not log in again: ${cause}.`;
    return [{ isError, message, fix }];
  });
  const rest = findings.splice(findingsMax);
  if (rest.length === 0) return findings;
  const message = `${plural(rest.length, "more client")} could not log in again.`;
  return [
    ...findings,
    { isError: rest.some(({ isError }) => isError), message, fix: "Admit their networks too." },
  ];
}
