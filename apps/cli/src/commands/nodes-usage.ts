/** Adds CPU, memory, disks and updates to the nodes that a command prints. */
import type { NodeUsage } from "@bulkhead/api";
import { httpStatusOf } from "../failure.ts";
import type { Session } from "../session.ts";

/** Looks up a node's usage. Without `name`, all nodes are asked. */
export async function fetchUsage(session: Session, name?: string): Promise<(node: string) => NodeUsage> {
  const answers = await session
    .api()
    .nodes.usage.query({ name })
    .catch((error: unknown) => {
      // Controllers up to 0.3 lack the procedure.
      if (httpStatusOf(error) === 404) return null;
      throw error;
    });
  const byName = new Map(answers?.map((each) => [each.name, each]));
  return (node) =>
    byName.get(node) ?? { name: node, state: answers ? "no-answer" : "old-agent", usage: null };
}
