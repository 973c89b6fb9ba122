/** The records of the application's settings on this host. They keep no previous copy, which would hold replaced secrets. */
import { readFileSync } from "node:fs";
import { writeIfChanged } from "@bulkhead/runtime";
import * as z from "zod";
import { orNull } from "./system-files.ts";

const settings = z.object({
  /** See `settingsId` in core. */
  id: z.string(),
  units: z.array(z.string()),
  /** The services of the cluster's workers. */
  workers: z.array(z.string()),
  environment: z.record(z.string(), z.string()),
});
export type Settings = z.infer<typeof settings>;

export function readSettings(path: string): Settings | null {
  return orNull(() => settings.parse(JSON.parse(readFileSync(path, "utf8"))));
}

export async function writeSettings(path: string, value: Settings): Promise<void> {
  await writeIfChanged(path, JSON.stringify(value), 0o600);
}
