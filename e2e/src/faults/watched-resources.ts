/** The resources that must never be active on both nodes of the lab's pair at the same time. */

/** Mount points of the shared disks. */
export const mounts = { "disk sql": "/srv/sql", "disk queue": "/srv/queue" } as const;
/** The groups' IP addresses. */
export const addresses = { "address sql": "10.77.0.50", "address queue": "10.77.0.51" } as const;

/** `primary` is a PostgreSQL server that accepts writes. */
export type WatchedResource =
  keyof typeof mounts | keyof typeof addresses | "postgres" | "primary" | "mosquitto";

export const watchedNames: readonly WatchedResource[] = [
  "disk sql",
  "disk queue",
  "address sql",
  "address queue",
  "postgres",
  "primary",
  "mosquitto",
];

/** The report that the watcher prints on exit. */
export interface WatchReport {
  looks: number;
  longestPauseMs: number;
  seen: { at: number; node: string; thing: string; held: boolean }[];
  /** Moments at which a resource was active on both nodes. */
  doubles: { at: number; thing: string }[];
}
