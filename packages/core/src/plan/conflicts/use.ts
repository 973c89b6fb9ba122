/** A use of a machine or an address, in the fleet file, in the deployed plan, or on a machine. */
import { type ConflictingUse, type Message, messageKey } from "../../fleet/index.ts";
import type { Objects } from "../refusals.ts";
import type { Intent, Inventory } from "../types.ts";

export interface Fleet {
  intent: Intent;
  inventory: Inventory;
  /** Has no clusters before the first deployment. */
  deployed: Intent;
}

export interface Use extends Pick<ConflictingUse, "tier" | "path"> {
  /** The machine's name, or the address. */
  subject: string;
  /** Also identifies the use, so its arguments are only names. */
  role: Message;
  /** `new`: only in the fleet file. `former`: only in the deployed plan. `current`: in both, or found on a machine. */
  state: "new" | "current" | "former";
  objects: Objects;
  /** Uses with the same value here can exist side by side, such as one witness for two pairs. */
  shares?: string;
  /** A daemon that Bulkhead did not set up. */
  isDaemon?: true;
  /** Takes a new use out of `draft`, or puts a former one back. Returns the instruction for doing so in the fleet file. */
  undo?(draft: Intent): Message | null;
  /** Another way forward, if this use is in the way and stopping it harms no service. */
  alternative?: Message;
}

export type DeclaredUse = Omit<Use, "state">;

/** Gives each use its state by comparing the fleet file with the deployed plan. */
export function compareUses<T extends DeclaredUse>(
  wanted: readonly T[],
  deployed: readonly T[],
  restore: (use: T, draft: Intent) => Message | null = () => null,
): (T & Use)[] {
  const byKey = (uses: readonly T[]) => new Map(uses.map((use) => [use.subject + messageKey(use.role), use]));
  const [now, before] = [byKey(wanted), byKey(deployed)];
  return [
    ...[...now].map(([key, use]) => ({ ...use, state: before.has(key) ? "current" : "new" }) as const),
    ...[...before]
      .filter(([key]) => !now.has(key))
      .map(
        ([, use]) =>
          ({ ...use, state: "former", path: null, undo: (draft: Intent) => restore(use, draft) }) as const,
      ),
  ];
}
