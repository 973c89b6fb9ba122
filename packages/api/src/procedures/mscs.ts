/** `mscs.*`: orders and questions to the pairs of the back tier. 404 for what a pair does not have, 409 for refusals. */
import { mscsVerbs } from "@bulkhead/core/mscs";
import * as z from "zod";
import { agentInput, idInput, limitInput, nameInput, objectInput } from "../inputs.ts";
import { pageInput } from "../pages.ts";
import { needs, notFound, router } from "../trpc.ts";
import { answered } from "./http-errors.ts";

const ofPair = z.strictObject({ cluster: nameInput });

const order = z.strictObject({
  verb: z.enum(mscsVerbs),
  object: objectInput,
  /** Of move: null = the other node. */
  to: nameInput.nullable().default(null),
  /** Of pause, resume and maintenance; null = the usual one. */
  mode: z.enum(["keep", "drain", "none", "immediate", "policy", "on", "off"]).nullable().default(null),
  /** Null = by the pending timeouts of the resources. */
  deadlineS: z.number().int().min(1).max(86_400).nullable().default(null),
});

const move = z.object({
  cluster: nameInput,
  group: nameInput,
  /** Null = the peer of the present owner. */
  to: nameInput.nullable().default(null),
});

const question = z.discriminatedUnion("kind", [
  z.strictObject({ kind: z.literal("nodeLoss"), node: nameInput }),
  z.strictObject({ kind: z.literal("nodeReturn"), node: nameInput }),
  z.strictObject({
    kind: z.literal("nodePause"),
    node: nameInput,
    mode: z.enum(["keep", "drain"]).default("drain"),
  }),
  z.strictObject({
    kind: z.literal("resourceFailure"),
    group: nameInput,
    resource: nameInput,
    /** Nobody waits for more failures in a row than this. */
    times: z.number().int().min(1).max(1000).default(1),
  }),
  z.strictObject({ kind: z.literal("linkLoss"), network: z.string().min(1).max(63) }),
  z.strictObject({ kind: z.literal("witnessLoss") }),
  z.strictObject({ kind: z.literal("move"), group: nameInput, to: nameInput }),
  z.strictObject({ kind: z.literal("plan"), planId: idInput }),
]);

const page = ofPair.extend({
  group: nameInput.nullable().default(null),
  /** Epoch milliseconds of the last row of the page before. */
  before: z.number().int().min(0).nullable().default(null),
  limit: limitInput,
});

export const mscs = router({
  /** Every order to a pair, its nodes, groups and resources. Answers when it has begun; how it goes on is in the snapshot (`acts`). */
  command: needs("operate")
    .input(ofPair.extend({ order, confirm: z.boolean().default(false) }))
    .mutation(async ({ ctx, input }) => answered(await ctx.mscs.command(ctx.actor, input))),

  /** Moves a group to the other node of its pair (`cluster group /moveto`). */
  move: needs("operate")
    .input(move)
    .mutation(({ ctx, input }) => ctx.mscs.move(ctx.actor, input)),

  /** What would come of an event on a pair, by Pacemaker's scheduler. Changes nothing. */
  whatIf: needs("see")
    .input(ofPair.extend({ from: z.enum(["live", "planned"]).default("live"), question }))
    .query(async ({ ctx, input }) => answered(await ctx.mscs.whatIf(input))),

  /** The failovers of a pair, or of one of its groups, newest first, page by page. */
  history: needs("see")
    .input(page)
    .query(async ({ ctx, input }) => answered(await ctx.mscs.history(input))),

  /** What the engine's configuration says otherwise than the policy, and objects of others in it. */
  drift: needs("see")
    .input(ofPair)
    .query(async ({ ctx, input }) => answered(await ctx.mscs.drift(input.cluster))),

  /** Pairs that agents have found and Bulkhead did not set up. */
  foreign: needs("see").query(({ ctx }) => ctx.mscs.foreign()),

  /** What adopting the pair that a node runs would mean. Reads only. */
  adoption: needs("see")
    .input(z.strictObject({ node: nameInput }))
    .query(async ({ ctx, input }) => answered(await ctx.mscs.adoption(input.node))),

  /** Runs all tests on a pair, as it is in force or as a plan wants it, and keeps the report. */
  validate: needs("operate")
    .input(ofPair.extend({ planId: idInput.nullable().default(null) }))
    .mutation(async ({ ctx, input }) => answered(await ctx.mscs.validate(ctx.actor, input))),

  /** One kept report. */
  validation: needs("see")
    .input(z.strictObject({ id: idInput }))
    .query(async ({ ctx, input }) => {
      const report = await ctx.mscs.validation(input.id);
      return report ?? notFound(`Validation report ${input.id}`, "List the reports, or run the tests again.");
    }),

  /** The kept reports of a pair or of all, newest first, page by page. */
  validations: needs("see")
    .input(z.strictObject({ cluster: nameInput.nullable().default(null), ...pageInput.shape }))
    .query(({ ctx, input }) => ctx.mscs.validations(input)),

  /** The resource agents that are installed on both nodes of a pair. */
  agents: needs("see")
    .input(ofPair)
    .query(async ({ ctx, input }) => answered(await ctx.mscs.agents(input.cluster))),

  /** The parameters of an installed resource agent as fields of a form. */
  agentForm: needs("see")
    .input(ofPair.extend({ agent: agentInput }))
    .query(async ({ ctx, input }) => answered(await ctx.mscs.agentForm(input))),
});
