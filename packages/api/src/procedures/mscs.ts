/** `mscs.*`: commands and queries for MSCS pairs. 404 for an unknown object, 409 for a refusal. */
import { longTransactionChoices } from "@bulkhead/core/fleet";
import { mscsVerbs, pairCommandSpec } from "@bulkhead/core/mscs";
import * as z from "zod";
import { agentInput, idInput, limitInput, nameInput, objectInput } from "../inputs.ts";
import { pageInput } from "../pages.ts";
import { needs, notFound, router } from "../trpc.ts";
import { unwrap } from "./http-errors.ts";
import { timeoutInput, waitForOperation } from "./waiting.ts";

const pairInput = z.strictObject({ cluster: nameInput });

const modes = [...new Set(mscsVerbs.flatMap((verb) => pairCommandSpec(verb).modes ?? []))];

const commandInput = z.strictObject({
  verb: z.enum(mscsVerbs),
  object: objectInput,
  /** The destination of a move, or the node to promote; null means the other node, or the only candidate. */
  to: nameInput.nullable().default(null),
  /** For pause, resume and maintenance; null selects the default. */
  mode: z.enum(modes).nullable().default(null),
  /** Null derives the deadline from the resources' pending timeouts. */
  deadlineS: z.number().int().min(1).max(86_400).nullable().default(null),
});

const commandRequest = pairInput.extend({
  order: commandInput,
  confirm: z.boolean().default(false),
  /** Overrides `pgbouncer.longTransactions` of the services that use the group. */
  longTransactions: z.enum(longTransactionChoices).optional(),
});

const move = z.object({
  cluster: nameInput,
  group: nameInput,
  /** Null means the node that does not own the group. */
  to: nameInput.nullable().default(null),
  /** Needed if the move loses something, such as the rows of unlogged tables. */
  confirm: z.boolean().default(false),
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
    /** The number of consecutive failures to simulate. */
    times: z.number().int().min(1).max(1000).default(1),
  }),
  z.strictObject({ kind: z.literal("linkLoss"), network: z.string().min(1).max(63) }),
  z.strictObject({ kind: z.literal("witnessLoss") }),
  z.strictObject({ kind: z.literal("move"), group: nameInput, to: nameInput }),
  z.strictObject({ kind: z.literal("plan"), planId: idInput }),
]);

const page = pairInput.extend({
  group: nameInput.nullable().default(null),
  /** The time (epoch ms) of the previous page's last row. */
  before: z.number().int().min(0).nullable().default(null),
  limit: limitInput,
});

export const mscs = router({
  /** Sends a command to a pair, node, group or resource. Returns once it has started; `waitForOperation` returns the result. */
  command: needs("operate", "pair")
    .input(commandRequest)
    .mutation(async ({ ctx, input }) => unwrap(await ctx.mscs.command(ctx.actor, input))),

  /** Names the groups that a command would leave without a node, and what a move would leave behind. It sends nothing. Empty if the command would be refused. */
  warnings: needs("see", "pair")
    .input(commandRequest)
    .query(({ ctx, input }) => unwrap(ctx.mscs.warnings(input))),

  /** Returns a recent operation once it has finished, or as `running` after `timeoutS` or once it has more steps than `knownSteps`. 404 if no node reports it by then. */
  waitForOperation: needs("see", "pair")
    .input(
      pairInput.extend({
        id: idInput,
        timeoutS: timeoutInput,
        knownSteps: z.number().int().min(0).optional(),
      }),
    )
    .query(({ ctx, input, signal }) => waitForOperation(ctx.fleet, input, signal)),

  /** Moves a group to the other node of its pair (`cluster group /moveto`). */
  move: needs("operate", "pair")
    .input(move)
    .mutation(({ ctx, input }) => ctx.mscs.move(ctx.actor, input)),

  /** Predicts the effect of an event with Pacemaker's scheduler, without changing anything. */
  whatIf: needs("see", "pair")
    .input(pairInput.extend({ from: z.enum(["live", "planned"]).default("live"), question }))
    .query(async ({ ctx, input }) => unwrap(await ctx.mscs.whatIf(input))),

  /** Lists the failovers of a pair or a group. Paginated, newest first. */
  history: needs("see", "pair")
    .input(page)
    .query(async ({ ctx, input }) => unwrap(await ctx.mscs.history(input))),

  /** Lists differences between the CIB and the policy, and unmanaged objects in the CIB. */
  drift: needs("see", "pair")
    .input(pairInput)
    .query(async ({ ctx, input }) => unwrap(await ctx.mscs.drift(input.cluster))),

  /** Lists pairs that agents discovered and that Bulkhead does not manage. */
  foreign: needs("see", "filtered").query(({ ctx }) => ctx.mscs.foreign()),

  /** Previews the adoption of the pair that a node belongs to. Read-only. */
  adoption: needs("see", "fleet")
    .input(z.strictObject({ node: nameInput }))
    .query(async ({ ctx, input }) => unwrap(await ctx.mscs.adoption(input.node))),

  /** Validates a pair as deployed or as defined in a plan, and stores the report. */
  validate: needs("operate", "pair")
    .input(pairInput.extend({ planId: idInput.nullable().default(null) }))
    .mutation(async ({ ctx, input }) => unwrap(await ctx.mscs.validate(ctx.actor, input))),

  /** Returns a stored validation report. */
  validation: needs("see", "filtered")
    .input(z.strictObject({ id: idInput }))
    .query(async ({ ctx, input }) => {
      const report = await ctx.mscs.validation(input.id);
      return report ?? notFound(`Validation report ${input.id}`, "List the reports, or run the tests again.");
    }),

  /** Lists stored validation reports of one pair or all pairs. Paginated, newest first. */
  validations: needs("see", "filtered")
    .input(z.strictObject({ cluster: nameInput.nullable().default(null), ...pageInput.shape }))
    .query(({ ctx, input }) => ctx.mscs.validations(input)),

  /** The resource agents that are installed on both nodes of a pair. */
  agents: needs("see", "pair")
    .input(pairInput)
    .query(async ({ ctx, input }) => unwrap(await ctx.mscs.agents(input.cluster))),

  /** Returns a resource agent's parameters as form fields. */
  agentForm: needs("see", "pair")
    .input(pairInput.extend({ agent: agentInput }))
    .query(async ({ ctx, input }) => unwrap(await ctx.mscs.agentForm(input))),
});
