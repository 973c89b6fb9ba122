/**
 * A database's requirements. Only the primary can read them, so it passes them to the standby in a private node
 * attribute. Pacemaker keeps those out of the CIB, so they never start a transition.
 */
import { type Execute, logStamp, maxStampAgeMs } from "@bulkhead/pacemaker";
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

/** Asks Pacemaker only if the needs or its log have changed. */
export function attributeExchange(run: Execute, place: { node: string; id: string }): Exchange {
  const exchange = exchangeNow(run, place);
  let last: { key: string; atMs: number; peer: Needs | null } | null = null;
  return async (own) => {
    const [stamp, atMs] = [logStamp(), performance.now()];
    const key = JSON.stringify([stamp, own]);
    if (stamp === null || last?.key !== key || atMs - last.atMs >= maxStampAgeMs)
      last = { key, atMs, peer: await exchange(own) };
    return last.peer;
  };
}

function exchangeNow(run: Execute, { node, id }: { node: string; id: string }): Exchange {
  const name = ["--name", `bulkhead-postgres-${id}`];
  return async (own) => {
    // This fails while the attribute is unset or Pacemaker is down.
    const { stdout } = await run("attrd_updater", [...name, "--query", "--all"]);
    const values = [...stdout.matchAll(/value="([\w-]+)"/g)].map(([, value = ""]) => value);
    const value = Buffer.from(JSON.stringify({ node, needs: own })).toString("base64url");
    if (own !== null && !values.includes(value))
      await run("attrd_updater", [...name, "--private", "--update", value]);
    const peer = values
      .map(
        (text) =>
          JSON.parse(Buffer.from(text, "base64url").toString()) as { node: string; needs: Partial<Needs> },
      )
      .find((item) => item.node !== node);
    return peer ? { ...noNeeds, ...peer.needs } : null;
  };
}
