/**
 * The data that each release stored, written by that release's own code in a lab (`e2e/src/fixtures`). A fixture has the controller's
 * backup, the nodes' files, and the release's own API responses to compare with. All keys and passwords in it are throwaway.
 */
import assert from "node:assert/strict";
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { gunzipSync } from "node:zlib";

export const fixturesDirectory = join(import.meta.dirname, "../fixtures");

/** The backup's passphrase, and the password of every user. */
export const fixturePassword = "throwaway test password";

/** The signing secret of the fleet's webhook. */
export const fixtureWebhookSecret = "throwaway-signing-secret";

export interface RecordedQuery {
  procedure: string;
  input?: unknown;
  result: unknown;
}

export interface ReleaseReport {
  /** When the backup was made, in epoch milliseconds. */
  at: number;
  /** An API token that the release issued. */
  token: string;
  /** The loopback port of the fleet's webhook. A test that starts the controller must listen there. */
  webhookPort: number;
  queries: RecordedQuery[];
}

export interface StoredNode {
  /** The generation that the node had applied, according to the controller. */
  generation: number;
  /** The text of each file, by its absolute path. */
  files: Record<string, string>;
  /** On a pair's node, the output of `cibadmin --query`. */
  cib?: string;
  /** Since 0.6.0, both nodes' replication records as `attrd_updater` prints them. */
  records?: string;
}

export const fixtureVersions = (): string[] => readdirSync(fixturesDirectory).sort();

export const backupOf = (version: string): string => join(fixturesDirectory, version, "controller.backup");

const readJson = (version: string, name: string): unknown =>
  JSON.parse(gunzipSync(readFileSync(join(fixturesDirectory, version, name))).toString());

export const reportOf = (version: string): ReleaseReport =>
  readJson(version, "report.json.gz") as ReleaseReport;

type StoredNodes = Record<"web-1" | "web-2" | "db-1" | "db-2" | "witness-1", StoredNode>;

export const nodesOf = (version: string): StoredNodes => readJson(version, "nodes.json.gz") as StoredNodes;

/** The content of a state file in `/var/lib/bulkhead`, as the release wrote it. Its first line is a checksum. */
export function storedJson<T>({ files }: StoredNode, name: string): T {
  const text = files[`/var/lib/bulkhead/${name}`];
  assert(text !== undefined, `The node has no ${name}.`);
  return JSON.parse(text.slice(text.indexOf("\n"))) as T;
}

/** Writes a node's files below `root`. */
export function unpackNode({ files }: StoredNode, root: string): void {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text, { mode: 0o600 });
  }
}
