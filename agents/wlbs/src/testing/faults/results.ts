/** The parts of the fault scenarios' output that `faults.lab.test.ts` asserts on. */

type AcceptCounts = Record<string, number>;

interface CheckResult {
  same: number;
  of: number;
}

interface ReportedProblem {
  text: string;
  cure: string;
  evidence: string[];
  tookMs: number;
}

export interface ScenarioResults {
  machine: HostFaultResults;
  segment: NetworkFaultResults;
  leaving: Record<string, CleanupResult>;
  kinds: TrafficResults;
}

interface FaultResult {
  finding: ReportedProblem;
  onHost2: number;
  during: AcceptCounts;
  after: AcceptCounts;
  held: CheckResult;
}

interface InterfaceMoveResult {
  held: CheckResult;
  after: AcceptCounts;
}

interface RestoreResult {
  warning: string;
  backMs: number;
  held: CheckResult;
  after: AcceptCounts;
}

interface DiskFaultResult {
  answer: { code: string };
  complaint: string;
  during: AcceptCounts;
  after: AcceptCounts;
}

export interface HostFaultResults {
  link: FaultResult;
  "link, with lasting connections": Pick<FaultResult, "onHost2" | "held" | "after">;
  deleted: FaultResult;
  "address gone": FaultResult;
  "port of a bridge": FaultResult;
  renamed: InterfaceMoveResult;
  "renamed back": InterfaceMoveResult;
  bridged: InterfaceMoveResult;
  "DNAT on a bridge": InterfaceMoveResult;
  "moved while the agent was down": InterfaceMoveResult;
  "virtual IP removed": { backMs: number[] };
  "nft gone at start": Omit<FaultResult, "held" | "onHost2"> & { lastError: string };
  "nft fails": FaultResult;
  "nft hangs": FaultResult;
  flushed: RestoreResult;
  "table gone": RestoreResult;
  "different layout": RestoreResult;
  "partly deleted": RestoreResult;
  "unrelated table": { untouched: boolean; held: CheckResult; after: AcceptCounts };
  "full disk": DiskFaultResult;
  "read-only disk": DiskFaultResult;
  "stopped process": { held: CheckResult };
  memory: { complaint: string; held: CheckResult; after: AcceptCounts };
  answers: { connections: number; twice: number; refused: number };
}

interface IntruderResult {
  finding: ReportedProblem;
  own: { kind: string }[];
  isAdmitted: boolean;
  held: CheckResult;
}

interface FirewallResult {
  findings: ReportedProblem[];
  /** The number of distinct epochs during the scenario. */
  epochs: number;
  during: AcceptCounts;
  held: CheckResult;
}

export interface NetworkFaultResults {
  "duplicate host id": IntruderResult;
  forged: IntruderResult;
  "unknown key": IntruderResult;
  filtered: { findings: ReportedProblem[]; onThird: unknown };
  "duplicate vip": { found: ReportedProblem; bothMs: number };
  split: { sides: ReportedProblem[]; held: CheckResult };
  "firewall on one": FirewallResult;
  "firewall on all": FirewallResult;
  "port closed on one": FirewallResult;
  "starts behind a firewall": { wasAlone: boolean; held: CheckResult };
  "clock jumps": { stale: number[]; isSaid: boolean; takers: AcceptCounts };
  "wrong clock": { isSaid: boolean };
  after: { takers: AcceptCounts };
  answers: { connections: number; twice: number; refused: number };
}

interface CleanupResult {
  during: number;
  stopped: string[];
  released: string[];
  killed: number;
  releasedLater: string[];
}

interface TrafficResults {
  sticky: { clients: number; moved: string[]; movedPlain: number; again: string[] };
  fragments: { datagrams: number; whole: number; hosts: number };
}
