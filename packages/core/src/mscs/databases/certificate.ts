/** The names in a pair's database certificate, and the paths of its files. */
import { declaredDirectory } from "../backups/managed.ts";
import type { MscsPolicy } from "../types.ts";
import { declaredDatabases } from "./declared.ts";

/** On every web host and node of a pair. Connection strings name it. */
export const databaseCaFile: string = `${declaredDirectory}/root.crt`;

/** In a database's own directory. It has the certificate and its key. */
export const serverCertificateFile = "server.pem";

export interface DatabaseSubject {
  /** The name that the replica verifies. */
  name: string;
  hostNames: string[];
  addresses: string[];
}

/** Null if the pair has no replicated database. */
export function databaseSubject(pair: MscsPolicy): DatabaseSubject | null {
  const resources = declaredDatabases(pair).flatMap(({ group }) => group.resources);
  if (resources.length === 0) return null;
  const hostNames = [
    // Older versions of node-postgres, such as 8.16, verify this name when they connect to an address.
    "localhost",
    ...pair.nodes.map(({ node }) => node),
    ...resources.flatMap((resource) => (resource.type === "networkName" ? resource.hostName : [])),
  ];
  const addresses = [
    ...pair.nodes.map(({ address }) => address),
    ...resources.flatMap((resource) => (resource.type === "ipAddress" ? resource.address : [])),
  ];
  return { name: pair.cluster, hostNames: sorted(hostNames), addresses: sorted(addresses) };
}

const sorted = (values: readonly string[]): string[] => [...new Set(values)].sort();
