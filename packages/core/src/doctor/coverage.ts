/** The outcome of each fault for each kind of service. The reference, the doctor and the slices `coverage-*` read this table. */
import type { ResourceTypeName } from "../mscs/index.ts";

export const faults = ["dead", "hung", "stalled disk", "full disk", "lossy link", "replaced code"] as const;
export type Fault = (typeof faults)[number];

export type Outcome = "recovered" | "reported" | "not detected";

/** The outcome that is certain without a probe, and with a suitable one. Null if the fault cannot happen. */
export type Cell = readonly [plain: Outcome, probed: Outcome] | null;

const recovered: Cell = ["recovered", "recovered"];
const reported: Cell = ["reported", "reported"];
const undetected: Cell = ["not detected", "not detected"];
const probeRecovers: Cell = ["not detected", "recovered"];
const probeReports: Cell = ["not detected", "reported"];

export type ServiceKind = "portRule" | ResourceTypeName;

/** In the order of `faults`. */
export const coverage: Record<ServiceKind, readonly [Cell, Cell, Cell, Cell, Cell, Cell]> = {
  portRule: [["reported", "recovered"], probeRecovers, reported, reported, recovered, reported],
  ipAddress: [recovered, null, null, null, null, null],
  networkName: [recovered, null, null, null, null, null],
  filesystem: [recovered, null, reported, reported, null, null],
  drbd: [recovered, null, undetected, null, undetected, null],
  nfsShare: [recovered, undetected, reported, reported, reported, null],
  smbShare: [recovered, recovered, reported, reported, reported, reported],
  printSpooler: [recovered, probeRecovers, reported, reported, probeReports, reported],
  genericService: [recovered, probeRecovers, reported, reported, probeReports, reported],
  genericApplication: [recovered, probeRecovers, reported, reported, probeReports, reported],
  genericScript: [recovered, probeRecovers, reported, reported, probeReports, reported],
  timeService: [recovered, probeRecovers, null, null, undetected, reported],
  ocf: [recovered, probeRecovers, reported, reported, probeReports, probeReports],
  postgresql: [recovered, recovered, reported, reported, reported, reported],
  replicatedPostgresql: [recovered, recovered, recovered, recovered, reported, reported],
  messageQueue: [recovered, recovered, reported, reported, reported, reported],
};

export function cellOf(kind: ServiceKind, fault: Fault): Cell {
  return coverage[kind][faults.indexOf(fault)] ?? null;
}
