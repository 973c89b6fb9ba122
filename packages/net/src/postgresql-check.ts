/** Logs in to PostgreSQL and runs a query. */
import { Socket } from "node:net";
import { errorText } from "@bulkhead/core/fleet";
import pg from "pg";
import { type CheckOutcome, type CheckTarget, connectOptions, failureOf, timedOut } from "./checks.ts";

export interface Login {
  user: string;
  database: string;
  password: string;
}

class ClearTextError extends Error {}

/** Never rejects. Like `psql`, it prefers TLS, and does not verify the certificate. So it never sends the password itself. */
export async function checkPostgresql(target: CheckTarget, login: Login): Promise<CheckOutcome> {
  const signal = AbortSignal.timeout(target.timeoutMs);
  try {
    await query(target, { ...login, ssl: { rejectUnauthorized: false } }, signal).catch((error: unknown) => {
      if (signal.aborted || !/does not support SSL|no pg_hba.conf entry/.test(errorText(error))) throw error;
      // The source port is still in use by the first attempt.
      const { localPort: _, ...anyPort } = target;
      return query(anyPort, { ...login, ssl: false }, signal);
    });
    return { ok: true, text: "login accepted", refused: false };
  } catch (error) {
    if (error instanceof ClearTextError)
      return { ok: false, text: error.message, refused: false, isUnasked: true };
    return signal.aborted ? timedOut(target.timeoutMs) : failureOf(error, target.timeoutMs);
  }
}

async function query(
  target: CheckTarget,
  { password, ...settings }: Login & Pick<pg.ClientConfig, "ssl">,
  signal: AbortSignal,
): Promise<void> {
  const socket = new Socket({ signal });
  // The library passes only a port and a host.
  const connect = socket.connect.bind(socket);
  socket.connect = () => connect(connectOptions(target));
  target.onSocket?.(socket);
  const client = new pg.Client({
    ...settings,
    host: target.address,
    port: target.port,
    // A function, so that an empty password is not looked up in the environment.
    password: () => password,
    application_name: "bulkhead-check",
    stream: () => socket,
  });
  client.on("error", () => undefined);
  client.connection.prependListener("authenticationCleartextPassword", () =>
    socket.destroy(
      new ClearTextError("the server asks for the password in clear text; use scram-sha-256 for this user"),
    ),
  );
  try {
    await client.connect();
    await client.query("SELECT 1");
    await client.end();
  } finally {
    socket.destroy();
  }
}
