import { expect, it } from "vitest";
import { compareWithSource } from "./compare.ts";
import type { Collation, Installation, MoveIn, ServerSetting, SourceData, SourceServer } from "./facts.ts";

interface Change extends Partial<Pick<MoveIn, "settings" | "clients">> {
  server?: Partial<SourceServer>;
  data?: Partial<SourceData>;
  installation?: Partial<Installation>;
  leaveBehind?: string[];
}

function compare({ server, data, installation, leaveBehind = [], settings = {}, clients = [] }: Change) {
  const common = { glibc: "2.36", icu: "153.120", settings: [], loadedPrefixes: [] };
  const { findings, ...carried } = compareWithSource({
    source: {
      hosts: ["old"],
      port: 5432,
      user: "copier",
      password: "",
      tlsCaFile: null,
      willReindex: false,
      leaveBehind,
    },
    server: { ...common, showsAllSettings: true, slots: [], sessions: [], ...server },
    data: {
      admin: { isSuperuser: true, canLogIn: true },
      roles: [],
      databases: [],
      globalSettings: [],
      ...data,
    },
    installation: {
      ...common,
      node: "db-1",
      extensions: [],
      libraries: [],
      missingFiles: [],
      missingLocales: [],
      otherOrders: [],
      hbaLines: ["host all all 127.0.0.1/32 scram-sha-256"],
      networks: ["192.0.2.11/24"],
      ...installation,
    },
    settings,
    clients,
  });
  return {
    ...carried,
    errors: findings.flatMap(({ severity, message }) => (severity === "error" ? message : [])).join("\n"),
  };
}

it.each<[string, Partial<Collation>, string | null, RegExp]>([
  ["the same glibc", { recorded: "2.36" }, "2.36", /^$/],
  ["the same glibc before version 15", {}, "2.36", /^$/],
  ["another glibc before version 15", {}, "2.31", /glibc 2.31/],
  ["musl", { recorded: null }, null, /no collation version/],
  ["musl before version 15", {}, null, /no collation version/],
  ["musl on data from glibc", { recorded: "2.36" }, null, /no collation version/],
  ["glibc on data from musl", { recorded: null }, "2.36", /no collation version/],
  ["a newer glibc on data from this one", { recorded: "2.36" }, "2.41", /glibc 2.41/],
  ["musl with C.UTF-8", { locale: "C.UTF-8", recorded: null }, null, /^$/],
  ["musl with the same ICU", { provider: "i", recorded: "153.120.42" }, null, /^$/],
  ["the built-in provider", { provider: "b", locale: "PG_UNICODE_FAST", recorded: "1" }, null, /^$/],
])("judges the sort order of %s", (...[, change, glibc, expected]) => {
  const collation = { provider: "c", locale: "en_US.utf8", systemLocales: [], ...change };
  const catalog = { unlogged: [], extensions: [], files: [], collations: [] };
  const databases = [{ name: "shop", isTemplate: false, collation, catalog, error: null }];
  expect(compare({ server: { glibc }, data: { databases } }).errors).toMatch(expected);
});

const file = "configuration file";

it.each<
  [name: string, theirs: string, origin: string, ours: string, isDeclared: boolean, carried: string | null]
>([
  ["work_mem", "7MB", file, "4MB", false, "7MB"],
  ["work_mem", "7MB", "command line", "9MB", true, "7MB"],
  ["work_mem", "4MB", "default", "9MB", false, null],
  ["timezone", "GMT", "default", "Europe/Berlin", false, "GMT"],
  ["statement_timeout", "0", "default", "30s", true, null],
  ["max_connections", "100", file, "300", false, null],
  ["max_wal_senders", "10", "default", "4", true, "10"],
  ["shared_buffers", "128", file, "64", false, "128"],
  ["shared_buffers", "128", file, "64", true, null],
  ["shared_buffers", "128", file, "512", false, null],
  ["wal_level", "replica", file, "logical", false, null],
  [
    "shared_preload_libraries",
    "citus, pg_cron",
    file,
    "$libdir/pg_cron,pgaudit",
    true,
    "citus,pg_cron,pgaudit",
  ],
  ["synchronous_commit", "off", file, "on", false, null],
  ["default_transaction_read_only", "on", file, "off", false, null],
])(
  "%s: the source's %s (%s) and the pair's %s, declared: %s",
  (...[name, theirs, origin, ours, isDeclared, carried]) => {
    const setting = (value: string, from: string): ServerSetting[] => [
      { name, value, amount: Number(value), origin: from },
    ];
    const change = {
      server: { settings: setting(theirs, origin) },
      installation: { settings: setting(ours, file) },
      settings: isDeclared ? { [name]: ours } : {},
    };
    expect(compare(change)).toEqual({
      settings: carried === null ? {} : { [name]: carried },
      clients: null,
      errors: "",
    });
    expect(compare({ ...change, leaveBehind: [`setting:${name}`] }).settings).toEqual({});
  },
);

it("refuses a hidden library that it cannot name", () => {
  const server = { showsAllSettings: false, loadedPrefixes: ["cron", "vendor", "plpgsql"] };
  expect(compare({ server, installation: { libraries: ["pg_cron"] } })).toMatchObject({
    settings: { shared_preload_libraries: "pg_cron" },
    errors: expect.stringMatching(/settings vendor\.\*,/),
  });
});

it("never takes a source's value for a reference to a secret", () => {
  const settings = [{ name: "app.name", value: "${secret:key}", amount: null, origin: file }];
  expect(compare({ server: { settings } })).toMatchObject({
    settings: {},
    errors: expect.stringContaining("app.name"),
  });
});

it("refuses MD5 passwords if the pair's own lines cannot be declared", () => {
  const hbaLines = ["host all +staff samenet scram-sha-256"];
  const data = { roles: [{ name: "ledger", password: "md5" as const }] };
  expect(compare({ data, installation: { hbaLines } })).toMatchObject({
    clients: null,
    errors: expect.stringMatching(/ledger as MD5/),
  });
});

it.each<[string, object, "scram" | "none", string[], RegExp]>([
  ["an admitted client", {}, "scram", ["host shop shop samenet scram-sha-256"], /^$/],
  ["another network", { address: "198.51.100.7" }, "scram", ["host shop shop samenet trust"], /no line/],
  ["a client on the source's machine", { address: null }, "scram", [], /no line/],
  ["a client without a password", { address: null }, "none", ["host all all all md5"], /no password/],
  ["an admin on the source's machine", { address: null, isSuperuser: true }, "none", [], /^$/],
  ["TLS", { hasTls: true }, "scram", ["host all all all md5"], /use TLS/],
])("judges the login of %s", (...[, change, password, clients, expected]) => {
  const session = {
    user: "shop",
    database: "shop",
    address: "192.0.2.7",
    hasTls: false,
    hasCertificate: false,
    isSuperuser: false,
  };
  const setup = {
    server: { sessions: [{ ...session, ...change }] },
    data: { roles: [{ name: "shop", password }] },
    clients,
  };
  expect(compare(setup).errors).toMatch(expected);
  expect(compare({ ...setup, leaveBehind: ["role:shop"] }).errors).toBe("");
});
