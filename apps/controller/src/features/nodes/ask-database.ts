/** Sends a `node.database` request to a node, and parses the answer. */
import type { DatabaseAnswer, DatabaseRequest } from "@bulkhead/core/mscs";
import { secretMasker } from "@bulkhead/core/secrets";
import {
  argumentLengthMax,
  type CommandResult,
  readDatabaseAnswer,
  readPublicKey,
  sealSecrets,
} from "@bulkhead/protocol";
import type { Base } from "../../base/feature.ts";
import type { NodesFeature } from "./feature.ts";

export interface AskSources extends Pick<Base, "live" | "fleetCache"> {
  hub: Pick<NodesFeature["hub"], "command" | "isOnline">;
}

/** With `offline` and `old-agent`, nothing was sent. Other codes are the node's, and `timeout` leaves the outcome unknown. */
export type Asked<Ask extends DatabaseRequest["ask"]> =
  | { ok: true; value: DatabaseAnswer<Ask> }
  | { ok: false; code: CommandResult["code"] | "offline" | "old-agent" | "unreadable"; message: string };

/** An agent of level 1 answers none of these, or answers in another form. */
const newerRequests: readonly DatabaseRequest["ask"][] = [
  "activity",
  "backupCheck",
  "backupStatus",
  "checksums",
  "compare",
  "copy",
  "enableChecksums",
  "limitLockWaits",
  "planCopy",
  "planRestore",
  "planUpgrade",
  "removeCopy",
  "restorable",
  "retirePassword",
  "room",
  "serveCopy",
  "setPassword",
  "signal",
  "stanzas",
  "tunable",
];

export function hasOutdatedAgent({ live }: Pick<Base, "live">, node: string): boolean {
  return live.get(node)?.agentLevel === 1;
}

/** Never rejects. `password` is sealed to the node, whose handler gets it as the argument `password`. */
export async function askDatabase<Request extends DatabaseRequest>(
  { hub, live, fleetCache }: AskSources,
  to: string | { node: string; timeoutMs?: number; password?: string | undefined },
  request: Request,
): Promise<Asked<Request["ask"]>> {
  const { node, timeoutMs = 30_000, password } = typeof to === "string" ? { node: to } : to;
  const inventory = live.get(node)?.inventory;
  if (!hub.isOnline(node) || !inventory)
    return { ok: false, code: "offline", message: `${node} is not connected to the controller.` };
  if (newerRequests.includes(request.ask) && hasOutdatedAgent({ live }, node))
    return { ok: false, code: "old-agent", message: `The agent on ${node} is too old. Update it.` };
  const text = JSON.stringify(request);
  if (text.length > argumentLengthMax)
    return { ok: false, code: "bad-params", message: `The request is too large for the agent on ${node}.` };
  const args: Record<string, string> = { request: text };
  if (password !== undefined) {
    const key = readPublicKey(fleetCache.node(node)?.sealingKey ?? "", "x25519");
    if (!key.ok) return { ok: false, code: "failed", message: `Enroll ${node} again.` };
    // No bundle has generation 0.
    args.sealed = sealSecrets({ named: { password } }, key.value, { node, generation: 0 });
  }
  const { code, message, data } = await hub.command({ node, verb: "node.database", args, timeoutMs });
  if (code !== "ok")
    return {
      ok: false,
      code,
      message: (password ? secretMasker([password])(message, "bulkhead") : message).slice(0, 2_000),
    };
  const answer = readDatabaseAnswer<Request["ask"]>(request.ask, data);
  return answer.ok ? answer : { ok: false, code: "unreadable", message: answer.problem };
}
