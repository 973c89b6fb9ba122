/** `history.*`: the states, availability and metrics of services over time. */
import * as z from "zod";
import { needs, router } from "../trpc.ts";
import { unwrap } from "./http-errors.ts";

const time = z.number().int().min(0).max(8.64e15);
const service = z.string().min(1).max(300);

const serviceQuery = z
  .strictObject({ service, from: time, to: time.nullable().default(null) })
  .refine(({ from, to }) => to === null || from <= to, "The range ends before it begins.");

const aboutService = needs("see", "filtered").input(serviceQuery);

export const history = router({
  /** Every service's availability over the last 24 hours and 30 days. */
  availability: needs("see", "filtered").query(({ ctx }) => ctx.history.availability(ctx.actor)),

  /** A service's states, outages and availability between two times. */
  periods: aboutService.query(async ({ ctx, input }) => unwrap(await ctx.history.periods(ctx.actor, input))),

  /** Connections, traffic and share per host. */
  metrics: aboutService.query(async ({ ctx, input }) => unwrap(await ctx.history.metrics(ctx.actor, input))),

  /** CPU, memory and disk usage of one machine, or of a service's machines with their replication lag, for up to 31 days. */
  usage: needs("see", "filtered")
    .input(z.strictObject({ name: service, from: time }))
    .query(async ({ ctx, input }) => unwrap(await ctx.history.usage(ctx.actor, input))),

  /** The latest outside checks of a service: which node checked what and when, and the response time. */
  outsideChecks: needs("see", "filtered")
    .input(z.strictObject({ service }))
    .query(async ({ ctx, input }) => unwrap(await ctx.history.outsideChecks(ctx.actor, input))),

  /** The deployments and incidents of the service's cluster. */
  markers: aboutService.query(async ({ ctx, input }) => unwrap(await ctx.history.markers(ctx.actor, input))),
});
