/** Examines a node's PostgreSQL files: settings, access rules, TLS files, libraries and locales. It needs no server. */

import { dirname, resolve } from "node:path";
import { type PostgresFacts, postgresSettings, reportedSetting } from "@bulkhead/core/mscs";
import type { Execute } from "@bulkhead/runtime";
import { shell } from "../server/access.ts";
import type { Layout } from "../server/layout.ts";
import { digestsOf, type Reader, readRules, readSettings, type Settings } from "./config-files.ts";
import type { Needs } from "./needs.ts";
import { fileSettings } from "./queries.ts";
import { tlsFacts } from "./tls.ts";

export interface InstallationFacts {
  facts: Pick<
    PostgresFacts,
    | "settings"
    | "sharedSettings"
    | "rules"
    | "certificate"
    | "clientAuthorities"
    | "requirements"
    | "versions"
    | "faults"
  >;
  /** The parts that the standby cannot read, because they are on the shared disk. */
  shared: Pick<Needs, "settings" | "includes">;
}

interface Examination {
  run: Execute;
  reader: Reader;
  layout: Layout;
  needs: Needs;
  isPrimary: boolean;
  /** Settings that override the files. */
  fixed: Record<string, string>;
  nowMs: number;
}

type Values = Record<string, string>;
type Faults = PostgresFacts["faults"];

const defaults: Values = { ssl_cert_file: "server.crt", ssl_key_file: "server.key" };
const unreadable = (path: string) => ({
  text: `${path} is missing or unreadable`,
  fix: "Copy it from the other node, readable by the user postgres",
});

export async function examineInstallation(subject: Examination): Promise<InstallationFacts> {
  const { reader, layout, needs, fixed, nowMs } = subject;
  const files = await readSettings(reader, [
    { directive: "include", path: layout.config },
    ...needs.includes,
    ...(layout.declared ? [{ directive: "include_if_exists", path: layout.declared }] : []),
    { directive: "include_if_exists", path: `${layout.data}/postgresql.auto.conf` },
  ]);
  // It differs during every deployment, and says nothing that the settings themselves don't.
  files.values.delete("bulkhead.declared");
  const written = [...files.values].map(([name, { value }]) => [name, value] as const);
  const shared = written.filter(([name]) => files.values.get(name)?.isShared);
  const values: Values = { ...defaults, ...Object.fromEntries(written), ...needs.settings, ...fixed };
  const reported = Object.entries(values).flatMap(([name, value]) => {
    const text = reportedSetting(name, value);
    return text === null || name.length > 128 ? [] : [[name, text] as const];
  });
  const settings = Object.fromEntries(reported);
  const open = async (name: string) =>
    values[name] ? reader.read(resolve(layout.data, values[name])) : null;
  const tls =
    settings["ssl"] === "on"
      ? await tlsFacts(open, nowMs)
      : { certificate: null, clientAuthorities: null, faults: [] };
  const access = await accessRules(subject, values);
  const required = await requirements(subject, values);
  return {
    facts: {
      ...tls,
      ...access,
      ...required,
      settings,
      sharedSettings: shared
        .map(([name]) => name)
        .filter((name) => postgresSettings.has(name) || Object.hasOwn(settings, name)),
      versions: await versions(subject),
      // The resource agent checks the files of a replicated server.
      faults: [
        ...(layout.replicated ? [] : [...(await settingsFaults(subject, files)), ...access.faults]),
        ...tls.faults,
        ...required.faults,
      ].map(({ text, fix }) => ({ text: text.slice(0, 500), fix: fix.slice(0, 500) })),
    },
    shared: {
      settings: Object.fromEntries(shared.filter(([name]) => fileSettings.test(name))),
      includes: files.localIncludes,
    },
  };
}

/** PostgreSQL's own message can quote a password, so only the place of the error is reported. */
async function settingsFaults({ run, layout }: Examination, files: Settings): Promise<Faults> {
  const { programs, config, data } = layout;
  if (files.unreadable.length > 0) return files.unreadable.map(unreadable);
  if (files.hidden.length > 0) return [];
  const args = [
    "-C",
    "port",
    "-D",
    dirname(config),
    "-c",
    `config_file=${config}`,
    "-c",
    `data_directory=${data}`,
  ];
  const { code, stderr } = await run(`${programs}/postgres`, [...args, "-c", "lc_messages=C"]);
  if (code !== 1) return [];
  const places = [/parameter "[\w.]+"/, /file "[^"]+"( line \d+)?/].flatMap(
    (form) => form.exec(stderr)?.[0] ?? [],
  );
  return [
    {
      text: `PostgreSQL would not start, because of an error in ${places.join(" in ") || config}`,
      fix: `Correct it. For details, run as postgres: ${programs}/postgres ${args.join(" ")}`,
    },
  ];
}

async function accessRules(
  { reader, layout }: Examination,
  values: Values,
): Promise<Pick<PostgresFacts, "rules" | "faults">> {
  async function load(kind: string) {
    const given = values[`${kind}_file`];
    const first = await reader.read(
      given ? resolve("/", given) : `${dirname(layout.config)}/pg_${kind}.conf`,
    );
    const file = given || first.text !== null ? first : await reader.read(`${layout.data}/pg_${kind}.conf`);
    // A node that uses the shared file differs from one that has its own.
    return { file, rules: file.isHidden && !file.isShared ? null : await readRules(reader, file) };
  }
  const [hba, ident] = [await load("hba"), await load("ident")];
  return {
    rules: {
      hba: hba.rules && digestsOf(hba.rules.filter(({ fields }) => fields[1] !== "replication")),
      replication: hba.rules && digestsOf(hba.rules.filter(({ fields }) => fields[1] === "replication")),
      // The order of user name maps has no effect.
      ident:
        ident.rules && digestsOf(ident.rules.sort((a, b) => (a.fields.join() < b.fields.join() ? -1 : 1))),
    },
    faults: hba.file.text === null && !hba.file.isHidden ? [unreadable(hba.file.path)] : [],
  };
}

async function requirements(
  subject: Examination,
  values: Values,
): Promise<Pick<PostgresFacts, "requirements" | "faults">> {
  const { run, reader, needs } = subject;
  const preloaded = ["shared", "session"]
    .flatMap((kind) => values[`${kind}_preload_libraries`]?.split(",") ?? [])
    .flatMap((name) => name.trim().replaceAll('"', "") || []);
  const found = await libraries(subject, [...preloaded, ...needs.libraries], values["dynamic_library_path"]);
  const faults = found
    .filter(({ name, isPresent }) => !isPresent && preloaded.map(libraryName).includes(name))
    .map(({ name }) => ({
      text: `The preloaded library ${name} is missing`,
      fix: "Install the extension's package",
    }));
  const configured = Object.entries(values).flatMap(([name, value]) => (name.startsWith("lc_") ? value : []));
  for (const name of new Set(
    [...needs.locales, ...configured].filter((item) => !/^(C|POSIX|)$/.test(item)),
  )) {
    const { code, stderr } = await run("env", [`LC_ALL=${name}`, "locale"]);
    if (code === 0) found.push({ kind: "locale", name, isPresent: stderr === "" });
  }
  reader.paths.add("/usr/lib/locale").add("/usr/lib/locale/locale-archive");
  for (const name of needs.tablespaces) {
    const { isShared, isHidden, text } = await reader.read(name);
    // An empty directory has none of the data.
    if (!isShared && !isHidden) found.push({ kind: "tablespace", name, isPresent: /^PG_/m.test(text ?? "") });
  }
  return {
    requirements: found.slice(0, 500).map((item) => ({ ...item, name: item.name.slice(0, 500) })),
    faults,
  };
}

function libraryName(name: string): string {
  return name.replaceAll(/^\$libdir\/|\.so$/g, "");
}

async function libraries(
  { reader, layout }: Examination,
  names: string[],
  searchPath = "",
): Promise<PostgresFacts["requirements"]> {
  if (names.length === 0) return [];
  const has = async (path: string): Promise<boolean> => {
    const { text, isHidden } = await reader.read(dirname(path));
    return (
      isHidden ||
      (text ?? "").split("\n").some((file) => [path, `${path}.so`].includes(`${dirname(path)}/${file}`))
    );
  };
  // Debian and PGDG, Red Hat, and a build from source. pg_config would know, but is often not installed.
  for (const libdir of ["lib", "lib64/pgsql", "lib/postgresql"].map((path) =>
    resolve(layout.programs, "..", path),
  )) {
    if (!(await has(`${libdir}/plpgsql`))) continue;
    const directories = [
      libdir,
      ...searchPath.split(":").flatMap((path) => path.replace("$libdir", libdir) || []),
    ];
    const found: PostgresFacts["requirements"] = [];
    for (const name of new Set(names.map(libraryName))) {
      const results = await Promise.all(directories.map((directory) => has(resolve(directory, name))));
      found.push({ kind: "library", name, isPresent: results.includes(true) });
    }
    return found;
  }
  return [];
}

/**
 * The version of a collation library matters only if the database sorts with it. The standby learns that late, so it reports
 * every version, and only those of the primary are compared.
 */
async function versions({ run, reader, layout, needs, isPrimary }: Examination): Promise<Values> {
  const usesLibc = !isPrimary || needs.locales.some((name) => !/^(C|POSIX)(\.|$)/.test(name));
  const usesIcu = !isPrimary || needs.usesIcu;
  const program = `${layout.programs}/postgres`;
  reader.paths.add(program).add("/etc/ld.so.cache");
  const text = usesLibc || usesIcu ? await shell(run, 'getconf GNU_LIBC_VERSION; ldd "$1"', [program]) : "";
  const [glibc, icu] = [/^glibc (\S+)/, /libicui18n\.so\.(\d+)/].map((form) => form.exec(text)?.[1]);
  return {
    ...(layout.replicated && { PostgreSQL: layout.replicated.major }),
    ...(usesLibc && glibc && { glibc }),
    ...(usesIcu && icu && { ICU: icu }),
  };
}
