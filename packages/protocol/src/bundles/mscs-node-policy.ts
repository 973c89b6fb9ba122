/** The node-side parser for the policy of a pair node or a witness. */
import type { NodePolicy } from "@bulkhead/core/plan";
import { mscsPolicy, repositories, wall, witnessNodePolicy } from "@bulkhead/core/schema";
import * as z from "zod";
import type { Parsed } from "../parsed.ts";
import { readNodePolicy } from "../read.ts";

export const mscsNodePolicy = z.strictObject({
  service: z.literal("mscs"),
  mscs: mscsPolicy,
  wall,
  repositories,
});

export const readMscsNodePolicy = (policy: unknown): Parsed<NodePolicy> =>
  readNodePolicy(policy, z.discriminatedUnion("service", [mscsNodePolicy, witnessNodePolicy]));
