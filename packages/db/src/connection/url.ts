/** PostgreSQL connection URLs in libpq's syntax, which is not that of web URLs: several hosts, socket paths, and `+` is not a space. */

/** The message names the fault and never contains a password. */
export class InvalidDatabaseUrl extends Error {
  override readonly name = "InvalidDatabaseUrl";
}

/** By libpq's keywords. `host`, `hostaddr` and `port` are comma-separated lists. */
export type Parameters = Partial<Record<string, string>>;

const urlForm = /^postgres(?:ql)?:\/\/(?:([^/]*)@)?([^/?]*)(?:\/([^?]*))?(?:\?(.*))?$/s;
const serverForm = /^(?:\[([^\]]+)\]|([^:[]*))(?::(.*))?$/s;

export function parseUrl(url: string): Parameters {
  const match = urlForm.exec(url);
  if (!match) throw new InvalidDatabaseUrl("it does not begin with postgresql://");
  const [, credentials = "", authority = "", dbname = "", query = ""] = match;
  const [user = "", ...password] = credentials.split(":");
  const servers = authority.split(",").map((server) => {
    const [whole, bracketed, name, port = ""] = serverForm.exec(server) ?? [];
    if (whole === undefined) throw new InvalidDatabaseUrl("an IPv6 address is not written as [ADDRESS]:PORT");
    return { host: bracketed ?? name, port };
  });
  const named = Object.entries({
    user,
    password: password.join(":"),
    host: servers.map(({ host }) => host).join(","),
    port: servers.map(({ port }) => port).join(","),
    dbname,
  }).filter(([, value]) => value !== "");
  const queried = query
    .split("&")
    .filter((pair) => pair !== "")
    .map((pair): [string, string] => {
      const at = pair.indexOf("=");
      if (at < 0) throw new InvalidDatabaseUrl('a parameter after "?" has no "="');
      return [decoded(pair.slice(0, at)), pair.slice(at + 1)];
    });
  return Object.fromEntries([...named, ...queried].map(([key, value]) => standard(key, decoded(value))));
}

/** The same URL with some parameters replaced: the last value of each counts. */
export function withParameters(url: string, parameters: Record<string, string>): string {
  const pairs = Object.entries(parameters).map(([key, value]) => `${key}=${encodeURIComponent(value)}`);
  const hasQuery = urlForm.exec(url)?.[4] !== undefined;
  return `${url}${hasQuery ? "&" : "?"}${pairs.join("&")}`;
}

/** A `%` that begins no escape is kept, as in earlier releases. */
function decoded(text: string): string {
  return text.replace(/(%[0-9a-f]{2})+/gi, (run) => Buffer.from(run.replaceAll("%", ""), "hex").toString());
}

/** libpq's older spellings, and those of node-postgres, which earlier releases accepted. */
const synonyms = new Map([
  ["ssl=true", "require"],
  ["ssl=1", "require"],
  ["ssl=no-verify", "require"],
  ["ssl=0", "disable"],
  ["requiressl=1", "require"],
  ["requiressl=0", "prefer"],
  ["sslmode=no-verify", "require"],
]);

function standard(key: string, value: string): [string, string] {
  const sslmode = synonyms.get(`${key}=${value}`);
  return sslmode === undefined ? [key, value] : ["sslmode", sslmode];
}
