/** A backup repository, as the policies of its machine and of the pair's nodes have it. */
import * as z from "zod";
import { address, count, longValue, name, rows } from "./schema-parts.ts";

const machine = z.strictObject({ node: name, address });

const repository = z.strictObject({
  cluster: name,
  group: name,
  stanza: name,
  /** It takes the backups and tests them. Without `s3`, it also stores them. */
  machine,
  nodes: rows(machine),
  /** PostgreSQL's port. */
  port: count,
  directory: longValue,
  encryptionKey: longValue,
  s3: z
    .strictObject({
      endpoint: longValue,
      bucket: longValue,
      region: longValue,
      accessKey: longValue,
      secretKey: longValue,
      caFile: longValue.nullable(),
    })
    .nullable(),
  dailyAt: name,
  keepDays: count,
});
export type Repository = z.infer<typeof repository>;

export const repositories = rows(repository).exactOptional();
