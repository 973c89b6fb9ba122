/** The audit log filters: chips for common values and text fields for everything else. */
import { auditOutcomes } from "@bulkhead/core/audit";
import { count } from "@bulkhead/core/format";
import { Button } from "@bulkhead/ui/button.tsx";
import { cn } from "@bulkhead/ui/cn.ts";
import { inputStyles } from "@bulkhead/ui/field.tsx";
import { useNow } from "@bulkhead/ui/time-ago.tsx";
import { keepPreviousData, useQuery } from "@tanstack/react-query";
import { type ReactNode, useId } from "react";
import { useTRPC } from "../api/trpc.ts";
import { outcomeLabels } from "../states/other-states.ts";
import { recentDays } from "./days.ts";
import type { AuditFilters, FilterName } from "./use-audit-filters.ts";

const maxChips = 6;

const textFilters = [
  { filterName: "person", label: "Actor", placeholder: "name or email" },
  { filterName: "object", label: "Object", placeholder: "name or IP address" },
  { filterName: "action", label: "Action", placeholder: "drainstop, mscs, …" },
] as const;

export function FilterBar({ filters }: { filters: AuditFilters }) {
  const trpc = useTRPC();
  const { filterValues, filter, setFilters } = filters;
  const summary = useQuery(trpc.audit.summary.queryOptions(filter, { placeholderData: keepPreviousData }));
  return (
    <div role="search" aria-label="Audit log filters" aria-busy={summary.isFetching} className="grid gap-2">
      <TimeFilter filters={filters} />
      {textFilters.map(({ filterName, label, placeholder }) => {
        const values = summary.data?.[filterName] ?? [];
        return (
          <Row key={filterName} label={label}>
            <FilterField
              {...{ filterName, label, placeholder, filters }}
              options={values.map(({ value }) => value)}
            />
            {filterValues[filterName]
              ? null
              : values.slice(0, maxChips).map((each) => (
                  <Chip key={each.value} onClick={() => setFilters({ [filterName]: each.value })}>
                    <span className="max-w-56 truncate">{each.value}</span>
                    <span className="text-muted">{count(each.count)}</span>
                  </Chip>
                ))}
          </Row>
        );
      })}
      <Row label="Outcome">
        {auditOutcomes.map((outcome) => {
          const isOn = filterValues.outcome === outcome;
          return (
            <Chip key={outcome} isOn={isOn} onClick={() => setFilters({ outcome: isOn ? "" : outcome })}>
              {outcomeLabels[outcome].word}
            </Chip>
          );
        })}
        <FilterField
          filterName="text"
          label="Text"
          placeholder="text in the event"
          filters={filters}
          options={[]}
        />
        {Object.keys(filterValues).length > 0 ? (
          <Button variant="quiet" size="sm" onClick={() => setFilters(cleared(filterValues))}>
            Clear filters
          </Button>
        ) : null}
      </Row>
    </div>
  );
}

const cleared = (filterValues: object) =>
  Object.fromEntries(Object.keys(filterValues).map((name) => [name, ""]));

function TimeFilter({ filters: { filterValues, setFilters } }: { filters: AuditFilters }) {
  const now = useNow();
  const days = now === 0 ? [] : recentDays(now);
  return (
    <Row label="Time">
      {days.map(({ value, label }) => (
        <Chip
          key={value}
          isOn={filterValues.on === value}
          onClick={() => setFilters({ on: filterValues.on === value ? "" : value, from: "", until: "" })}
        >
          {label}
        </Chip>
      ))}
      {(["from", "until"] as const).map((filterName) => (
        <label key={filterName} className="inline-flex items-center gap-1.5 text-dense text-muted">
          {filterName}
          <input
            type="datetime-local"
            value={(filterValues[filterName] ?? "").replace(" ", "T")}
            onChange={(event) => setFilters({ on: "", [filterName]: event.target.value.replace("T", " ") })}
            className={cn(inputStyles, "h-7 w-auto px-2 text-dense")}
          />
        </label>
      ))}
    </Row>
  );
}

function Row({ label, children }: { label: string; children: ReactNode }) {
  const id = useId();
  return (
    // biome-ignore lint/a11y/useSemanticElements: a fieldset cannot be laid out in this grid.
    <div
      role="group"
      aria-labelledby={id}
      className="grid grid-cols-[64px_minmax(0,1fr)] items-start gap-x-2"
    >
      <span id={id} className="pt-1 text-dense text-muted">
        {label}
      </span>
      <div className="flex min-w-0 flex-wrap items-center gap-1.5">{children}</div>
    </div>
  );
}

interface ChipProps {
  isOn?: boolean;
  onClick: () => void;
  children: ReactNode;
}

function Chip({ isOn, ...rest }: ChipProps) {
  const classes = cn("font-normal", isOn && "border-text bg-sunken font-medium");
  return <Button size="sm" aria-pressed={isOn} className={classes} {...rest} />;
}

interface FilterFieldProps {
  filterName: FilterName;
  label: string;
  placeholder: string;
  options: readonly string[];
  filters: AuditFilters;
}

/** A filter field that applies on Enter, on blur, or when a suggestion is selected. */
function FilterField({
  filterName,
  label,
  placeholder,
  options,
  filters: { filterValues, setFilters },
}: FilterFieldProps) {
  const list = useId();
  const value = filterValues[filterName] ?? "";
  const commit = (text: string) => {
    if (text.trim() !== value) setFilters({ [filterName]: text.trim() });
  };
  return (
    <>
      <input
        key={value}
        type="search"
        aria-label={label}
        placeholder={placeholder}
        defaultValue={value}
        list={options.length > 0 ? list : undefined}
        onChange={({ target }) => {
          if (target.value === "" || options.includes(target.value)) commit(target.value);
        }}
        onBlur={({ target }) => commit(target.value)}
        onKeyDown={(event) => {
          if (event.key === "Enter") commit(event.currentTarget.value);
        }}
        className={cn(inputStyles, "h-7 w-52 px-2 text-dense", value && "border-text font-medium")}
      />
      <datalist id={list}>
        {options.map((option) => (
          <option key={option} value={option} />
        ))}
      </datalist>
    </>
  );
}
