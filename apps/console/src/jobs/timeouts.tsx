/** The timeouts of a patch run, maintenance, drill or release. */
import { Disclosure } from "@bulkhead/ui/disclosure.tsx";
import { TextField } from "@bulkhead/ui/field.tsx";
import type { ReactNode } from "react";

const fields = [
  { name: "drainTimeoutS", label: "Drain", help: "Open connections are then closed." },
  { name: "updateTimeoutS", label: "Update", help: "The job then halts." },
  { name: "healthTimeoutS", label: "Health", help: "To come back and be healthy." },
] as const;

type Seconds = Partial<Record<(typeof fields)[number]["name"], number>>;

/** Has a field for each timeout in `seconds`. */
export function Timeouts({
  seconds,
  onChange,
}: {
  seconds: Seconds;
  onChange: (change: Seconds) => void;
}): ReactNode {
  return (
    <Disclosure summary="Timeouts in minutes">
      <div className="grid items-start gap-4 sm:grid-cols-3">
        {fields.map(({ name, label, help }) => {
          const value = seconds[name];
          return value === undefined ? null : (
            <TextField
              key={name}
              label={label}
              help={help}
              type="number"
              min={0.1}
              max={1440}
              step="any"
              required
              defaultValue={value / 60}
              onChange={({ target }) => onChange({ [name]: Math.round(Number(target.value) * 60) })}
            />
          );
        })}
      </div>
    </Disclosure>
  );
}
