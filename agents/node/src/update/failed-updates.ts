/** Records why the last agent update was rolled back, so that the restored agent can report it. */
import type { FailedUpdate } from "@bulkhead/protocol";
import type { StateFile } from "@bulkhead/runtime";
import * as z from "zod";
import { schemaFile } from "../base/schema-file.ts";

const failedUpdate = z.object({ release: z.string(), problem: z.string() });

export function failedUpdates(path: string): StateFile<FailedUpdate> {
  return schemaFile(path, failedUpdate, "not a valid update record");
}

/** Returns null if the last update succeeded or has since been installed. `release` is the running release. */
export function lastFailure(path: string, release: string | null): FailedUpdate | null {
  const entry = failedUpdates(path).read();
  return entry.kind === "good" && entry.value.release !== release ? entry.value : null;
}
