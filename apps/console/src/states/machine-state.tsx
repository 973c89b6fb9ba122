/** A machine's one state, as every page shows it. */

import { type Condition, machineState } from "@bulkhead/api/conditions";
import { State } from "@bulkhead/ui/state.tsx";
import { useFleet } from "../live/live-provider.tsx";

export function useMachineState(name: string): Condition & { plainWord?: string } {
  const fleet = useFleet();
  return fleet ? machineState(fleet, name) : { role: "unknown", word: "Unknown", why: null };
}

export function MachineState({ name, wide = false }: { name: string; wide?: boolean }) {
  const { role, word, plainWord, why } = useMachineState(name);
  return (
    <span data-machine={name} title={why ?? undefined} className="text-dense font-normal">
      <State role={role} word={word} className={plainWord ? "text-wrap!" : ""} />
      {wide && role !== "ok" ? (
        <span className="block max-w-[44ch] min-w-44 text-[12px] leading-4 text-muted">{why}</span>
      ) : null}
    </span>
  );
}
