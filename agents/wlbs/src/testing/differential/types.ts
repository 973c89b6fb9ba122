/** The terms of the differential test, which runs a configuration under keepalived and under its import. */
import type { NodePolicy } from "@bulkhead/core/plan";

/** `x` and `y` are LVS directors. */
export const machineNames = ["a", "b", "c", "x", "y"] as const;
export type Name = (typeof machineNames)[number];

export const addressOf = (name: Name): string => `10.20.0.${machineNames.indexOf(name) + 1}`;
export const vip = "10.20.0.100";

export type Event =
  | `${Name} ${"boots" | "dies"}`
  | `${Name} ${"fails" | "passes"} ${"app" | "disk"}`
  | `${Name} ${"loses" | "regains"} ${"eth0" | "eth1"}`
  | `${Name} ${"stops" | "starts"} worker`;

/** A known difference. The test fails unless it occurs exactly like this, and the import warns about it. */
export interface Difference {
  /** Who serves under Bulkhead. */
  serves?: string;
  /** The hooks that run under Bulkhead. */
  hooks?: string;
  when?: "sooner" | "later";
  /** A part of the configuration's line, and a part of the warning for that line. */
  warning: [line: string, text: string];
}

/** `serves` is who serves under keepalived afterward: "a", "a+b" or "none" for each virtual IP, separated by spaces. */
export type Step = [events: Event | Event[], serves: string, difference?: Difference];

export interface Case {
  name: string;
  /** Each machine's keepalived.conf. Machines without one are real servers. */
  files: Partial<Record<Name, string>>;
  steps: Step[];
  vips?: string[];
  isUdp?: true;
  /** Keeps the imported heartbeat, with which a stall of the test machine for 2 s is a failover. */
  hasDefaultHeartbeat?: true;
  /** Also runs without `--long`. */
  isQuick?: true;
}

/** What runs on a machine besides its service. */
export type Software =
  | { kind: "keepalived"; config: string }
  | { kind: "agent"; program: string; policy: NodePolicy }
  | { kind: "real server" }
  | { kind: "nothing" };

export type Request =
  { event: Event; software: Software } | { vips: string[]; clients: number; isUdp: boolean };

export interface Observation {
  /** By virtual IP and client: the machine that replied, or "none". */
  replies: string[][];
  /** By machine: the arguments of the hooks that ran since the last observation. */
  hooks: Partial<Record<Name, string[]>>;
}
