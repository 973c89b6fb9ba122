/** The messages between `bulkhead-agent` and the daemon on the local socket. */
import * as z from "zod";

export const localRequest = z.discriminatedUnion("verb", [
  z.object({ verb: z.enum(["status", "query", "names", "start", "stop", "drainstop"]) }),
  z.object({ verb: z.literal("apply"), bundle: z.string() }),
  z.object({
    verb: z.literal("command"),
    /** The same verb as on the link, for example `wlbs.enable`. The service module validates it. */
    command: z.string().max(64),
    args: z.record(z.string(), z.string()),
  }),
]);

export type LocalRequest = z.infer<typeof localRequest>;

/** One line per fact for `bulkhead-agent status`. */
export interface AgentFacts {
  node: string;
  controllers: string[];
  linked: boolean;
  linkProblem: string | null;
  service: string;
  cluster: string | null;
  /** False on a front host whose cluster uses no multicast. */
  needsIgmp: boolean;
  replicationPorts: number[];
  appliedGeneration: number;
  /** The service's current problem, phrased to follow the node's name; null if there is none. */
  problem: string | null;
  warnings: { name: string; text: string; since: number }[];
}
