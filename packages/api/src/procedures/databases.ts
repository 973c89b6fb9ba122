/** `databases.*`: a pair's replicated PostgreSQL. Follow and cancel its jobs with `jobs.*`. */
import { databaseNameHint, databaseNamePattern } from "@bulkhead/core/mscs";
import { copyHours } from "@bulkhead/core/mscs/database-text";
import { may } from "@bulkhead/core/people";
import * as z from "zod";
import { lineInput, nameInput } from "../inputs.ts";
import { needs, router } from "../trpc.ts";
import { unwrap } from "./http-errors.ts";
import { jobOf } from "./patch.ts";

const target = z.strictObject({ cluster: nameInput, group: nameInput });
const time = z.number().int().min(0).max(8.64e15);
const backupLabel = z
  .string()
  .regex(/^\d{8}-\d{6}F(_\d{8}-\d{6}[DI])?$/, "Expected the label of a backup, such as 20270105-023000F");
const restorePoint = target.extend({
  at: time.nullable().default(null),
  backup: backupLabel.nullable().default(null),
});

/** Process IDs are reused, so `connectedAt` from `activity` says which session is meant. */
const session = target.extend({
  pid: z
    .number()
    .int()
    .min(1)
    .max(2 ** 31 - 1),
  connectedAt: time,
});

const databaseName = z.string().regex(databaseNamePattern, databaseNameHint);

/** PostgreSQL would cut a longer name short. */
const newName = lineInput(63).refine(
  (name) => Buffer.byteLength(name) <= 63,
  "Use a name of at most 63 bytes",
);
const upgrade = target.extend({ version: z.number().int().min(14).max(99) });

export const databases = router({
  /** The servers, connection strings and backups. Null for a group without a replicated PostgreSQL. */
  get: needs("see", "pair")
    .input(target)
    .query(async ({ ctx, input }) => {
      const view = unwrap(await ctx.databases.get(input));
      if (view === null) return null;
      const { cluster, group } = view;
      return { ...view, backup: await ctx.databaseJobs.backup({ cluster, group }) };
    }),

  /** Connections, transactions, size, disk usage and replication lag since `from`, for up to 31 days. */
  samples: needs("see", "pair")
    .input(target.extend({ from: time }))
    .query(async ({ ctx, input }) => unwrap(await ctx.databases.samples(input))),

  /** The primary's sessions, who blocks whom, and the statements that cost most. Only a role that may read logs gets the text of queries. */
  activity: needs("see", "pair")
    .input(target)
    .query(async ({ ctx, input }) =>
      unwrap(await ctx.databases.activity({ ...input, hasText: may(ctx.actor.role, "operate") })),
    ),

  /** Cancels a session's query. With `queryAt` from `activity`, it is refused if that query has finished. */
  cancel: needs("operate", "pair")
    .input(session.extend({ queryAt: time.nullable().default(null) }))
    .mutation(async ({ ctx, input }) =>
      unwrap(await ctx.databases.signal(ctx.actor, { ...input, signal: "cancel" })),
    ),

  /** Disconnects a session, which rolls its transaction back. */
  terminate: needs("operate", "pair")
    .input(session)
    .mutation(async ({ ctx, input }) =>
      unwrap(await ctx.databases.signal(ctx.actor, { ...input, signal: "terminate", queryAt: null })),
    ),

  /** Creates a user and a database of that name, or only a user for a follower. The password is returned once. */
  create: needs("deploy", "pair")
    .input(target.extend({ name: databaseName, isForReplication: z.boolean().default(false) }))
    .mutation(async ({ ctx, input }) => unwrap(await ctx.databases.create(ctx.actor, input))),

  /** Gives a user a new password, which is returned once. An application that has its connection string restarts with it, host by host. */
  changePassword: needs("deploy", "pair")
    .input(target.extend({ name: lineInput(63) }))
    .mutation(async ({ ctx, input }) => {
      const { job, ...changed } = unwrap(await ctx.databases.changePassword(ctx.actor, input));
      return { ...changed, job: job === null ? null : await jobOf(ctx, { id: job }) };
    }),

  /** Restarts the replica, and then moves the database to it. */
  restart: needs("operate", "pair")
    .input(target)
    .mutation(async ({ ctx, input }) => jobOf(ctx, unwrap(await ctx.databases.restart(ctx.actor, input)))),

  /** Enables data checksums on the replica, moves the database to it, and then enables them on the other node. */
  enableChecksums: needs("operate", "pair")
    .input(target)
    .mutation(async ({ ctx, input }) =>
      jobOf(ctx, unwrap(await ctx.databases.enableChecksums(ctx.actor, input))),
    ),

  /** Takes a backup. With `testOnly`, it restores the latest backup beside the repository instead. */
  backUp: needs("operate", "pair")
    .input(target.extend({ testOnly: z.boolean().default(false) }))
    .mutation(async ({ ctx, input }) => jobOf(ctx, unwrap(await ctx.databaseJobs.backUp(ctx.actor, input)))),

  /** Says what a restore would lose and keep, and changes nothing. A null `at` is the end of the archive. `backup` is the label of the one to start from. */
  planRestore: needs("deploy", "pair")
    .input(restorePoint)
    .mutation(async ({ ctx, input }) => unwrap(await ctx.databaseJobs.planRestore(input))),

  /** Restores the database to a point in time, and keeps the previous data. `confirm` is the service's ID. */
  restore: needs("deploy", "pair")
    .input(restorePoint.extend({ confirm: lineInput(300) }))
    .mutation(async ({ ctx, input }) => jobOf(ctx, unwrap(await ctx.databaseJobs.restore(ctx.actor, input)))),

  /** The database's copy on the backup machine, without its password. */
  getCopy: needs("see", "pair")
    .input(target)
    .query(async ({ ctx, input }) => unwrap(await ctx.databaseJobs.getCopy(input))),

  /** Starts a copy of the database as it was at that time, on the backup machine. A null `at` is the end of the archive. */
  copy: needs("deploy", "pair")
    .input(
      target.extend({
        at: time.nullable().default(null),
        hours: z.number().int().min(1).max(copyHours.max).default(copyHours.usual),
      }),
    )
    .mutation(async ({ ctx, input }) => jobOf(ctx, unwrap(await ctx.databaseJobs.copy(ctx.actor, input)))),

  /** The copy with its password. The request is audited. */
  copyLogin: needs("deploy", "pair")
    .input(target)
    .mutation(async ({ ctx, input }) => unwrap(await ctx.databaseJobs.copyLogin(ctx.actor, input))),

  /** Stops the copy, and removes its data. */
  removeCopy: needs("deploy", "pair")
    .input(target)
    .mutation(async ({ ctx, input }) => unwrap(await ctx.databaseJobs.removeCopy(ctx.actor, input))),

  /** Brings a table, or without one the whole database, from the copy into production under the name `as`, which must be free. */
  recover: needs("deploy", "pair")
    .input(
      target.extend({ database: lineInput(63), table: lineInput(200).nullable().default(null), as: newName }),
    )
    .mutation(async ({ ctx, input }) => jobOf(ctx, unwrap(await ctx.databaseJobs.recover(ctx.actor, input)))),

  /** Says what an upgrade to that major version would do, and changes nothing. 409 if it is refused. */
  planUpgrade: needs("deploy", "pair")
    .input(upgrade)
    .mutation(async ({ ctx, input }) => unwrap(await ctx.databaseJobs.planUpgrade(input))),

  /** Upgrades PostgreSQL to that major version, after a rehearsal on a copy. Clients are disconnected once. */
  upgrade: needs("deploy", "pair")
    .input(upgrade)
    .mutation(async ({ ctx, input }) => jobOf(ctx, unwrap(await ctx.databaseJobs.upgrade(ctx.actor, input)))),

  /** Checks the source as `follow` does, also while the database takes writes, and changes nothing. 409 if it is refused. */
  planFollow: needs("deploy", "pair")
    .input(target)
    .mutation(async ({ ctx, input }) => unwrap(await ctx.databaseJobs.planFollow(input))),

  /** Copies the source again, and keeps the previous data. */
  follow: needs("deploy", "pair")
    .input(target)
    .mutation(async ({ ctx, input }) => jobOf(ctx, unwrap(await ctx.databaseJobs.follow(ctx.actor, input)))),

  /** Says what would differ from the source after a cutover, and what to declare for it. It changes nothing. */
  planCutover: needs("deploy", "pair")
    .input(target)
    .mutation(async ({ ctx, input }) => unwrap(await ctx.databaseJobs.planCutover(input))),

  /** Stops following, and takes writes. 409 while the source takes writes or differs from the pair, or WAL is missing. */
  cutOver: needs("deploy", "pair")
    .input(target.extend({ isSourceLost: z.boolean().default(false) }))
    .mutation(async ({ ctx, input }) => jobOf(ctx, unwrap(await ctx.databaseJobs.cutOver(ctx.actor, input)))),
});
