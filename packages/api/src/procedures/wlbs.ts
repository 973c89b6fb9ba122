/** `wlbs.*`, `clusters.*`: commands and questions to the hosts of the front tier. */
import { ip2mac, renderIp2Mac, wlbsOrderVerbs, wlbsQuestionVerbs } from "@bulkhead/core/wlbs";
import { TRPCError } from "@trpc/server";
import * as z from "zod";
import { endpointInput, nameInput, ruleTargetInput } from "../inputs.ts";
import { needs, router } from "../trpc.ts";
import { answered } from "./http-errors.ts";

/** `host`: null = every host of the cluster. */
const place = {
  cluster: nameInput,
  host: nameInput.nullable().default(null),
  target: ruleTargetInput.nullable().default(null),
};

const order = z.object({
  ...place,
  verb: z.enum(wlbsOrderVerbs),
  deadlineS: z.number().int().min(1).max(86_400).nullable().default(null),
  confirm: z.boolean().default(false),
});

const packet = z.object({
  cluster: nameInput,
  protocol: z.enum(["tcp", "udp", "icmp", "gre", "esp", "ah"]).default("tcp"),
  from: endpointInput,
  to: endpointInput,
});

export const wlbs = router({
  /**
   * Every command to hosts and port rules, to one host or to all of a cluster side by side. One outcome per host.
   * 404 for an unknown cluster or host, 409 where a confirmation is missing, 422 for a bad target.
   */
  command: needs("operate")
    .input(order)
    .mutation(async ({ ctx, input }) => answered(await ctx.wlbs.command(ctx.actor, input))),

  /** Query, display, params, counters and queryport, answered by the hosts themselves. */
  ask: needs("see")
    .input(z.object({ ...place, verb: z.enum(wlbsQuestionVerbs).default("query") }))
    .query(async ({ ctx, input }) => answered(await ctx.wlbs.ask(input))),

  /** Which host of the cluster would take this packet, and why. Every host is asked. */
  filter: needs("see")
    .input(packet)
    .query(async ({ ctx, input }) => answered(await ctx.wlbs.filter(input))),

  /** The cluster MACs of an address in every delivery mode. */
  ip2mac: needs("see")
    .input(z.object({ address: endpointInput }))
    .query(({ input }) => {
      const found = ip2mac(input.address);
      if (found) return { ...found, text: renderIp2Mac(found) };
      throw new TRPCError({
        code: "UNPROCESSABLE_CONTENT",
        message: `${input.address} is no IP address. Write one as 192.0.2.1 or 2001:db8::1.`,
      });
    }),

  /** The bucket owners of a cluster. They are large, so the live picture carries only their key. */
  tables: needs("see")
    .input(z.object({ cluster: nameInput }))
    .query(({ ctx, input }) => answered(ctx.wlbs.tables(input.cluster))),
});

export const clusters = router({
  /** Gives a cluster a new heartbeat key in three steps, without a gap. Progress is in the live picture. */
  rotateKey: needs("deploy")
    .input(z.object({ cluster: nameInput }))
    .mutation(async ({ ctx, input }) => answered(await ctx.wlbs.rotateKey(ctx.actor, input.cluster))),
});
