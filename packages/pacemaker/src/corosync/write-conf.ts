/** Generates a pair's corosync.conf, which is identical on both nodes. */
import {
  consensusMs,
  hasReplicatedDatabase,
  type Links,
  linksOf,
  type MscsPolicy,
  pairTimeLimits,
  tokenMsMin,
} from "@bulkhead/core/mscs";

/**
 * The first line of every generated file. It distinguishes Bulkhead's files from an admin's, so it must not
 * change.
 */
export const corosyncConfHeader = "# Written by bulkhead-agent. Changes by hand are overwritten.";

/**
 * How often a token is retransmitted before it is considered lost. Corosync derives the idle token hold time
 * from this (180 ms with the default of 4, 68 ms with 10), and a new membership takes one hold time to
 * settle. crmsh also uses 10.
 */
const tokenRetransmits = 10;
/** The nodes get a new token timeout one after the other, so neither may hold the token for nearly as long as the shortest one. */
const holdMaxMs = 0.4 * tokenMsMin;
/** Up to this timeout, Corosync's own hold time is below that. */
const shortHoldTokenMs = 5_000;
/** qnetd accepts no heartbeat interval above 120 s. */
const witnessTimeoutMaxMs = 120_000;

/** In a split, the witness prefers the node on which this succeeds. The resource agent writes the file (ocf/replicated/term.sh). */
const voteForData = nested("heuristics", [
  "mode: sync",
  // Only while the resource agent has set the mode to `on`.
  "interval: 1000",
  'exec_data: /bin/sh -c "ls /run/resource-agents/bulkhead-*.d/vote"',
]);

interface ConfOptions {
  logs?: string;
  links?: Links;
  /** Set only while the token changes. */
  formerTokensMs?: readonly number[] | undefined;
}

/**
 * `evicted` is a node in the policy that is currently not a member, or null. `logs` must be an existing
 * directory, or Corosync does not start. `links` differs from the policy only while the pair is migrating to
 * new links.
 */
export function corosyncConf(
  policy: MscsPolicy,
  evicted: string | null = null,
  { logs = "/var/log/corosync", links = linksOf(policy), formerTokensMs = [] }: ConfOptions = {},
): string {
  const nodes = policy.nodes
    .map((node, place) => ({ ...node, addresses: links.map((link) => link?.[place] ?? null) }))
    .filter(({ node }) => node !== evicted);
  const tokenMs = Math.max(tokenMsMin, policy.tokenMs);
  return [
    corosyncConfHeader,
    block("totem", [
      "version: 2",
      `cluster_name: ${policy.cluster}`,
      "transport: knet",
      "crypto_cipher: aes256",
      "crypto_hash: sha256",
      `token: ${tokenMs}`,
      `consensus: ${consensusMs(tokenMs)}`,
      `token_retransmits_before_loss_const: ${tokenRetransmits}`,
      ...(tokenMs > shortHoldTokenMs ? [`hold: ${holdMaxMs}`] : []),
      ...pingLines(links, [...formerTokensMs, tokenMs]),
    ]),
    block("nodelist", nodes.flatMap(nodeLines)),
    block("quorum", ["provider: corosync_votequorum", ...quorumLines(policy, nodes.length)]),
    block("logging", ["to_logfile: yes", `logfile: ${logs}/corosync.log`, "to_syslog: yes", "timestamp: on"]),
    "",
  ].join("\n");
}

/**
 * Ping timers that suit all of the tokens. After a pause, a link is up again within 0.4 tokens instead of Corosync's 0.75, which makes up
 * for the short consensus timeout (docs/internals/decisions/0010).
 */
function pingLines(links: Links, tokensMs: readonly number[]): string[] {
  const timers = [
    `knet_ping_interval: ${Math.floor(Math.min(...tokensMs) / 5)}`,
    `knet_ping_timeout: ${Math.floor(Math.max(...tokensMs) / 2)}`,
    "knet_pong_count: 1",
  ];
  return links.flatMap((link, number) =>
    link === null ? [] : nested("interface", [`linknumber: ${number}`, ...timers]),
  );
}

/**
 * The tokens other than `tokenMs` that a running Corosync still follows: that of its generated file, and those behind its ping
 * timeouts. Agents up to 0.4 left the previous token's timers on one node.
 */
export function formerTokens(tokenMs: number, text: string, pingTimeoutsMs: readonly number[]): number[] {
  const listedMs = Number(/^ {2}token: (\d+)$/m.exec(text)?.[1] ?? tokenMsMin);
  const stale = pingTimeoutsMs.filter((ms) => ms !== Math.floor(tokenMs / 2)).map((ms) => 2 * ms);
  return listedMs === tokenMs ? stale : [listedMs, ...stale];
}

/** The part of a generated corosync.conf that qdevice reads only at startup, or an empty string if there is none. */
export function deviceSettings(text: string): string {
  const device = /^  device \{[\s\S]*?^  \}/m.exec(text)?.[0] ?? "";
  return device.replace(/^ {4}heuristics \{[\s\S]*?^ {4}\}\n/m, "");
}

interface ListedNode {
  node: string;
  nodeId: number;
  /** Indexed by link number. Null if the link does not exist. */
  addresses: (string | null)[];
}

/** Parses the nodes from a generated corosync.conf. */
export function listedNodes(text: string): ListedNode[] {
  const nodes = [...text.matchAll(/^  node \{\n([\s\S]*?)^  \}/gm)].map(([, lines = ""]) => lines);
  return nodes.map((lines) => {
    const value = (key: string) => new RegExp(`^ *${key}: (.+)$`, "m").exec(lines)?.[1] ?? null;
    const addresses = [value("ring0_addr"), value("ring1_addr")];
    return { node: value("name") ?? "", nodeId: Number(value("nodeid")), addresses };
  });
}

/** knet carries heartbeats on both links at once and uses one that works. */
function nodeLines(node: ListedNode): string[] {
  return nested("node", [
    `name: ${node.node}`,
    `nodeid: ${node.nodeId}`,
    ...node.addresses.flatMap((address, link) => (address === null ? [] : [`ring${link}_addr: ${address}`])),
  ]);
}

/**
 * Without a witness, both sides of a split pair have quorum, so only fencing prevents split-brain.
 * `wait_for_all` at least stops a node that starts alone from taking over while its peer is running but
 * unreachable.
 */
function quorumLines({ witness, tokenMs, groups }: MscsPolicy, nodes: number): string[] {
  const preference = groups.some(hasReplicatedDatabase) ? voteForData : [];
  if (witness !== null) return nested("device", [...witnessLines(witness.address, tokenMs), ...preference]);
  return nodes === 2 ? ["two_node: 1", "wait_for_all: 1"] : [];
}

/** `tls: required` makes both ends reject an unauthenticated connection. */
function witnessLines(address: string, tokenMs: number): string[] {
  const timeoutMs = Math.min(Math.max(tokenMsMin, tokenMs), witnessTimeoutMaxMs);
  return [
    "model: net",
    "votes: 1",
    `timeout: ${timeoutMs}`,
    `sync_timeout: ${pairTimeLimits(timeoutMs).witnessSync}`,
    ...nested("net", [`host: ${address}`, "algorithm: ffsplit", "tls: required"]),
  ];
}

function block(name: string, lines: string[]): string {
  return nested(name, lines).join("\n");
}

function nested(name: string, lines: string[]): string[] {
  return [`${name} {`, ...lines.map((line) => `  ${line}`), "}"];
}
