/** PgBouncer's admin console. It admits the user `pgbouncer` without a password from a local process with its own user ID. */
import { Socket } from "node:net";
import pg from "pg";
import { serverUserOf } from "./socket-owner.ts";

type ConsoleRow = Record<string, string | number | null>;
export type ConsoleQuery = (command: string) => Promise<ConsoleRow[]>;

/** Briefly changes the user ID of all threads, so it needs a process of its own. The connection closes after `timeoutMs`. */
export async function withConsole<T>(
  path: string,
  timeoutMs: number,
  work: (query: ConsoleQuery) => Promise<T>,
): Promise<T> {
  const [owner, self] = [serverUserOf(path), process.geteuid?.() ?? 0];
  const signal = AbortSignal.timeout(timeoutMs);
  const socket = new Socket({ signal });
  const connect = socket.connect.bind(socket);
  socket.connect = () => {
    process.seteuid?.(owner);
    try {
      return connect(path);
    } finally {
      process.seteuid?.(self);
    }
  };
  const client = new pg.Client({
    user: "pgbouncer",
    database: "pgbouncer",
    password: () => "",
    stream: () => socket,
  });
  client.on("error", () => undefined);
  try {
    await client.connect();
    const result = await work(async (command) => (await client.query<ConsoleRow>(command)).rows);
    await client.end();
    return result;
  } catch (error) {
    throw signal.aborted ? new ConsoleTimeout(`PgBouncer did not answer within ${timeoutMs} ms`) : error;
  } finally {
    socket.destroy();
  }
}

export class ConsoleTimeout extends Error {}

/** PgBouncer has read the command and declined it. It uses one SQLSTATE for all reasons, and FATAL if it disconnects. */
export const isRefusal = (error: unknown): boolean =>
  error instanceof pg.DatabaseError && error.code === "08P01" && error.severity === "ERROR";

export const quoteName = (name: string): string => pg.escapeIdentifier(name);
