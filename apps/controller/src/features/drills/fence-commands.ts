/** The commands with which a drill inspects and uses a pair's fencing. */
import { judgeWiring, type WiringVerdict } from "@bulkhead/core/drills";
import type { FenceReport, FenceWiring, MscsPolicy } from "@bulkhead/core/mscs";
import { readFenceReport, readFenceWiring } from "@bulkhead/protocol";
import { type NodeCommandOptions, oneLine } from "../patching/node-commands.ts";

type Options = Pick<NodeCommandOptions, "hub">;

export async function checkWiring(options: Options, { cluster, nodes }: MscsPolicy): Promise<WiringVerdict> {
  const answers = nodes.map(async ({ node }): Promise<[string, FenceWiring | null]> => {
    const { data } = await options.hub.command({ node, verb: "mscs.wiring", args: {}, timeoutMs: 25_000 });
    const read = readFenceWiring(data);
    if (!read.ok) return [node, null];
    return [node, { ...read.value, targets: read.value.targets.map((labels) => labels.map(oneLine)) }];
  });
  return judgeWiring(cluster, new Map(await Promise.all(answers)));
}

/** Null without a valid answer. The timeout is short, because the drill must react if that node has failed. */
export async function askAboutFencing(
  { hub }: Options,
  node: string,
  id: string,
): Promise<FenceReport | null> {
  const { data } = await hub.command({ node, verb: "mscs.fence", args: { id }, timeoutMs: 3_000 });
  const read = readFenceReport(data);
  return read.ok ? { ...read.value, error: oneLine(read.value.error) } : null;
}
