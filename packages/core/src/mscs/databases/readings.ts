/** What follows from the status of a database's servers: its load, and how clients connect. */
import type { MscsPolicy } from "../types.ts";
import { databaseCaFile } from "./certificate.ts";
import type { DeclaredDatabase } from "./declared.ts";
import type { DatabaseStatus } from "./messages.ts";

export interface DatabaseReading {
  node: string;
  status: DatabaseStatus;
  /** By the controller's monotonic clock. */
  atMs: number;
}

/** Null if the two counts cannot be compared: after a move, a restart or a reset of the statistics. */
export function transactionRate(before: DatabaseReading | null, after: DatabaseReading): number | null {
  if (before?.node !== after.node || before.status.startedAt !== after.status.startedAt) return null;
  const [count, ms] = [after.status.transactions - before.status.transactions, after.atMs - before.atMs];
  return count < 0 || ms <= 0 ? null : Math.round((count * 10_000) / ms) / 10;
}

export const addressesOfDatabase = ({ group }: Pick<DeclaredDatabase, "group">): string[] =>
  group.resources.flatMap((resource) => (resource.type === "ipAddress" ? resource.address : []));

/** Without an address of the group, the client tries both nodes. */
export function connectionUri(
  target: Pick<DeclaredDatabase, "group" | "resource"> & { pair: Pick<MscsPolicy, "nodes"> },
  { database, user, password }: { database: string; user: string; password?: string },
  { verifies }: { verifies: boolean },
): string {
  const [shared] = addressesOfDatabase(target);
  const hosts = (shared === undefined ? target.pair.nodes.map(({ address }) => address) : [shared]).map(
    (address) => `${address.includes(":") ? `[${address}]` : address}:${target.resource.port}`,
  );
  const login = [user, ...(password === undefined ? [] : [password])].map(uriPart).join(":");
  const options = [
    ...(shared === undefined ? ["target_session_attrs=read-write"] : []),
    ...(verifies ? ["sslmode=verify-full", `sslrootcert=${databaseCaFile}`] : []),
  ].join("&");
  return `postgresql://${login}@${hosts.join()}/${uriPart(database)}${options && `?${options}`}`;
}

const uriForm = /^(postgres(?:ql)?:\/\/)([^:@/]+):[^@/]*(@([^/]*)\/([^?]*).*)$/s;

export interface ConnectionString {
  user: string;
  /** With their ports. */
  hosts: string;
  database: string;
  withLogin(user: string, password: string): string;
}

/** An admin may have stored another value, with options of their own. Null unless it is a URI with a password. */
export function readConnectionUri(uri: string): ConnectionString | null {
  const [, scheme, user = "", rest = "", hosts = "", database = ""] = uriForm.exec(uri) ?? [];
  if (scheme === undefined) return null;
  try {
    return {
      user: decodeURIComponent(user),
      hosts,
      database: decodeURIComponent(database),
      withLogin: (...login) => `${scheme}${login.map(uriPart).join(":")}${rest}`,
    };
  } catch {
    return null;
  }
}

/** People paste the URI into a shell, so quotes and parentheses are encoded too. */
const uriPart = (text: string): string =>
  encodeURIComponent(text.replaceAll(/\p{Cs}/gu, "?")).replaceAll(
    /[!'()*]/g,
    (char) => `%${char.charCodeAt(0).toString(16).toUpperCase()}`,
  );
