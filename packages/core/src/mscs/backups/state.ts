/** Judges the last backup of a group. */
import { utcTime } from "../../format/format.ts";
import type { MscsGroup } from "../types.ts";
import { usualMaxAgeHours } from "./fields.ts";
import type { BackupReport } from "./report.ts";

export interface BackupState {
  state: BackupReport["result"] | "old";
  /** When the last backup finished. */
  at: number | null;
  /** One or two sentences. */
  message: string;
}

export function needsBackup({ backup, resources }: MscsGroup): boolean {
  return (
    Boolean(backup) || resources.some(({ type }) => type === "postgresql" || type === "replicatedPostgresql")
  );
}

export function backupState(
  { name, backup }: MscsGroup,
  { result, at, text }: BackupReport,
  now: number,
): BackupState {
  const maxAgeHours = backup?.maxAgeHours ?? usualMaxAgeHours;
  const state = result === "ok" && now - (at ?? 0) > maxAgeHours * 3_600_000 ? "old" : result;
  const last = `The last backup of ${name} finished at ${utcTime(at ?? 0)}`;
  const messages: Record<BackupState["state"], string> = {
    ok: last,
    old: `${last}, more than ${maxAgeHours} h ago`,
    unconfigured: `${name} has no known backup`,
    none: `${name} has no backup`,
    failed: `The last backup of ${name} failed`,
    "wal-gap": `${name} cannot be restored to the present, because its WAL archive has a gap`,
    foreign: `${name} has no backup, because its stanza belongs to another database`,
    unreadable: `The backup repository of ${name} is unreachable or unreadable`,
  };
  return { state, at, message: `${messages[state]}${text && ` (${text})`}.` };
}
