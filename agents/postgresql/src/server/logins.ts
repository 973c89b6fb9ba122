/** Gives the server a password without revealing it, and tests a login as a client would. */

import { createHmac, hash, pbkdf2Sync, randomBytes } from "node:crypto";
import type { Execution } from "@bulkhead/runtime";
import { caFileOf } from "./certificate.ts";
import type { PairDatabase } from "./database.ts";
import type { Layout } from "./layout.ts";
import type { Machine } from "./machine.ts";
import { errorOf, runLocally, runRemotely } from "./psql.ts";

const iterations = 4096;

/** A failed statement would be logged, and the log would have the password's hash. */
const options = [
  "statement_timeout=20s",
  "lock_timeout=5s",
  "default_transaction_read_only=off",
  "synchronous_commit=on",
  "log_min_error_statement=panic",
  "log_min_duration_sample=-1",
  "log_transaction_sample_rate=0",
];

/** The server gets only this hash (RFC 5803). */
export function scramVerifier(password: string): string {
  const salt = randomBytes(16);
  const salted = pbkdf2Sync(password.normalize("NFKC"), salt, iterations, 32, "sha256");
  const key = (name: string): Buffer => createHmac("sha256", salted).update(name).digest();
  const keys = `${hash("sha256", key("Client Key"), "base64")}:${key("Server Key").toString("base64")}`;
  return `SCRAM-SHA-256$${iterations}:${salt.toString("base64")}$${keys}`;
}

export function changeRoles(machine: Machine, layout: Layout, sql: string): Promise<Execution> {
  return runLocally(machine.run, layout, { sql, options, timeoutMs: 25_000 });
}

interface Login {
  user: string;
  database: string;
  password: string;
  isForReplication: boolean;
  hasFleetCertificate: boolean;
}

/** Logs in at the group's address. Null if that works, and otherwise the error. */
export async function tryLogin(
  machine: Machine,
  { target, layout }: { target: PairDatabase; layout: Layout },
  { user, database, password, isForReplication, hasFleetCertificate }: Login,
): Promise<string | null> {
  const [host = "localhost"] = target.group.resources.flatMap((one) =>
    one.type === "ipAddress" ? one.address : [],
  );
  const tls = hasFleetCertificate ? { sslmode: "verify-full", sslrootcert: caFileOf(machine, target) } : {};
  const base = { host, port: layout.port, user, dbname: database, ...tls };
  const logins = [{ connection: base, sql: "SELECT 1" }];
  const replication = { connection: { ...base, replication: "true" }, sql: "IDENTIFY_SYSTEM" };
  for (const { connection, sql } of isForReplication ? [...logins, replication] : logins) {
    const login = await runRemotely(machine.run, { programs: layout.programs, connection, password }, sql);
    if (login.code !== 0) return errorOf(login);
  }
  return null;
}
