/** Remembers who connects to a database, and finds the clients that planned lines of pg_hba.conf would lock out. */
import { error, type Finding } from "../../fixes/finding.ts";
import { type Cidr, canonicalAddress, defineMessages, getOwn, inSubnet } from "../../fleet/index.ts";
import { plural } from "../../format/format.ts";
import {
  type Client,
  explainLockout,
  hasLineFor,
  type Lockout,
  lockoutOf,
  readClientRule,
} from "./clients.ts";
import { findingsOf } from "./move-in/findings.ts";

export type ClientSession = Omit<Client, "password"> & { address: string };

export const recentClientsMax = 1000;
const memoryMs = 7 * 86_400_000;
const findingsMax = 10;

const keyOf = ({ address, user, database, hasTls, hasCertificate }: ClientSession): string =>
  JSON.stringify([address, user, database, hasTls, hasCertificate]);

/** An application may connect only now and then, so one poll would miss it. */
export class RecentClients {
  /** The least recently seen is first. */
  readonly #seen = new Map<string, { session: ClientSession; atMs: number }>();

  add(sessions: readonly ClientSession[], atMs: number): void {
    for (const session of sessions) {
      this.#seen.delete(keyOf(session));
      this.#seen.set(keyOf(session), { session, atMs });
    }
    for (const [key, seen] of this.#seen) {
      if (this.#seen.size <= recentClientsMax && atMs - seen.atMs <= memoryMs) break;
      this.#seen.delete(key);
    }
  }

  get sessions(): ClientSession[] {
    return [...this.#seen.values()].map(({ session }) => session);
  }
}

export interface KnownClients {
  connected: readonly ClientSession[];
  /** They include the connected ones. */
  recent: readonly ClientSession[];
  /** Each database with its owner, unless that is a superuser or cannot log in with a password. */
  owners: readonly Login[];
  /** How the password is stored, for each user that can still log in. */
  passwords: Record<string, Client["password"]>;
  /** The server's own addresses. */
  own: readonly Cidr[];
}

type Login = Pick<Client, "user" | "database">;
type Lines = Record<"planned" | "applied", readonly string[]>;

const say = defineMessages({
  "locked-out": (lockout: Lockout, client: Client, isConnected: boolean) => {
    const { cause, fix } = explainLockout(lockout, client);
    const { user, database, address } = client;
    const who =
      address === null
        ? `${user} owns the database ${database}`
        : `${user} ${isConnected ? "is" : "was recently"} connected to ${database} from ${address}`;
    const onPurpose =
      address === null ? ` To lock it out on purpose, add "host ${database} ${user} all reject".` : "";
    return error(`${who}, and could not log in again: ${cause}.`, `${fix}${onPurpose}`);
  },
  "more-locked-out": (count: number) =>
    error(`${plural(count, "more client")} could not log in again.`, "Admit their networks too."),
  "host-locked-out": (lockout: Lockout, client: Client) => {
    const { cause, fix } = explainLockout(lockout, client);
    return error(
      `The application at ${client.address} could not log in to ${client.database} as ${client.user}: ${cause}.`,
      fix,
    );
  },
});

/** A client that was never seen may have TLS and a certificate. */
const unseen = { hasTls: true, hasCertificate: true } as const;

/** An idle application has no session, and a brief one is never sampled. So a database's owner counts as a client too, from any machine. */
export function lockoutFindings(
  { planned, applied }: Lines,
  { connected, recent, owners, passwords, own }: KnownClients,
): Finding[] {
  const connectedKeys = new Set(connected.map(keyOf));
  const isSeen = ({ user, database }: Login): boolean =>
    recent.some((one) => one.user === user && one.database === database);
  const candidates = [
    ...recent.toReversed().map((session) => ({
      ...session,
      address: canonicalAddress(session.address) ?? session.address,
      isConnected: connectedKeys.has(keyOf(session)),
    })),
    ...owners
      .filter((owner) => !isSeen(owner))
      .map((owner) => ({ ...owner, ...unseen, address: null, isConnected: false })),
  ];
  const lockedOut = candidates.flatMap(({ isConnected, ...session }) => {
    const password = getOwn(passwords, session.user);
    if (password === undefined) return [];
    const client = { ...session, password };
    const lockout = lockoutOf(planned, client, own);
    // A session can outlive the line that admitted it. Undoing that change must stay possible.
    if (lockout === null || lockoutOf(applied, client, own) !== null) return [];
    return client.address === null && hasLineFor(planned, client)
      ? []
      : say("locked-out", lockout, client, isConnected);
  });
  const rest = lockedOut.splice(findingsMax);
  return findingsOf([...lockedOut, ...(rest.length > 0 ? [say("more-locked-out", rest.length)] : [])]);
}

/** A front host whose application uses the database. */
export interface ApplicationHost {
  /** The one from which it reaches the database. */
  address: string;
  /** It needs at least one of them. */
  logins: readonly Login[];
}

/** The fleet file says who connects from these hosts, so this needs no session. */
export function hostLockouts(
  { planned, applied }: Lines,
  hosts: readonly ApplicationHost[],
  own: readonly Cidr[],
): Finding[] {
  const lockedOut = hosts.flatMap(({ address, logins }) => {
    const admitted = logins
      .map((login): Client => ({ ...login, ...unseen, address, password: "scram" }))
      .filter((client) => lockoutOf(applied, client, own) === null);
    const [first] = admitted;
    const lockout =
      first && admitted.every((client) => lockoutOf(planned, client, own)) && lockoutOf(planned, first, own);
    return first && lockout ? say("host-locked-out", lockout, first) : [];
  });
  return findingsOf(lockedOut.slice(0, findingsMax));
}

/** The lines that a new login needs for these hosts. Without any host, it needs one for some other machine. None if a line cannot be judged. */
export function missingLines(
  lines: readonly string[],
  login: Login,
  hosts: { addresses: readonly string[]; own: readonly Cidr[] },
): string[] {
  const { addresses, own } = hosts;
  if (
    lines.some(
      (line) => typeof readClientRule(line) === "string" && !/ (127\.0\.0\.1\/32|::1\/128) /.test(line),
    )
  )
    return [];
  const from = (addresses.length > 0 ? addresses : [null])
    .filter((address) => lockoutOf(lines, { ...login, ...unseen, address, password: "scram" }, own) !== null)
    .map((address) =>
      address === null || own.some((network) => inSubnet(address, network))
        ? "samenet"
        : `${address}/${address.includes(":") ? 128 : 32}`,
    );
  return [...new Set(from)].map((network) => `host ${login.database} ${login.user} ${network} scram-sha-256`);
}
