/**
 * Reads a pair's live state on this node: Pacemaker's status (crm_mon and the CIB), Corosync's links and
 * votes, and the connection to the witness. Never rejects; the state of an unresponsive component is reported
 * as unknown.
 */

import { networkInterfaces } from "node:os";
import { errorText } from "@bulkhead/core/fleet";
import {
  type ClusterView,
  type CrmMonData,
  type CrmMonFailure,
  type MscsPolicy,
  type NetworkView,
  networksOf,
  pairTimeLimits,
  toClusterView,
  unresponsiveView,
  type WitnessView,
} from "@bulkhead/core/mscs";
import type { Execute } from "@bulkhead/runtime/machine";
import { type CibFacts, cibFactsReader } from "../cib/facts.ts";
import { type LinkState, readCfgTool } from "../corosync/cfgtool.ts";
import { isForced } from "../corosync/forced-quorum.ts";
import { type QdeviceState, readQdeviceTool } from "../corosync/qdevice-tool.ts";
import { type QuorumState, readQuorumTool } from "../corosync/quorum-tool.ts";
import { createFullReasonLookup } from "./full-reason.ts";
import { type LastPoll, withDetails } from "./group-details.ts";
import { createSharedReasons } from "./shared-reasons.ts";
import { createStatusReader, type StatusReader } from "./status-reader.ts";

const emptyFacts: CibFacts = { epoch: null, halted: [], pinned: [], fenceTargets: {}, floating: [] };

export interface LiveReaderOptions {
  cluster: string;
  run: Execute;
  /** This node and its pair's policy. Without them, networks are not reported. */
  membership?: (() => { node: string; policy: MscsPolicy } | null) | undefined;
  /** Default: the addresses of interfaces that are up and have a carrier. */
  addresses?: () => string[];
}

interface CorosyncFacts {
  networks: NetworkView[];
  witness: WitnessView;
  isQuorumForced: boolean;
}

function withTimeLimit({ run, membership }: LiveReaderOptions): Execute {
  return (program, args, options) => {
    const timeoutMs = pairTimeLimits(membership?.()?.policy.tokenMs ?? 0).tool;
    return run(program, args, { timeoutMs, ...options });
  };
}

export function createLiveReader(given: LiveReaderOptions) {
  const options = { ...given, run: withTimeLimit(given) };
  const wholeReasons = createFullReasonLookup();
  let corosync: CorosyncFacts = {
    networks: [],
    witness: { votes: null, isTls: null, why: null },
    isQuorumForced: false,
  };
  let last: LastPoll = { view: null, gates: [] };

  const readFacts = factsKeeper(options.run);
  const readStatus = createStatusReader(options.run);
  const sharedReasons = createSharedReasons(options.run);
  let newest: Promise<ClusterView> | null = null;

  async function readPacemaker(): Promise<ClusterView> {
    const sources = { ...options, wholeReasons, sharedReasons, readFacts, readStatus };
    const poll = await readView(sources, corosync, last);
    last = poll;
    return poll.view;
  }

  function read(): Promise<ClusterView> {
    newest = readPacemaker();
    return newest;
  }

  return {
    /**
     * Reads Pacemaker's state. If Pacemaker is not responding, all states are unknown and the view gives the
     * reason.
     */
    read,
    newestRead: (): Promise<ClusterView> | null => newest,
    /** Like `read`, but also queries Corosync for links, votes and the witness. */
    async readAll() {
      corosync = await readCorosync(options);
      return read();
    },
  };
}

async function readView(
  {
    cluster,
    membership,
    wholeReasons,
    sharedReasons,
    readFacts,
    readStatus,
  }: LiveReaderOptions & {
    readStatus: StatusReader;
    readFacts(): Promise<CibFacts>;
    wholeReasons: ReturnType<typeof createFullReasonLookup>;
    sharedReasons: ReturnType<typeof createSharedReasons>;
  },
  corosync: CorosyncFacts,
  last: LastPoll,
): Promise<LastPoll & { view: ClusterView }> {
  try {
    const facts = readFacts();
    const [cib, data] = await Promise.all([facts, readStatus(facts)]);
    const node = membership?.()?.node ?? "";
    data.failures.push(...unlistedProbes(data, cib));
    const withReasons = await wholeReasons([...data.failures, ...(data.warnings ?? [])], node);
    const failures = await sharedReasons(data, withReasons.splice(0, data.failures.length), node);
    const view = toClusterView(
      { ...data, failures, warnings: withReasons },
      {
        cluster,
        ...corosync,
        witnessVotes: corosync.witness.votes,
        cibEpoch: cib.epoch,
        halted: cib.halted,
        fenceTargets: cib.fenceTargets,
        hasWatchdog: cib.hasWatchdog === true,
      },
    );
    const detailed = {
      ...view,
      isQuorumForced: corosync.isQuorumForced,
      ...(cib.epoch === null ? {} : { floating: cib.floating }),
      groups: view.groups.map((group) => withDetails(group, { cib, data, last })),
    };
    return { view: detailed, gates: (data.gates ?? []).map(({ id }) => id) };
  } catch (error) {
    // Networks and votes come from Corosync, which may still be healthy.
    const witnessVotes = corosync.witness.votes;
    const unknown = unresponsiveView(cluster, unresponsiveReason(error), last.view);
    return { view: { ...unknown, ...corosync, witnessVotes }, gates: last.gates };
  }
}

/** Failed probes that crm_mon did not list. Older Pacemaker versions do list them. */
function unlistedProbes({ failures }: CrmMonData, { failedProbes = [] }: CibFacts): CrmMonFailure[] {
  return failedProbes.filter(
    (probe) => !failures.some(({ node, resource }) => node === probe.node && resource === probe.resource),
  );
}

function unresponsiveReason(error: unknown): string {
  const message = errorText(error);
  return `Pacemaker is not responding on this node; services may still be running. ${message}`;
}

/** If the CIB cannot be read, clones stay in their groups, or a group would seem to have lost its resources. */
function factsKeeper(run: Execute): () => Promise<CibFacts> {
  const parse = cibFactsReader();
  let facts = emptyFacts;
  return async () => {
    const done = await run("cibadmin", ["--query"]).catch(() => null);
    const { cloneGroups = {}, dualPrimaries = [] } = facts;
    facts = done?.code === 0 ? parse(done.stdout) : { ...emptyFacts, cloneGroups, dualPrimaries };
    return facts;
  };
}

async function readCorosync(options: LiveReaderOptions): Promise<CorosyncFacts> {
  const { run } = options;
  const [quorum, links, witness] = await Promise.all([readQuorum(run), readLinks(run), readQdevice(run)]);
  const node = options.membership?.()?.node ?? "this node";
  const isQuorumForced = quorum?.isForced === true;
  return {
    networks: networks(options, quorum, links),
    witness: isQuorumForced ? suspendedWitness : witnessView(quorum, witness, node),
    isQuorumForced,
  };
}

const suspendedWitness: WitnessView = {
  votes: false,
  isTls: null,
  why: "quorum is forced until it is reachable again",
};

function networks(
  { membership, addresses = localAddresses }: LiveReaderOptions,
  quorum: QuorumState | null,
  links: LinkState[],
): NetworkView[] {
  const known = membership?.() ?? null;
  if (known === null) return [];
  const peer = known.policy.nodes.find(({ node }) => node !== known.node)?.nodeId;
  return networksOf(known.policy, {
    node: known.node,
    links,
    addresses: addresses(),
    isPeerMember: quorum === null || peer === undefined ? null : quorum.members.includes(peer),
  });
}

/** Node.js lists only interfaces that are up and have a carrier. */
function localAddresses(): string[] {
  return Object.values(networkInterfaces()).flatMap((rows) => (rows ?? []).map(({ address }) => address));
}

/** The vote determines the state. The connection status only explains a missing vote. */
function witnessView(quorum: QuorumState | null, qdevice: QdeviceState | null, node: string): WitnessView {
  const votes = quorum?.witnessVotes ?? null;
  const isTls = qdevice?.isTls ?? null;
  if (votes !== false) return { votes, isTls, why: null };
  if (qdevice === null)
    return {
      votes,
      isTls,
      why: `corosync-qdevice is not responding on ${node}; see journalctl -u corosync-qdevice there`,
    };
  if (!qdevice.isConnected) {
    const why = `${node} cannot connect to it (state: ${qdevice.state.toLowerCase()}). It is down, unreachable, or rejecting the certificate`;
    return { votes, isTls, why };
  }
  return { votes, isTls, why: "The witness is connected but is voting for the other node" };
}

/**
 * The tool exits with 2 without quorum, but still prints its full output. Returns null if Corosync is not
 * responding.
 */
export async function readQuorum(run: Execute): Promise<(QuorumState & { isForced: boolean }) | null> {
  const done = await run("corosync-quorumtool", ["-s"]).catch(() => null);
  if (done === null || !done.stdout.includes("Membership information")) return null;
  return { ...readQuorumTool(done.stdout), isForced: await isForced(run, done.stdout) };
}

export async function readLinks(run: Execute): Promise<LinkState[]> {
  const done = await run("corosync-cfgtool", ["-n"]).catch(() => null);
  return readCfgTool(done?.stdout ?? "");
}

export async function readQdevice(run: Execute): Promise<QdeviceState | null> {
  const done = await run("corosync-qdevice-tool", ["-s", "-v"]).catch(() => null);
  return readQdeviceTool(done?.stdout ?? "");
}
