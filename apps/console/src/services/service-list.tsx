/** The services on the Overview page, worst first, with their availability. */

import type { ServiceAvailability } from "@bulkhead/api";
import { stateLabels } from "@bulkhead/api/conditions";
import { duration, plural } from "@bulkhead/core/format";
import { type Availability, availabilityText, historyRanges } from "@bulkhead/core/history";
import { type Service, worstServicesFirst } from "@bulkhead/core/services";
import { buttonVariants } from "@bulkhead/ui/button-variants.ts";
import { Section } from "@bulkhead/ui/page.tsx";
import { State } from "@bulkhead/ui/state.tsx";
import { clsx } from "clsx";
import { useState } from "react";
import { servicePath } from "../paths.ts";
import { reasonOf } from "../states/service-states.ts";
import { Since } from "../states/since.tsx";
import { TextLink } from "../text-link.tsx";
import { useAvailability } from "./use-availability.ts";

/** More services are folded, but never one that fails its clients. */
const rowsMax = 8;

/** On a phone, each row wraps into a card. */
const rowClass =
  "grid grid-cols-2 gap-x-4 gap-y-1 px-3 py-2 md:grid-cols-[minmax(0,2fr)_130px_minmax(0,3fr)_minmax(0,2fr)_minmax(0,2fr)]";

/** @param isStale Whether the console has lost its connection to the controller. */
export function ServiceList({ services, isStale }: { services: readonly Service[]; isStale: boolean }) {
  const [isExpanded, setExpanded] = useState(false);
  const past = useAvailability(services);
  const byService = new Map(past.list.map((one) => [one.service, one]));
  const dayRatio = ({ id }: Service) => byService.get(id)?.day.ratio ?? 1;
  const sorted = worstServicesFirst(services.toSorted((a, b) => dayRatio(a) - dayRatio(b)));
  const folded = sorted.filter(({ affectsClients }, index) => index < rowsMax || affectsClients);
  const note = isStale ? "Last known state" : past.isError ? "Availability could not be loaded" : null;
  return (
    <Section title="Services" note={note}>
      <table aria-label="Services" className="block rounded-md border bg-surface text-dense">
        <thead className="block text-left text-[12px] text-muted max-md:sr-only">
          <tr className={clsx(rowClass, "border-b *:font-medium")}>
            <th>Service</th>
            <th>State</th>
            <th>Reason</th>
            <th className="text-right">Last 24 hours</th>
            <th className="text-right">Last 30 days</th>
          </tr>
        </thead>
        <tbody className="block divide-y">
          {(isExpanded ? sorted : folded).map((service) => (
            <ServiceRow key={service.id} service={service} past={byService.get(service.id)} />
          ))}
        </tbody>
      </table>
      {folded.length < sorted.length ? (
        <button
          type="button"
          aria-expanded={isExpanded}
          onClick={() => setExpanded(!isExpanded)}
          className={clsx(buttonVariants({ size: "sm" }), "mt-2")}
        >
          {isExpanded ? "Show fewer" : `Show all ${plural(sorted.length, "service")}`}
        </button>
      ) : null}
    </Section>
  );
}

function ServiceRow({ service, past }: { service: Service; past: ServiceAvailability | undefined }) {
  return (
    <tr data-service={service.id} className={clsx(rowClass, service.state === "down" && "bg-bad-soft")}>
      <th scope="row" className="text-left font-normal wrap-anywhere">
        <TextLink href={servicePath(service.id)}>{service.title}</TextLink>
        <p className="text-[12px] text-muted">{service.id}</p>
      </th>
      <td>
        <State {...stateLabels[service.state]} className="font-medium" />
        <p className="text-[12px] text-muted">
          <Since at={service.since} />
        </p>
      </td>
      <td className="wrap-anywhere max-md:col-span-2 max-md:empty:hidden">{reasonOf(service)}</td>
      <AvailabilityCell label="24 hours" rangeMs={historyRanges.day} availability={past?.day} />
      <AvailabilityCell label="30 days" rangeMs={historyRanges.month} availability={past?.month} />
    </tr>
  );
}

interface AvailabilityCellProps {
  label: string;
  rangeMs: number;
  availability: Availability | undefined;
}

function AvailabilityCell({ label, rangeMs, availability }: AvailabilityCellProps) {
  return (
    <td className="md:text-right">
      <span aria-hidden className="text-muted md:hidden">
        {label}:{" "}
      </span>
      {availability ? availabilityText(availability) : "–"}
      <p className="text-[12px] leading-4 text-muted">{availability && breakdown(availability, rangeMs)}</p>
    </td>
  );
}

/** Time that is not uptime, and the length of a young history, so that 100 % of a few minutes doesn't pass for a good month. */
function breakdown({ upMs, partialMs, downMs, offMs, unknownMs }: Availability, rangeMs: number): string {
  const parts = Object.entries({ down: downMs, partial: partialMs, off: offMs, unknown: unknownMs })
    .filter(([, ms]) => ms > 0)
    .map(([state, ms]) => `${duration(ms)} ${state}`);
  const totalMs = upMs + partialMs + downMs + offMs + unknownMs;
  const span = totalMs > 0 && Math.round(totalMs) < rangeMs ? ` in ${duration(totalMs)}` : "";
  return `${parts.join(", ")}${span}`;
}
