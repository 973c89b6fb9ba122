/** Joins each PostgreSQL resource of a pair with what its nodes report about it. */
import { possibleOwnersOf } from "../pacemaker/compile-group.ts";
import type { MscsGroup, MscsPolicy, MscsResource } from "../types.ts";
import { onNodes } from "../validation/facts.ts";
import type { PostgresFacts, Readiness } from "./facts.ts";

export type PostgresResource = Extract<MscsResource, { type: "postgresql" | "replicatedPostgresql" }>;
export type NodeServer = PostgresFacts & { node: string };
export type Reports = readonly { node: string; readiness?: Readiness | undefined }[];

export interface Servers {
  group: MscsGroup;
  resource: PostgresResource;
  isReplicated: boolean;
  all: NodeServer[];
  /** Undefined unless exactly one node reports that role. The reports can disagree during a move. */
  primary: NodeServer | undefined;
  standby: NodeServer | undefined;
}

export function postgresResources(pair: { groups: readonly MscsGroup[] }) {
  return pair.groups.flatMap((group) =>
    group.resources
      .filter((resource) => resource.type === "postgresql" || resource.type === "replicatedPostgresql")
      .map((resource) => ({ group, resource })),
  );
}

export function serversOf(policy: MscsPolicy, reports: Reports): Servers[] {
  return postgresResources(policy).map(({ group, resource }) => {
    const all = onNodes(reports, ({ readiness }) =>
      readiness?.postgres?.filter((facts) => facts.group === group.name && facts.resource === resource.name),
    );
    const [primary, standby] = [true, false].map((wanted) => {
      const found = all.filter(({ isPrimary }) => isPrimary === wanted);
      return found.length === 1 ? found[0] : undefined;
    });
    return { group, resource, isReplicated: resource.type === "replicatedPostgresql", all, primary, standby };
  });
}

/** The servers whose comparison still lacks a node's facts. */
export function uncomparedServers(policy: MscsPolicy, reports: Reports): Servers[] {
  const comparing = reports.filter(({ readiness }) => readiness?.postgres).map(({ node }) => node);
  const hidden = reports.flatMap(({ readiness }) => readiness?.hiddenPostgres ?? []);
  return serversOf(policy, reports).filter(
    ({ group, resource, isReplicated, all, primary, standby }) =>
      possibleOwnersOf(group, comparing).length === 2 &&
      !hidden.some((item) => item.group === group.name && item.resource === resource.name) &&
      // The standby of a shared disk has facts only once it has checked what a primary needs.
      (isReplicated ? !(primary && standby) : all.length < 2),
  );
}

export const labelOf = ({ group, resource }: NodeServer): string => `${group}/${resource}`;
