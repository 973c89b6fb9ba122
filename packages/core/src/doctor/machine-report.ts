/** The argument and the response of `node.inspect`. */
import * as z from "zod";
import { count, longValue, name, rows, sentence } from "../fleet/schema-parts.ts";

const unitName = z.string().min(1).max(256);

export const machineQuery = z.object({
  /** Units that must start at boot. */
  units: rows(unitName),
  /** Packages whose update restarts the cluster. */
  packages: rows(name),
  /** The port ranges of a host's rules. Their servers are reported, and all other TCP servers, which may be backends. */
  ports: rows(z.tuple([count, count])),
  /** An address of the interface that forwards frames to other hosts. */
  forwardsFrom: name.optional(),
  /** The data directories of PostgreSQL. */
  directories: rows(longValue).optional(),
});
export type MachineQuery = z.infer<typeof machineQuery>;

const bootUnit = z.object({
  unit: unitName,
  /** As `systemctl is-enabled` prints it. */
  state: name,
  /** Also true if another unit or a socket starts it. Null if systemd does not decide it, as for a container. */
  startsAtBoot: z.boolean().nullable(),
});
export type BootUnit = z.infer<typeof bootUnit>;

const listeningServer = bootUnit.extend({
  protocol: z.enum(["tcp", "udp"]),
  address: name,
  port: count,
  program: name,
});
export type ListeningServer = z.infer<typeof listeningServer>;

const automaticUpdates = z.object({
  tool: z.enum(["unattended-upgrades", "dnf-automatic"]),
  timer: unitName,
  reboots: z.boolean(),
  /** The packages of the query that it may update. */
  packages: rows(name),
});
export type AutomaticUpdates = z.infer<typeof automaticUpdates>;

/** Each part can fail alone. */
const part = <T extends z.ZodType>(value: T) => z.union([z.object({ error: sentence }), z.object({ value })]);
export type ReportPart<T> = { value: T } | { error: string };

export const machineReport = z.object({
  units: part(rows(bootUnit)),
  servers: part(rows(listeningServer)),
  disks: part(
    rows(
      z.object({
        path: longValue,
        totalBytes: count,
        freeBytes: count,
        totalInodes: count,
        freeInodes: count,
      }),
    ),
  ),
  /** Whether a time service keeps the clock in sync. */
  clock: part(z.boolean()),
  /** Null if the kernel tracks no connections. `evicted` counts the entries that a full table has dropped since the boot. */
  conntrack: part(z.object({ entries: count, max: count, evicted: count }).nullable()),
  /** Null if nothing installs updates automatically. */
  updates: part(automaticUpdates.nullable()),
  /** The pauses that Corosync or the heartbeat thread logged in the last 30 days. */
  pauses: part(rows(z.object({ at: count.max(8.64e15), ms: count }))),
  /** The NICs that merge received frames (LRO). If the agent cannot tell, those whose driver does by default. Since 0.5, like `selinux`. */
  merging: part(rows(z.object({ nic: name, isCertain: z.boolean() }))).optional(),
  /** Null unless SELinux is enforcing. `domain` and `type` are SELinux types. The denials are those of the last day. */
  selinux: part(
    z
      .object({
        labels: rows(z.object({ path: longValue, type: name })),
        denials: rows(z.object({ domain: name, type: name, text: sentence })),
      })
      .nullable(),
  ).optional(),
});
export type MachineReport = z.infer<typeof machineReport>;
export type ReportValue<K extends keyof MachineReport> = Extract<
  MachineReport[K],
  { value: unknown }
>["value"];
