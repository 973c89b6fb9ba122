/** The lines of pg_hba.conf that a fleet file declares, and whether they admit a client that is connected now. */
import { type Cidr, inSubnet, parseCidr } from "../../fleet/index.ts";
import { alternateOf } from "./passwords.ts";

const methods = ["scram-sha-256", "md5", "cert", "trust", "reject"] as const;
const networkWords = ["all", "samenet", "samehost"];

export interface ClientRule {
  needsTls: boolean;
  databases: string[];
  users: string[];
  from: string;
  method: (typeof methods)[number];
}

/** A session of the primary. `password` is how its user's password is stored. */
export interface Client {
  /** Null if it is unknown. Then a line for any other machine can admit it. */
  address: string | null;
  user: string;
  database: string;
  hasTls: boolean;
  hasCertificate: boolean;
  password: "scram" | "md5" | "none";
}

const names = /^\w[\w$.-]{0,62}(,\w[\w$.-]{0,62})*$/;

/** A string is the mistake. Roles as groups, host names and options are left out, because a plan could not tell whom they admit. */
export function readClientRule(line: string): ClientRule | string {
  const words = line.trim().split(/[ \t]+/);
  const [type, databases = "", users = "", from = "", written] = words;
  if (words.length !== 5) return `a line has five words, but this one has ${words.length}`;
  if (type !== "host" && type !== "hostssl") return "a line begins with host or hostssl";
  if (!names.test(databases) || /\bsame(role|group)\b/.test(databases))
    return "the second word is all, replication, or names of databases with commas between them";
  if (!names.test(users)) return "the third word is all, or names of users with commas between them";
  if (!networkWords.includes(from) && parseCidr(from) === null)
    return "the fourth word is a network with its prefix length, or all, samenet or samehost";
  const method = methods.find((one) => one === written);
  if (method === undefined) return `the last word is one of ${methods.join(", ")}`;
  if (method === "cert" && type === "host") return "the method cert needs hostssl";
  const lists = { databases: databases.split(","), users: users.split(",") };
  return { needsTls: type === "hostssl", ...lists, from, method };
}

/** The last line keeps the admin's own entries from admitting anybody else. It doesn't match replication. */
export function hbaLines(clients: readonly string[]): string[] {
  if (clients.length === 0) return [];
  const withLogins = (line: string): string =>
    line
      .trim()
      .split(/\s+/)
      .map((word, at) => (at === 2 ? loginsOf(word.split(",")).join() : word))
      .join(" ");
  return [...clients.map(withLogins), "host all all all reject"];
}

/** A line for a user also holds for its alternate login. */
const loginsOf = (users: readonly string[]): string[] => [
  ...new Set(users.flatMap((user) => [user, (user === "all" ? null : alternateOf(user)) ?? user])),
];

function matches(rule: ClientRule, client: Client, own: readonly Cidr[]): boolean {
  const { address } = client;
  const networks = {
    samenet: own,
    samehost: own.map((one) => ({ ...one, prefixLength: one.address.includes(":") ? 128 : 32 })),
  }[rule.from] ?? [parseCidr(rule.from)];
  const isFrom =
    address === null
      ? rule.method !== "reject" && !/^(127\.|::1\/|samehost$)/.test(rule.from)
      : rule.from === "all" || networks.some((network) => network !== null && inSubnet(address, network));
  return (client.hasTls || !rule.needsTls) && isFor(rule, client) && isFrom;
}

function isFor(rule: ClientRule, { user, database }: Pick<Client, "user" | "database">): boolean {
  const databases = rule.databases.map((name) => (name === "sameuser" ? user : name));
  return (
    databases.some((name) => name === "all" || name === database) &&
    loginsOf(rule.users).some((name) => name === "all" || name === user)
  );
}

/** Whether the admin has decided about this login, from whichever address. */
export function hasLineFor(lines: readonly string[], login: Pick<Client, "user" | "database">): boolean {
  return lines.map(readClientRule).some((rule) => typeof rule !== "string" && isFor(rule, login));
}

export type Lockout = "no-line" | "no-certificate" | "no-password" | "md5-password";

/** Why the client could not log in again. Null if it could, or if a line rejects it on purpose. `own` are the server's addresses. */
export function lockoutOf(lines: readonly string[], client: Client, own: readonly Cidr[]): Lockout | null {
  if (lines.length === 0) return null;
  const method = lines
    .map(readClientRule)
    .filter((rule) => typeof rule !== "string")
    .find((rule) => matches(rule, client, own))?.method;
  if (method === undefined) return "no-line";
  if (method === "cert") return client.hasCertificate ? null : "no-certificate";
  if (method === "trust" || method === "reject") return null;
  if (client.password === "none") return "no-password";
  return method === "scram-sha-256" && client.password === "md5" ? "md5-password" : null;
}

export function explainLockout(
  lockout: Lockout,
  { user, database, address }: Client,
): { cause: string; fix: string } {
  const from = address === null ? "samenet" : `${address}/${address.includes(":") ? 128 : 32}`;
  const line = `host ${database} ${user} ${from}`;
  switch (lockout) {
    case "no-line":
      return {
        cause: "no line of clients admits it",
        fix: `Add the line "${line} scram-sha-256".${address === null ? "" : ` To lock it out on purpose, add "${line} reject".`}`,
      };
    case "no-certificate":
      return {
        cause: "it has no client certificate",
        fix: "Give it a certificate first, or use scram-sha-256.",
      };
    case "no-password":
      return { cause: "the user has no password", fix: "Set its password first, with \\password in psql." };
    case "md5-password":
      return {
        cause: "its password is stored as MD5",
        fix: "Set its password again with password_encryption = scram-sha-256, or use the method md5.",
      };
  }
}
