/** The record of the application's version that releases have installed on this host. */
import { type InventoryReport, installedVersion } from "@bulkhead/protocol";
import type { StateFile } from "@bulkhead/runtime";
import { schemaFile } from "./schema-file.ts";
import { orNull } from "./system-files.ts";

type Installed = NonNullable<InventoryReport["installed"]>;

export function installedFile(path: string): StateFile<Installed> {
  return schemaFile(path, installedVersion, "not a version record");
}

/** An unreadable record counts as none, so the host is named and can catch up. */
export function readInstalled(path: string): Installed | null {
  const entry = orNull(() => installedFile(path).read());
  return entry?.kind === "good" ? entry.value : null;
}
