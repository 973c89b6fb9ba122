/** The settings that `init` and the doctor propose for a database's machines. PostgreSQL's defaults suit a machine with 512 MB. */
import type { Tunable } from "../schema-parts.ts";

const mb = 2 ** 20;

const sizeText = (megabytes: number): string =>
  megabytes % 1024 === 0 ? `${megabytes / 1024}GB` : `${megabytes}MB`;

/** In megabytes, rounded down to a step that suits the size. */
function share(bytes: number, part: number, [least, most]: [number, number]): number {
  const exact = (bytes * part) / mb;
  const step = 2 ** Math.max(6, Math.floor(Math.log2(exact)) - 3);
  return Math.min(Math.max(Math.floor(exact / step) * step, least), most);
}

/** `work_mem` and `max_connections` depend on the application, and not on the machine. */
const proposals: Record<string, (machine: Omit<Tunable, "chosen">) => string | null> = {
  shared_buffers: ({ memoryBytes }) => sizeText(share(memoryBytes, 1 / 4, [128, 65_536])),
  effective_cache_size: ({ memoryBytes }) =>
    sizeText(share(memoryBytes, 3 / 4, [128, Number.POSITIVE_INFINITY])),
  // Each autovacuum worker may use as much.
  maintenance_work_mem: ({ memoryBytes }) => sizeText(share(memoryBytes, 1 / 32, [64, 1024])),
  // A node replays this much after a crash, so the limit is modest.
  max_wal_size: ({ freeBytes }) => sizeText(share(freeBytes, 1 / 16, [256, 4096])),
  shared_preload_libraries: ({ hasStatements }) => (hasStatements ? "pg_stat_statements" : null),
  log_min_duration_statement: () => "1s",
  // The parameters of a slow statement are the users' data.
  log_parameter_max_length: () => "0",
  log_lock_waits: () => "on",
};

/** The values that a new cluster has. `initdb` writes the first two into postgresql.conf. */
const initial = new Map([
  ["shared_buffers", "128MB"],
  ["max_wal_size", "1GB"],
  ["maintenance_work_mem", "64MB"],
  ["effective_cache_size", "4GB"],
  ["shared_preload_libraries", ""],
]);

export const tunedSettings: readonly string[] = Object.keys(proposals);

/** Those of the proposed settings that an admin has set in these assignments. */
export function chosenSettings(assignments: readonly (readonly [name: string, value: string])[]): string[] {
  return tunedSettings.filter((name) =>
    assignments.some(([set, value]) => set === name && value !== initial.get(name)),
  );
}

/** Either node can be the primary, so the smaller one counts. A declared setting would override an admin's own, so that is left out. */
export function proposeSettings(machines: readonly Tunable[]): Record<string, string> {
  const smallest = {
    memoryBytes: Math.min(...machines.map(({ memoryBytes }) => memoryBytes)),
    freeBytes: Math.min(...machines.map(({ freeBytes }) => freeBytes)),
    hasStatements: machines.every(({ hasStatements }) => hasStatements),
  };
  const isChosen = (name: string): boolean => machines.some(({ chosen }) => chosen.includes(name));
  return Object.fromEntries(
    Object.entries(proposals).flatMap(([name, propose]) => {
      const value = propose(smallest);
      const isNeedless = name === "log_parameter_max_length" && isChosen("log_min_duration_statement");
      return value === null || value === initial.get(name) || isChosen(name) || isNeedless
        ? []
        : [[name, value]];
    }),
  );
}
