/**
 * A database's requirements. Only the primary can read them, so it passes them to the standby in a private node
 * attribute. Pacemaker keeps those out of the CIB, so they never start a transition.
 */

import { logStamp, maxStampAgeMs } from "@bulkhead/pacemaker";
import type { Execute } from "@bulkhead/runtime";
import type { Include } from "./config-files.ts";

export interface CatalogNeeds {
  libraries: string[];
  /** Locales of the C library. */
  locales: string[];
  usesIcu: boolean;
}

export interface Needs extends CatalogNeeds {
  tablespaces: string[];
  /** The settings on a shared disk that can refer to local files. */
  settings: Record<string, string>;
  includes: Include[];
}

export const noNeeds: Needs = {
  libraries: [],
  locales: [],
  usesIcu: false,
  tablespaces: [],
  settings: {},
  includes: [],
};

/** Publishes this node's needs, if any, and returns the peer's, or null if they are unknown. */
export type Exchange = (own: Needs | null) => Promise<Needs | null>;

/** Repeats an answer of Pacemaker while the needs and its log are unchanged. */
export function attributeExchange(
  run: Execute,
  { node, id }: { node: string; id: string },
  readStamp: () => string | null = logStamp,
): Exchange {
  const name = ["--name", `bulkhead-postgres-${id}`];
  let last: { key: string; atMs: number; peer: Needs | null } | null = null;
  return async (own) => {
    const [stamp, atMs] = [readStamp(), performance.now()];
    const value = Buffer.from(JSON.stringify({ node, needs: own })).toString("base64url");
    const key = `${stamp} ${value}`;
    if (stamp !== null && last?.key === key && atMs - last.atMs < maxStampAgeMs) return last.peer;
    // This fails while the attribute is unset or Pacemaker is down.
    const { code, stdout } = await run("attrd_updater", [...name, "--query", "--all"]);
    const values = [...stdout.matchAll(/value="([\w-]+)"/g)].map(([, text = ""]) => text);
    const isPublished = own === null || values.includes(value);
    if (!isPublished) await run("attrd_updater", [...name, "--private", "--update", value]);
    const peer = peerNeeds(values, node);
    last = code === 0 && isPublished ? { key, atMs, peer } : null;
    return peer;
  };
}

function peerNeeds(values: readonly string[], node: string): Needs | null {
  const peer = values
    .map(
      (text) =>
        JSON.parse(Buffer.from(text, "base64url").toString()) as { node: string; needs: Partial<Needs> },
    )
    .find((item) => item.node !== node);
  return peer ? { ...noNeeds, ...peer.needs } : null;
}
