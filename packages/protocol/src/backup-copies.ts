/** The requests and the response of `node.controllerBackup`, with which a node keeps the controller's encrypted backups. */
import { count } from "@bulkhead/core/schema";
import * as z from "zod";
import type { Parsed } from "./parsed.ts";
import { readText } from "./read.ts";

/** In base64, a part fits into a command's argument. */
export const copyPartBytes = 96 * 1024;

/** Names a copy: when its backup began, in whole seconds since the epoch. */
const takenAt = count.max(253_402_300_799);

const copyRequest = z.discriminatedUnion("step", [
  z.object({ step: z.literal("list") }),
  z.object({ step: z.literal("begin"), bytes: count }),
  z.object({ step: z.literal("append"), data: z.base64() }),
  /** `replaces` is deleted once the new copy is on disk. */
  z.object({ step: z.literal("finish"), takenAt, sha256: z.hash("sha256"), replaces: takenAt.nullable() }),
]);
export type CopyRequest = z.infer<typeof copyRequest>;

export function parseCopyRequest(text: string): Parsed<CopyRequest> {
  return readText(text, copyRequest, { what: "request" });
}

/** Every request returns the copies that the node has. */
export function parseCopyList(data: unknown): Parsed<number[]> {
  return readText(JSON.stringify(data ?? null), z.array(takenAt).max(1_000), { what: "list of backups" });
}
