/** `wlbs.*`, `clusters.*`: commands and queries for WLBS hosts. */
import { ip2mac, renderIp2Mac, wlbsActionVerbs, wlbsQueryVerbs } from "@bulkhead/core/wlbs";
import { TRPCError } from "@trpc/server";
import * as z from "zod";
import { endpointInput, nameInput, ruleTargetInput } from "../inputs.ts";
import { needs, router } from "../trpc.ts";
import { unwrap } from "./http-errors.ts";
import { timeoutInput, waitForDrain } from "./waiting.ts";

/** A null `host` means every host in the cluster. */
const targetFields = {
  cluster: nameInput,
  host: nameInput.nullable().default(null),
  target: ruleTargetInput.nullable().default(null),
};

const commandInput = z.object({
  ...targetFields,
  verb: z.enum(wlbsActionVerbs),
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
   * Sends a host or port rule command to one host, or to all hosts in parallel. Returns one outcome per host.
   * 404 for an unknown cluster or host, 409 where a confirmation is missing, 422 for a bad target.
   */
  command: needs("operate", "cluster")
    .input(commandInput)
    .mutation(async ({ ctx, input }) => unwrap(await ctx.wlbs.command(ctx.actor, input))),

  /**
   * Hands a worker over to the host `to`, or to the next by priority. Responds when that host reports it running (`ok`), or when the
   * move has failed. 409 if the worker is not running, has `failback`, or no such host can run it.
   */
  moveWorker: needs("operate", "cluster")
    .input(z.strictObject({ cluster: nameInput, worker: nameInput, to: nameInput.nullable().default(null) }))
    .mutation(async ({ ctx, input }) => unwrap(await ctx.wlbs.moveWorker(ctx.actor, input))),

  /** Names the services that a command would leave without a working host. It sends nothing. With any, `command` needs `confirm`. Empty if it would be refused for another reason. */
  warnings: needs("see", "cluster")
    .input(commandInput)
    .query(({ ctx, input }) => unwrap(ctx.wlbs.warnings(input))),

  /**
   * Waits until a host, or its port rules in `target`, have no open connections, or until `timeoutS` has passed. It starts no drain.
   * Only `drained` means that the work is done. Call it again after `draining`.
   */
  waitForDrain: needs("see", "cluster")
    .input(z.object({ ...targetFields, timeoutS: timeoutInput }))
    .query(({ ctx, input, signal }) => waitForDrain(ctx.fleet, input, signal)),

  /** Query, display, params, counters and queryport, answered by the hosts themselves. */
  ask: needs("see", "cluster")
    .input(z.object({ ...targetFields, verb: z.enum(wlbsQueryVerbs).default("query") }))
    .query(async ({ ctx, input }) => unwrap(await ctx.wlbs.ask(input))),

  /** Asks every host whether it would accept this packet, and why. */
  filter: needs("see", "cluster")
    .input(packet)
    .query(async ({ ctx, input }) => unwrap(await ctx.wlbs.filter(input))),

  /** The cluster MACs of an address in every delivery mode. */
  ip2mac: needs("see", "unscoped")
    .input(z.object({ address: endpointInput }))
    .query(({ input }) => {
      const found = ip2mac(input.address);
      if (found) return { ...found, text: renderIp2Mac(found) };
      throw new TRPCError({
        code: "UNPROCESSABLE_CONTENT",
        message: `${input.address} is not an IP address. Examples: 192.0.2.1, 2001:db8::1.`,
      });
    }),

  /** Returns a cluster's bucket tables. They are large, so the snapshot carries only their key. */
  tables: needs("see", "cluster")
    .input(z.object({ cluster: nameInput }))
    .query(({ ctx, input }) => unwrap(ctx.wlbs.tables(input.cluster))),
});

const switchInput = z.object({
  cluster: nameInput,
  to: z.enum(["cluster", "keepalived"]).default("cluster"),
  force: z.boolean().default(false),
});

export const clusters = router({
  /** The steps of a switch from keepalived to a cluster or back, or why it is refused. It asks the machines, and changes nothing. */
  planSwitch: needs("deploy", "fleet")
    .input(switchInput)
    .query(async ({ ctx, input }) => {
      const plan = await ctx.keepalivedSwitch.plan(input.cluster, input);
      // The plan's refusals are part of the result.
      return "missing" in plan ? unwrap<never>(plan) : plan;
    }),

  /**
   * Hands a cluster's virtual IPs over from keepalived, or back to it, and responds when that is done or undone. It needs `confirm`.
   * `force` also stops a keepalived that has other addresses. With the plan's `nodes`, it is refused if its machines have changed.
   */
  switch: needs("deploy", "fleet")
    .input(
      switchInput.extend({
        confirm: z.boolean().default(false),
        nodes: z.array(nameInput).max(4096).optional(),
      }),
    )
    .mutation(async ({ ctx, input }) =>
      unwrap(await ctx.keepalivedSwitch.run(ctx.actor, input.cluster, input)),
    ),

  /** Rotates a cluster's heartbeat key in three steps, without interruption. Progress is in the snapshot. */
  rotateKey: needs("deploy", "cluster")
    .input(z.object({ cluster: nameInput }))
    .mutation(async ({ ctx, input }) => unwrap(await ctx.wlbs.rotateKey(ctx.actor, input.cluster))),
});
