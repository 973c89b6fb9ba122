/** An entry of the command palette. */
import type { Permission } from "@bulkhead/core/people";
import type { FixAction } from "@bulkhead/core/problems";
import type { LucideIcon } from "lucide-react";
import type { PairAction } from "../mscs/actions/pair-action.ts";
import type { Action } from "../wlbs/actions/action.ts";
import type { Searchable } from "./match.ts";

/** A command that waits for confirmation in its dialog. */
export type PendingCommand = { tier: "wlbs"; action: Action } | { tier: "mscs"; action: PairAction };

export interface Entry extends Searchable {
  icon: LucideIcon;
  /** A path in the console, an action with a dialog, or a command. Commands are built on selection, because a large fleet has thousands. */
  target: string | FixAction | (() => PendingCommand);
  needs?: Permission;
  /** Why the command is unavailable now, or null. */
  blockedBy?(): string | null;
}
