/** Adds CPU, memory, disks and updates to the nodes that a command prints. */
import type { NodeUsage } from "@bulkhead/api";
import type { Session } from "../session.ts";

/** Looks up a node's usage. Without `name`, all nodes are asked. */
export async function fetchUsage(session: Session, name?: string): Promise<(node: string) => NodeUsage> {
  const answers = await session.api().nodes.usage.query({ name });
  const byName = new Map(answers.map((each) => [each.name, each]));
  return (node) => byName.get(node) ?? { name: node, state: "no-answer", usage: null };
}
