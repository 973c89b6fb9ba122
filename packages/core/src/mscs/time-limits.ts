/** The time limits of a pair, and of the commands and jobs that work on it. A long token timeout indicates slow machines. */
const ordinaryTokenMs = 3_000;

/** In milliseconds. `time-limits.test.ts` has the order that they must keep. */
export interface PairTimeLimits {
  /** Until a lost node or vote shows in a report. Corosync needs the token and consensus timeouts, and an adopted pair has the longer ones. */
  memberLoss: number;
  /**
   * How long Corosync waits for the witness's vote after a membership change. With the qdevice default of 30 s, a power loss causes an
   * outage of 6 to 14 s, because ffsplit waits for the witness to drop the dead peer. With three token timeouts it is about 3 s, and a node
   * that Corosync is still waiting for keeps its witness connection. The man page advises against changing it, hence this justification.
   */
  witnessSync: number;
  /** By then, the peer has noticed a node's reset, which takes the token and consensus timeouts. */
  resetNoticed: number;
  /** The recommended limit for a fence device that another level follows. */
  fenceAttempt: number;
  /** A fence device's start, or one of its checks. */
  deviceCheck: number;
  /** Until a new device must be able to replace the watchdog. */
  deviceHandover: number;
  /** One run of a tool that reads Pacemaker's or Corosync's state. */
  tool: number;
  /** An agent's answer to a query, which can need one run of a tool. */
  query: number;
  /** Until a node has begun a command, which can need a query. */
  commandBegin: number;
  /** Until an awaited command has ended. Stopping a database can be slow. */
  commandEnd: number;
  /** What a command's deadline allows for detection, scheduling and fencing, on top of the resources' own timeouts. */
  commandOverhead: number;
  /** How long the machines wait for each other during the port tests, which they run at the same time. */
  portTest: number;
  /** A machine's part of a validation. Fence device checks and address probes are slow. */
  validation: number;
  /**
   * How long the very first start waits for the peer's Corosync. Otherwise the first node to be ready would fence the other during its
   * setup. Later starts do not wait, because a dead peer must not delay them.
   */
  firstPeer: number;
  /** A cold start of Pacemaker takes 5 to 7 s, and several times that on a loaded machine. */
  pacemakerStart: number;
  /** Until the witness has accepted a deployment's policy. */
  witnessDeployment: number;
  /** Until a node has accepted a deployment's policy, and the same again until it is healthy. */
  nodeDeployment: number;
  /** After this time, the outage of a drill's hard step is a failure, and alerts. */
  drillFailover: number;
}

export function pairTimeLimits(tokenMs: number): PairTimeLimits {
  const scaled = (usualMs: number): number => Math.round(usualMs * Math.max(1, tokenMs / ordinaryTokenMs));
  const tokens = (count: number, leastMs = 0): number => Math.max(leastMs, count * tokenMs);
  return {
    memberLoss: Math.round(tokens(2.2)) + 2_000,
    witnessSync: tokens(3),
    resetNoticed: tokens(2),
    fenceAttempt: tokens(2, 10_000),
    deviceCheck: tokens(6, 30_000),
    deviceHandover: scaled(60_000),
    tool: tokens(2, 5_000),
    query: tokens(3, 15_000),
    commandBegin: tokens(4, 20_000),
    commandEnd: tokens(12, 60_000),
    commandOverhead: tokens(6, 30_000),
    portTest: scaled(6_000),
    validation: scaled(90_000),
    firstPeer: scaled(45_000),
    pacemakerStart: scaled(60_000),
    witnessDeployment: scaled(60_000),
    nodeDeployment: scaled(180_000),
    drillFailover: tokens(18, 180_000),
  };
}

/** Corosync's consensus timeout in a pair that Bulkhead has made (docs/internals/decisions/0010). A busy node needs the minimum. */
export const consensusMs = (tokenMs: number): number => Math.max(500, Math.round(tokenMs / 4));

/** For the settings of Pacemaker and systemd, which take whole seconds. */
export const limitSeconds = (name: keyof PairTimeLimits, tokenMs: number): number =>
  Math.ceil(pairTimeLimits(tokenMs)[name] / 1000);
