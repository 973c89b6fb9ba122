/** Reads postgresql.conf, pg_hba.conf and pg_ident.conf, because the standby of a shared disk has no server to ask. */

import { hash } from "node:crypto";
import { basename, dirname, resolve } from "node:path";
import { assignmentsIn, type PostgresFacts } from "@bulkhead/core/mscs";
import type { Execute } from "@bulkhead/runtime";
import { shell } from "../server/access.ts";

export interface ServerFile {
  path: string;
  /** A directory's text is its listing. Null if it is missing or unreadable. */
  text: string | null;
  mode: number;
  uid: number;
  /** It is on a disk that moves with a group. */
  isShared: boolean;
  /** This node cannot see it now, which does not mean that it is missing. */
  isHidden: boolean;
}

export interface Reader {
  read(path: string): Promise<ServerFile>;
  /** The paths to watch for changes, including all that were read. */
  paths: Set<string>;
}

const readScript = `echo "$(readlink -m -- "$1")"
if [ -r "$1" ] && stat -L -c '%a %u' -- "$1"; then
  if [ -d "$1" ]; then ls -Lp -- "$1"; elif [ -f "$1" ]; then head -c 2000000 -- "$1"; fi
fi`;

export function createReader(run: Execute, directories: { shared: string[]; hidden: string[] }): Reader {
  const paths = new Set<string>();
  const files = new Map<string, ServerFile>();
  async function load(path: string): Promise<ServerFile> {
    const [target = "", status = "", ...lines] = (await shell(run, readScript, [path])).split("\n");
    const [mode = "0", uid] = status.split(" ");
    const isIn = (directory: string) =>
      [path, target].some((item) => `${item}/`.startsWith(directory.replace(/\/*$/, "/")));
    const isHidden = directories.hidden.some(isIn);
    const text = status === "" || isHidden ? null : lines.join("\n");
    return {
      path,
      text,
      mode: Number.parseInt(mode, 8),
      uid: Number(uid),
      isShared: directories.shared.some(isIn),
      isHidden,
    };
  }
  return {
    paths,
    async read(path) {
      const file = files.get(path) ?? (await load(path));
      paths.add(path);
      files.set(path, file);
      return file;
    },
  };
}

const includeDirective = /^include(_if_exists|_dir)?$/;

/** The file, or the files that `include_dir` would read. */
async function filesAt(reader: Reader, path: string, directive: string): Promise<ServerFile[]> {
  const file = await reader.read(path);
  if (directive !== "include_dir" || file.text === null) return [file];
  const names = file.text.split("\n").filter((name) => name.endsWith(".conf"));
  return Promise.all(names.map((name) => reader.read(`${path}/${name}`)));
}

export interface Include {
  directive: string;
  path: string;
}

export interface Settings {
  values: Map<string, { value: string; isShared: boolean }>;
  /** The local files that are included from a shared disk. */
  localIncludes: Include[];
  unreadable: string[];
  hidden: string[];
}

export async function readSettings(reader: Reader, roots: readonly Include[]): Promise<Settings> {
  const found: Settings = { values: new Map(), localIncludes: [], unreadable: [], hidden: [] };
  async function visit({ directive, path }: Include, parents: ServerFile[]): Promise<void> {
    if (parents[0]?.isShared && !(await reader.read(path)).isShared)
      found.localIncludes.push({ directive, path });
    for (const file of await filesAt(reader, path, directive)) {
      if (parents.some((parent) => parent.path === file.path)) continue;
      if (file.text === null && directive !== "include_if_exists")
        found[file.isHidden ? "hidden" : "unreadable"].push(file.path);
      for (const [name, value] of assignmentsIn(file.text ?? "")) {
        if (includeDirective.test(name))
          await visit({ directive: name, path: resolve(dirname(file.path), value) }, [file, ...parents]);
        else found.values.set(name, { value, isShared: file.isShared });
      }
    }
  }
  for (const root of roots) await visit(root, []);
  return found;
}

interface Rule {
  at: string;
  fields: string[];
}

/** Only the rules in local files, since those on a shared disk are the same for both nodes. */
export async function readRules(reader: Reader, file: ServerFile, parents: string[] = []): Promise<Rule[]> {
  if (file.isShared || parents.includes(file.path)) return [];
  const nested = async (name: string, directive: string): Promise<Rule[]> => {
    const files = await filesAt(reader, resolve(dirname(file.path), name.replaceAll('"', "")), directive);
    return (await Promise.all(files.map((item) => readRules(reader, item, [...parents, file.path])))).flat();
  };
  const expand = async (item: string): Promise<string[]> =>
    item.startsWith("@") ? (await nested(item.slice(1), "include")).flatMap(({ fields }) => fields) : [item];
  const rules: Rule[] = [];
  let number = 1;
  for (const line of (file.text ?? "").split(/(?<!\\\r?)\n/)) {
    const at = `${basename(file.path).slice(0, 80)}:${number}`;
    number += line.split("\n").length;
    const fields = fieldsOf(line);
    const [first, second = ""] = fields;
    if (first === undefined || line.includes("# Managed by Bulkhead")) continue;
    if (fields.length === 2 && includeDirective.test(first)) rules.push(...(await nested(second, first)));
    else {
      const expanded = fields.map(async (field) =>
        (await Promise.all(field.split(",").map(expand))).flat().join(),
      );
      rules.push({ at, fields: await Promise.all(expanded) });
    }
  }
  return rules;
}

/** The options whose values are known not to be secret. A misspelled ldapbindpasswd must not be hashed either. */
const publicOption =
  /^(map|client(cert|name)|include_realm|krb_realm|pam\w+|issuer|scope|validator|radius(servers|ports|identifiers)|ldap(server|port|scheme|tls|prefix|suffix|basedn|binddn|search\w+|url))=/;

function fieldsOf(line: string): string[] {
  const [content = ""] = /^(?:"[^"]*"?|[^"#])*/.exec(line.replaceAll(/\\\r?\n/g, "")) ?? [];
  const fields = [...content.matchAll(/(?:"[^"]*"?|,\s*|[^\s",])+/g)].map(([field]) =>
    field.replaceAll(/("[^"]*")|\s+/g, "$1"),
  );
  // The rules of pg_ident.conf have three fields, and no options.
  const start = fields.findIndex((field, index) => index > 3 && field.includes("="));
  if (start < 0) return fields;
  const options = fields.slice(start).map((field) => field.replaceAll('"', ""));
  return [
    ...fields.slice(0, start),
    ...options.map((option) => (publicOption.test(option) ? option : "secret")).sort(),
  ];
}

/** Reports are sent every second, so the rest of a long file gets a single digest. */
const rulesMax = 50;

export function digestsOf(rules: readonly Rule[]): NonNullable<PostgresFacts["rules"]["hba"]> {
  const rest = rules.slice(rulesMax);
  const folded = rest
    .slice(0, 1)
    .map(({ at }) => ({ at: `${at} or later`, fields: rest.flatMap(({ fields }) => fields) }));
  return [...rules.slice(0, rulesMax), ...folded].map(({ at, fields }) => ({
    at,
    digest: shortDigest(fields.join("\n")),
  }));
}

export function shortDigest(text: string): string {
  return hash("sha256", text, "base64url").slice(0, 10);
}
