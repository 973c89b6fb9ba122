/** The services of a fleet file, and the links between them. */
import type { ServiceSettings } from "../fleet/index.ts";
import type { Intent } from "./types.ts";

export interface DeclaredService extends ServiceSettings {
  /** `CLUSTER/NAME`. */
  id: string;
  tier: "wlbs" | "mscs";
  cluster: string;
  name: string;
  isWorker?: true;
}

export function servicesIn({ wlbs, mscs }: Intent): DeclaredService[] {
  const declared = (
    tier: DeclaredService["tier"],
    cluster: string,
    services: Record<string, ServiceSettings>,
  ): DeclaredService[] =>
    Object.entries(services).map(([name, { uses, pgbouncer, outsideCheck }]) => ({
      id: `${cluster}/${name}`,
      tier,
      cluster,
      name,
      ...(uses && { uses }),
      ...(pgbouncer && { pgbouncer }),
      ...(outsideCheck !== undefined && { outsideCheck }),
    }));
  return [
    ...Object.entries(wlbs).flatMap(([cluster, { rules }]) => declared("wlbs", cluster, rules)),
    ...Object.entries(wlbs).flatMap(([cluster, { workers }]) =>
      declared("wlbs", cluster, workers ?? {}).map((worker) => ({ ...worker, isWorker: true as const })),
    ),
    ...Object.entries(mscs).flatMap(([cluster, { groups }]) => declared("mscs", cluster, groups)),
  ];
}

/** Returns the ID of a service for its name in any case, or undefined. */
export function serviceFinder(services: readonly DeclaredService[]): (name: string) => string | undefined {
  const exact = new Set(services.map(({ id }) => id));
  const folded = new Map(services.map(({ id }) => [id.toLowerCase(), id]));
  return (name) => (exact.has(name) ? name : folded.get(name.toLowerCase()));
}

/** Each service that uses others, with their IDs. Unknown names are omitted. */
export function linksIn(intent: Intent): Map<string, string[]> {
  const services = servicesIn(intent);
  const find = serviceFinder(services);
  return new Map(
    services.flatMap(({ id, uses }) =>
      uses ? [[id, [...new Set(uses.flatMap((name) => find(name) ?? []))]]] : [],
    ),
  );
}

/** The observers that the service names, as written. */
export function observersOf({ outsideCheck }: ServiceSettings): string[] {
  return (outsideCheck && outsideCheck.observers) || [];
}

/** The files that the service's outside check reads on its observers. */
export function observerFilesOf({ outsideCheck }: ServiceSettings): string[] {
  if (!outsideCheck) return [];
  const { https, postgresql } = outsideCheck;
  return [https?.authority.startsWith("/") ? https.authority : null, postgresql?.passwordFile].flatMap(
    (file) => file ?? [],
  );
}
