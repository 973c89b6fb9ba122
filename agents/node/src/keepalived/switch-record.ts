/** A machine's record of a switch, which survives agent restarts and reboots. */
import { keepalivedFacts } from "@bulkhead/protocol";
import type { StateFile } from "@bulkhead/runtime";
import * as z from "zod";
import { schemaFile } from "../base/schema-file.ts";

const switchRecord = z.object({
  id: z.string(),
  to: z.enum(["cluster", "keepalived"]),
  /** `pending` is undone unless the controller commits it. */
  outcome: z.enum(["pending", "committed", "undone"]),
  vips: z.array(z.string()),
  /** keepalived as it was before the cluster replaced it. Null if this machine has none for the virtual IPs. */
  keepalived: keepalivedFacts.nullable(),
  /** The units that started at boot. */
  enabledUnits: z.array(z.string()),
  /** Whether the host was started when the switch began. Null if this machine is not a host of the cluster. */
  wasStarted: z.boolean().nullable(),
  /** Clients may have moved away from this master, so it must announce its addresses again to get them back. */
  hasYielded: z.boolean(),
});
export type SwitchRecord = z.infer<typeof switchRecord>;

export function switchRecordFile(path: string): StateFile<SwitchRecord> {
  return schemaFile(path, switchRecord, "unknown fields");
}

/** Whether the record leaves keepalived stopped and disabled. */
export function isReplaced({ to, outcome }: SwitchRecord): boolean {
  return outcome === "committed" ? to === "cluster" : to === "keepalived";
}
