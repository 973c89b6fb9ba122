/** Reads who is connected to a database, and whether planned lines of pg_hba.conf would lock them out. */

import type { Finding } from "@bulkhead/core/finding";
import { parseCidr } from "@bulkhead/core/fleet";
import { alternateSuffix, type Client } from "@bulkhead/core/mscs";
import {
  type ClientSession,
  type KnownClients,
  lockoutFindings,
  type RecentClients,
  recentClientsMax,
} from "@bulkhead/core/mscs/database-agent";
import type { PairDatabase } from "../server/database.ts";
import type { Layout } from "../server/layout.ts";
import { type Machine, ownAddresses } from "../server/machine.ts";
import { literal, queryLocally } from "../server/psql.ts";

/** Physical replication has no database, and the declared lines never lock it out. */
export const sessionsSql = `ARRAY(SELECT DISTINCT jsonb_build_object('address', host(client_addr), 'user', usename, 'database', datname,
    'hasTls', coalesce(ssl, false), 'hasCertificate', client_dn IS NOT NULL)
  FROM pg_stat_activity LEFT JOIN pg_stat_ssl USING (pid)
  WHERE client_addr IS NOT NULL AND datname IS NOT NULL AND usename <> 'bulkhead_replication'
    AND backend_type IN ('client backend', 'walsender') LIMIT ${recentClientsMax})`;

interface Logins {
  sessions: ClientSession[];
  owners: KnownClients["owners"];
  passwords: Record<string, Client["password"]>;
}

/** Of a user's two logins, one has the password. */
const rolesSql = `roles AS (SELECT oid, rolname, rolsuper, rolcanlogin,
  coalesce(rolpassword, max(rolpassword) OVER (PARTITION BY regexp_replace(rolname, ${literal(`\\${alternateSuffix}$`)}, ''))) AS rolpassword FROM pg_authid)`;

const loginsSql = (
  users: readonly string[],
): string => `WITH ${rolesSql} SELECT json_build_object('sessions', ${sessionsSql},
  'owners', ARRAY(SELECT json_build_object('user', rolname, 'database', datname) FROM pg_database JOIN roles a ON a.oid = datdba
    WHERE datallowconn AND NOT datistemplate AND NOT rolsuper AND rolpassword IS NOT NULL ORDER BY datname),
  'passwords', (SELECT coalesce(json_object_agg(rolname,
      CASE WHEN rolpassword IS NULL THEN 'none' WHEN rolpassword LIKE 'md5%' THEN 'md5' ELSE 'scram' END), '{}')
    FROM roles WHERE rolcanlogin
      AND (rolname IN (SELECT usename FROM pg_stat_activity) OR oid IN (SELECT datdba FROM pg_database)
        OR rolname = ANY (ARRAY[${users.map(literal).join()}]::name[]))))`;

export async function checkClients(
  machine: Machine,
  { planned, applied, layout }: { planned: PairDatabase; applied: PairDatabase; layout: Layout },
  recent: RecentClients,
): Promise<Finding[]> {
  if (planned.clients.length === 0 || planned.clients.join("\n") === applied.clients.join("\n")) return [];
  const users = [...new Set(recent.sessions.map(({ user }) => user))];
  const { sessions, owners, passwords } = await queryLocally<Logins>(machine.run, layout, loginsSql(users));
  recent.add(sessions, machine.clock.monotonicMs());
  const own = ownAddresses().flatMap((address) => parseCidr(address) ?? []);
  return lockoutFindings(
    { planned: planned.clients, applied: applied.clients },
    { connected: sessions, recent: recent.sessions, owners, passwords, own },
  );
}
