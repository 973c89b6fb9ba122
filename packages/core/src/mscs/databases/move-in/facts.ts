/** The facts about a source and a node that decide whether the application would work the same on the pair. */
import type { Finding } from "../../../fixes/finding.ts";
import type { Source } from "../fields.ts";

export interface ServerSetting {
  /** In lowercase. */
  name: string;
  /** As SHOW prints it. */
  value: string;
  /** In the setting's base unit. Null if it is not a number. */
  amount: number | null;
  /** The column `source` of pg_settings. */
  origin: string;
}

export interface SourceSession {
  user: string;
  database: string;
  /** Null if the source hides it, or if the client is on the source's own machine. */
  address: string | null;
  hasTls: boolean;
  hasCertificate: boolean;
  isSuperuser: boolean;
}

/** The facts that only the running source has, and a copy of its data lacks. */
export interface SourceServer {
  /** The versions with which it sorts. Null if it reports none, as with musl. */
  glibc: string | null;
  icu: string | null;
  settings: ServerSetting[];
  /** False if the source hides some settings from its user, among them the preloaded libraries. */
  showsAllSettings: boolean;
  /** The prefixes of the settings that its loaded libraries define. */
  loadedPrefixes: string[];
  slots: { name: string; isLogical: boolean }[];
  sessions: SourceSession[];
}

export interface Collation {
  /** `c` is the C library, `i` is ICU, and `b` is built in. */
  provider: string;
  locale: string;
  /** The locales that it needs from the operating system. */
  systemLocales: string[];
  /** The version with which its indexes were built. Null if there is none, and absent if PostgreSQL is too old to record it. */
  recorded?: string | null;
}

/** The catalog of one database. */
export interface DatabaseCatalog {
  /** Each name is quoted for SQL. */
  unlogged: { name: string; isSequence: boolean }[];
  extensions: { name: string; version: string }[];
  /** The libraries of its functions, and the files of its text search dictionaries. */
  files: string[];
  /** Those of its columns, indexes and types. */
  collations: Collation[];
}

export interface SourceDatabase {
  name: string;
  /** It is template1. */
  isTemplate: boolean;
  collation: Collation;
  catalog: DatabaseCatalog | null;
  /** Why there is no catalog. */
  error: string | null;
}

interface SourceRole {
  name: string;
  /** Null if the user may not read pg_authid. */
  password: "scram" | "md5" | "none" | null;
}

/** The facts that the source and its copy share. */
export interface SourceData {
  /** The role postgres. Null if there is none. */
  admin: { isSuperuser: boolean; canLogIn: boolean } | null;
  /** Those that can log in. */
  roles: SourceRole[];
  databases: SourceDatabase[];
  /** The settings of ALTER ROLE ALL. */
  globalSettings: string[];
}

/** A node's own PostgreSQL. */
export interface Installation {
  node: string;
  glibc: string | null;
  /** Null without ICU. */
  icu: string | null;
  settings: ServerSetting[];
  loadedPrefixes: string[];
  /** Each installable or updatable version. */
  extensions: { name: string; version: string }[];
  /** Without their suffix. */
  libraries: string[];
  /** Of those that the source uses. */
  missingFiles: string[];
  missingLocales: string[];
  /** The locales in which it sorts the test strings differently than the source. */
  otherOrders: string[];
  /** The lines for TCP clients in the admin's pg_hba.conf. Null if it cannot be read. */
  hbaLines: string[] | null;
  /** Its own addresses, with their prefix lengths. */
  networks: string[];
}

export interface MoveIn {
  source: Source;
  server: SourceServer;
  data: SourceData;
  installation: Installation;
  /** As declared in the fleet file. */
  settings: Readonly<Record<string, string>>;
  clients: readonly string[];
}

/** The declarations that are needed for the application to work as it does on the source. */
export interface CarryOver {
  /** They are added to the declared ones. */
  settings: Record<string, string>;
  /** They replace the declared ones. Null if those can stay. */
  clients: string[] | null;
}

export interface Comparison extends CarryOver {
  /** The differences that no declaration removes. */
  findings: Finding[];
}
