/** Remembers who connects to a database, and finds the clients that planned lines of pg_hba.conf would lock out. */
import { error, type Finding, warning } from "../../fixes/finding.ts";
import { type Cidr, canonicalAddress, defineMessages, getOwn } from "../../fleet/index.ts";
import { plural } from "../../format/format.ts";
import { type Client, explainLockout, type Lockout, lockoutOf } from "./clients.ts";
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
  /** How the password is stored, for each user that can still log in. */
  passwords: Record<string, Client["password"]>;
  /** The server's own addresses. */
  own: readonly Cidr[];
}

const say = defineMessages({
  "locked-out": (lockout: Lockout, client: Client, isConnected: boolean) => {
    const { cause, fix } = explainLockout(lockout, client);
    return (isConnected ? error : warning)(
      `${client.user} ${isConnected ? "is" : "was recently"} connected to ${client.database} from ${client.address}, and could not log in again: ${cause}.`,
      fix,
    );
  },
  "more-locked-out": (count: number, isConnected: boolean) =>
    (isConnected ? error : warning)(
      `${plural(count, "more client")} could not log in again.`,
      "Admit their networks too.",
    ),
});

/** A client that is connected now is an error. One that was seen earlier is a warning. */
export function lockoutFindings(
  { planned, applied }: Record<"planned" | "applied", readonly string[]>,
  { connected, recent, passwords, own }: KnownClients,
): Finding[] {
  const connectedKeys = new Set(connected.map(keyOf));
  const lockedOut = recent.toReversed().flatMap((session) => {
    const password = getOwn(passwords, session.user);
    if (password === undefined) return [];
    const client = { ...session, address: canonicalAddress(session.address) ?? session.address, password };
    const lockout = lockoutOf(planned, client, own);
    // A session can outlive the line that admitted it. Undoing that change must stay possible.
    if (lockout === null || lockoutOf(applied, client, own) !== null) return [];
    return { lockout, client, isConnected: connectedKeys.has(keyOf(session)) };
  });
  const rest = lockedOut.splice(findingsMax);
  const isRestConnected = rest.some(({ isConnected }) => isConnected);
  return findingsOf([
    ...lockedOut.map(({ lockout, client, isConnected }) => say("locked-out", lockout, client, isConnected)),
    ...(rest.length > 0 ? [say("more-locked-out", rest.length, isRestConnected)] : []),
  ]);
}
