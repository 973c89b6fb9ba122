/** Pickers for machines. A machine that cannot take the role is listed as unavailable, with the reason. */

import { cidrText, type Machine, type Role, whyUnavailable } from "@bulkhead/core/draft/machines";
import { cn } from "@bulkhead/ui/cn.ts";
import { FieldNote } from "@bulkhead/ui/field.tsx";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { useId } from "react";
import { useController } from "react-hook-form";
import { ActionLink } from "../actions/action-link.tsx";
import type { SelectOption } from "./fields.tsx";

/** Available machines come first. */
function choicesOf(
  machines: readonly Machine[],
  role: Role,
  whyNot = whyUnavailable,
): { machine: Machine; why: string | null }[] {
  return machines
    .map((machine) => ({ machine, why: whyNot(machine, role) }))
    .sort((a, b) => Number(a.why !== null) - Number(b.why !== null));
}

const nameWithState = ({ name, state }: Machine) => (state === "online" ? name : `${name} (${state})`);

export function machineOptions(machines: readonly Machine[], role: Role): SelectOption[] {
  return choicesOf(machines, role).map(({ machine, why }) => ({
    value: machine.name,
    text: why === null ? nameWithState(machine) : `${machine.name} (unavailable): ${why}`,
    isDisabled: why !== null,
  }));
}

interface MachineCheckboxesProps {
  name: string;
  label: string;
  help: string;
  machines: readonly Machine[];
  role: Role;
  validate?: (names: string[]) => true | string;
  whyNot?: typeof whyUnavailable;
  /** Scrolls after about five machines. */
  isShort?: boolean;
}

export function MachineCheckboxes({
  name,
  label,
  help,
  machines,
  role,
  validate = () => true,
  whyNot,
  isShort,
}: MachineCheckboxesProps) {
  const { field, fieldState } = useController({ name, rules: { validate } });
  const id = useId();
  const chosen = field.value as string[];
  const toggle = (machine: string) =>
    field.onChange(
      chosen.includes(machine) ? chosen.filter((each) => each !== machine) : [...chosen, machine],
    );
  return (
    <fieldset className="grid min-w-0 gap-1" aria-describedby={`${id}-note`}>
      <legend className="mb-1 text-dense font-medium">{label}</legend>
      <div
        // biome-ignore lint/a11y/noNoninteractiveTabindex: the list must scroll by keyboard, even if no machine is available.
        tabIndex={0}
        className={cn(
          "divide-y overflow-y-auto rounded-md border bg-surface empty:hidden",
          isShort ? "max-h-52" : "max-h-[32rem]",
        )}
      >
        {choicesOf(machines, role, whyNot).map(({ machine, why }, i) => (
          <div key={machine.name} className="flex flex-wrap items-start gap-x-4 px-3 py-1.5 text-dense">
            <label
              className={cn(
                "flex min-w-32 items-center gap-2 font-medium wrap-anywhere",
                why && "text-muted",
              )}
            >
              <input
                type="checkbox"
                ref={i === 0 ? field.ref : undefined}
                checked={chosen.includes(machine.name)}
                disabled={why !== null && !chosen.includes(machine.name)}
                onChange={() => toggle(machine.name)}
                aria-describedby={`${id}-${i}`}
                className="size-4 shrink-0 accent-ink"
              />
              {nameWithState(machine)}
            </label>
            <span id={`${id}-${i}`} className="min-w-0 flex-1 basis-56 text-muted">
              {why === null
                ? machine.addresses.map((own) => `${cidrText(own)} (${own.interface})`).join(", ")
                : `Unavailable. ${why}`}
            </span>
          </div>
        ))}
      </div>
      <FieldNote id={`${id}-note`} help={help} error={fieldState.error?.message} />
    </fieldset>
  );
}

interface TooFewMachinesProps {
  machines: readonly Machine[];
  role: Role;
  needed: number;
  children: string;
}

/** Offers enrollment if fewer machines are available than needed. */
export function TooFewMachines({ machines, role, needed, children }: TooFewMachinesProps) {
  const count = machines.filter((machine) => whyUnavailable(machine, role) === null).length;
  if (count >= needed) return null;
  return (
    <Notice
      role="warn"
      title={count === 0 ? "No machine is available" : "Not enough machines are available"}
      action={
        <ActionLink needs="enrol" href="/machines?enrol" size="sm">
          Enroll machines
        </ActionLink>
      }
    >
      {children}
    </Notice>
  );
}
