/** `nodes.*`: inspecting, enrolling, replacing, updating and revoking machines. */
import { closestNames, findName, machineRoleNames } from "@bulkhead/core/fleet";
import { problemsOfNode } from "@bulkhead/core/problems";
import { fenceKinds, readSiteUrl, surveyedMax, urlToTry } from "@bulkhead/core/proposal";
import * as z from "zod";
import type { NodeDetails } from "../context-nodes.ts";
import { lineInput, nameInput, nodeNameInput } from "../inputs.ts";
import type { FleetSnapshot, NodeSnapshot } from "../snapshot.ts";
import { needs, notFound, refuse, refuseInput, router } from "../trpc.ts";
import { unwrap } from "./http-errors.ts";

/** An hour is enough to log in to a machine. The one-week maximum limits the risk from a leaked token. */
const token = z.object({
  name: nodeNameInput,
  ttlMinutes: z
    .number()
    .int()
    .min(1)
    .max(7 * 24 * 60)
    .default(60),
});

const machinesText = "A token can enroll 1 to 1000 machines.";
const newToken = token
  .extend({
    name: nodeNameInput.optional(),
    machines: z.int(machinesText).min(1, machinesText).max(1000, machinesText).optional(),
    role: z.enum(machineRoleNames).optional(),
  })
  .refine(({ name, machines }) => (name === undefined) !== (machines === undefined), {
    path: ["name"],
    message: "Give either the node's name or a number of machines.",
  });

const linesText = "Ask for 1 to 1000 lines.";
const time = z.int().min(0).max(8.64e15).nullable().default(null);
const logQuery = z
  .object({
    name: nameInput,
    unit: lineInput(200).nullable().default(null),
    lines: z.int(linesText).min(1, linesText).max(1000, linesText).default(200),
    since: time,
    until: time,
  })
  .refine(({ since, until }) => (since ?? 0) <= (until ?? Infinity), {
    path: ["until"],
    message: "The range ends before it begins.",
  });

const siteUrl = z
  .string()
  .max(2048)
  .superRefine((text, context) => {
    const url = readSiteUrl(text);
    if ("problem" in url) context.addIssue({ code: "custom", message: url.problem });
  });

/** Throws 404. The snapshot of a limited role has only its own nodes. */
function nodeIn({ nodes }: FleetSnapshot, wanted: string): NodeSnapshot {
  const names = nodes.map(({ name }) => name);
  const found = findName(names, wanted);
  const node = nodes.find(({ name }) => name === found);
  if (node) return node;
  return notFound(`Node ${wanted}`, "To list the nodes, run: bulkhead nodes", closestNames(names, wanted));
}

export const nodes = router({
  /** Includes each node's role, cluster, versions and generations. */
  list: needs("see", "filtered").query(({ ctx }) => ctx.fleet.snapshot().nodes),

  /** One node with its system, interfaces and problems. For an offline node, these are the last known facts. */
  get: needs("see", "filtered")
    .input(z.object({ name: nameInput }))
    .query(({ ctx, input }): NodeDetails => {
      const fleet = ctx.fleet.snapshot();
      const node = nodeIn(fleet, input.name);
      return { ...node, ...ctx.nodes.facts(node.name), problems: problemsOfNode(fleet.problems, node.name) };
    }),

  /** Current CPU, memory, disks and pending updates of one node, or of all. Each call asks the agents. */
  usage: needs("see", "filtered")
    .input(z.object({ name: nameInput.optional() }))
    .query(({ ctx, input }) => {
      const fleet = ctx.fleet.snapshot();
      const wanted = input.name === undefined ? fleet.nodes : [nodeIn(fleet, input.name)];
      return ctx.nodes.usage(wanted.map(({ name }) => name));
    }),

  /** The newest log lines of Bulkhead's units and of those in the fleet file. 409 if the node is offline or its agent is too old. */
  logs: needs("operate", "filtered")
    .input(logQuery)
    .query(async ({ ctx, input }) => {
      const { name } = nodeIn(ctx.fleet.snapshot(), input.name);
      return unwrap(await ctx.nodes.logs({ ...input, name }));
    }),

  /** Restarts the `unit` of a port rule on one `host`, or on all hosts where it fails, or that of a worker where it runs. A result is `ok` once that host's checks pass. 409 if the unit works there and has clients, unless confirmed. */
  restartUnit: needs("operate", "cluster")
    .input(
      z.strictObject({
        cluster: nameInput,
        unit: lineInput(200),
        host: nameInput.nullable().default(null),
        confirm: z.boolean().default(false),
      }),
    )
    .mutation(async ({ ctx, input }) => unwrap(await ctx.units.restart(ctx.actor, input))),

  /** Returns an enrollment token and the install command: for the node `name`, or for that many new `machines`. With a `role`, the install script prepares the machine for it. */
  createToken: needs("enrol", "fleet")
    .input(newToken)
    .mutation(({ ctx, input: { name, machines = 1, ...rest } }) =>
      ctx.nodes.createToken(ctx.actor, name === undefined ? { machines, ...rest } : { name, ...rest }),
    ),

  /** Asks machines which servers and cluster software they have, and whether another device has `address`. With a `url`, each also requests that page from its own server. */
  survey: needs("deploy", "fleet")
    .input(
      z
        .strictObject({
          names: z.array(nameInput).max(surveyedMax),
          address: z.union([z.ipv4(), z.ipv6()], "Enter an IP address.").nullable().default(null),
          url: siteUrl.optional(),
        })
        .refine(({ address, url }) => url === undefined || address !== null, {
          path: ["address"],
          message: "To try a URL, give the site's address too.",
        }),
    )
    .query(({ ctx, input }) => ctx.nodes.survey(input.names, input.address, urlToTry(input.url ?? "").url)),

  /** Has each of two nodes ask a fence device for the other's power state. It switches and stores nothing. */
  testFencing: needs("deploy", "fleet")
    .input(
      z.strictObject({
        nodes: z.tuple([nameInput, nameInput]),
        fencing: z.strictObject({
          kind: z.enum(fenceKinds),
          values: z.record(
            z.string().max(64),
            z
              .string()
              .max(1024)
              .regex(/^\P{Cc}*$/u, "Enter one line of text."),
          ),
        }),
      }),
    )
    .mutation(({ ctx, input }) => ctx.nodes.testFencing(ctx.actor, input)),

  /** Whether an enrollment token still works, and which nodes have used it. */
  tokenStatus: needs("enrol", "fleet")
    .input(z.object({ id: z.string().regex(/^[0-9a-f]{12}$/, "A token's ID has 12 hexadecimal digits.") }))
    .query(async ({ ctx, input }) => unwrap(await ctx.nodes.tokenStatus(input.id))),

  /** Creates a token that lets another machine replace a node, and prepares it if there is a `role`. 409 while the old machine is online, unless confirmed. */
  replace: needs("enrol", "fleet")
    .input(
      token.extend({
        name: nameInput,
        role: z.enum(machineRoleNames).optional(),
        confirm: z.boolean().default(false),
      }),
    )
    .mutation(async ({ ctx, input }) => {
      const made = await ctx.nodes.replace(ctx.actor, input);
      return "rule" in made ? refuse([made]) : made;
    }),

  /** Revokes a node and the unused enrollment tokens for its name. 409 while the fleet file lists it. */
  revoke: needs("enrol", "fleet")
    .input(z.object({ name: nameInput }))
    .mutation(async ({ ctx, input }) => {
      const refusal = await ctx.nodes.revoke(ctx.actor, input.name);
      if (refusal) refuse([refusal]);
      return { revoked: input.name };
    }),

  /** Announces new controller addresses to the agents. 422 for an invalid address. */
  setControllers: needs("enrol", "fleet")
    .input(z.object({ urls: z.array(z.string().trim().min(1).max(2048)).max(8) }))
    .mutation(async ({ ctx, input }) => {
      const urls = await ctx.nodes.setControllers(ctx.actor, input.urls);
      return "rule" in urls ? refuseInput([urls]) : { urls };
    }),

  /** Returns the command that installs or updates the agent. */
  installCommand: needs("enrol", "fleet").query(({ ctx }) => ctx.nodes.installCommand()),

  /** Updates agents to the controller's version; no names means all. 404 for an unknown node. */
  update: needs("enrol", "fleet")
    .input(z.object({ names: z.array(nameInput).max(4096) }))
    .mutation(async ({ ctx, input }) => unwrap(await ctx.agentUpdates.start(ctx.actor, input.names))),
});
