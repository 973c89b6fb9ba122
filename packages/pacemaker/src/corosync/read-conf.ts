/** Parses the nodes and the witness from a corosync.conf that Bulkhead did not write. */
import { corosyncConfHeader } from "./write-conf.ts";

export interface CorosyncSettings {
  cluster: string;
  /** Sorted by node ID. `name` is empty if the file does not set one. */
  nodes: { name: string; nodeId: number; addresses: string[] }[];
  /** The host of the quorum device (model net), or null if there is none. */
  witness: string | null;
  /** The value in the file. The running value can differ until the file is reloaded; see `readTokenMs`. */
  tokenMs: number;
}

/** Corosync's default since 3.1. */
export const defaultTokenMs = 3000;

/**
 * Returns null for a file that Bulkhead wrote, and for the package's example, whose only node is on loopback.
 */
export function readForeignCorosync(text: string): CorosyncSettings | null {
  if (text.includes(corosyncConfHeader)) return null;
  const root = readBlock(text.split("\n").map((line) => line.trim()));
  const [totem] = root.blocks.get("totem") ?? [];
  const [quorum] = root.blocks.get("quorum") ?? [];
  const nodes = (root.blocks.get("nodelist") ?? [])
    .flatMap((list) => list.blocks.get("node") ?? [])
    .map(readNode)
    .sort((a, b) => a.nodeId - b.nodeId);
  if (nodes.every((node) => node.addresses.every(isLoopback))) return null;
  const [device] = quorum?.blocks.get("device") ?? [];
  return {
    cluster: totem?.values.get("cluster_name") ?? "cluster",
    nodes,
    witness: device?.blocks.get("net")?.[0]?.values.get("host") ?? null,
    tokenMs: Number(totem?.values.get("token") ?? defaultTokenMs) || defaultTokenMs,
  };
}

/**
 * Parses `corosync-cmapctl -g runtime.config.totem.token` as milliseconds. Returns null for unexpected
 * output.
 */
export function readTokenMs(text: string): number | null {
  const value = /^runtime\.config\.totem\.token \(u32\) = (\d+)$/m.exec(text)?.[1];
  return value === undefined ? null : Number(value);
}

interface Block {
  values: Map<string, string>;
  blocks: Map<string, Block[]>;
}

/** Consumes `lines` up to the block's closing brace or the end of the file. */
function readBlock(lines: string[]): Block {
  const block: Block = { values: new Map(), blocks: new Map() };
  for (let line = lines.shift(); line !== undefined && line !== "}"; line = lines.shift()) {
    const opened = /^([\w.-]+)\s*\{$/.exec(line)?.[1];
    const [, name, value] = /^([\w.-]+)\s*:\s*(.*)$/.exec(line) ?? [];
    if (opened !== undefined)
      block.blocks.set(opened, [...(block.blocks.get(opened) ?? []), readBlock(lines)]);
    else if (name !== undefined && value !== undefined) block.values.set(name, value);
  }
  return block;
}

function readNode({ values }: Block): CorosyncSettings["nodes"][number] {
  const links = [...values]
    .filter(([name]) => /^ring\d_addr$/.test(name))
    .sort(([a], [b]) => (a < b ? -1 : 1));
  return {
    name: values.get("name") ?? "",
    nodeId: Number(values.get("nodeid") ?? 0) || 0,
    addresses: links.map(([, address]) => address),
  };
}

function isLoopback(address: string): boolean {
  return /^(127\.|::1$|localhost$)/.test(address);
}

/**
 * Detects the single-node loopback cluster that the Debian package starts. The name alone is not enough,
 * because a real cluster may have kept it.
 */
export function isExampleCluster(text: string): boolean {
  const addresses = [...text.matchAll(/^\s*ring\d_addr:\s*(\S+)/gm)];
  return (
    /^\s*cluster_name:\s*debian\s*$/m.test(text) && addresses.every(([, address]) => address === "127.0.0.1")
  );
}
