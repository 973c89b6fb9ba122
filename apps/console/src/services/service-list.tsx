/** The services on the Overview page, in the fleet file's order, with their availability. */

import { serviceLabel } from "@bulkhead/api/conditions";
import { plural } from "@bulkhead/core/format";
import { type Service, worstServicesFirst } from "@bulkhead/core/services";
import { Section } from "@bulkhead/ui/page.tsx";
import { State } from "@bulkhead/ui/state.tsx";
import { servicePath } from "../paths.ts";
import { Since } from "../states/since.tsx";
import { TextLink } from "../text-link.tsx";
import { AvailabilityCell } from "./availability.tsx";
import { useAvailability } from "./use-availability.ts";

/** More services are left to the Services page, the healthiest first. */
const rowsMax = 8;

/** @param isStale Whether the console has lost its connection to the controller. */
export function ServiceList({ services, isStale }: { services: readonly Service[]; isStale: boolean }) {
  const past = useAvailability(services);
  const worst = worstServicesFirst(services).slice(0, rowsMax);
  const note = isStale
    ? "Last known state"
    : past.isError
      ? "Availability could not be loaded"
      : "Last 24 hours";
  const all = <TextLink href="/services">All {plural(services.length, "service")}</TextLink>;
  return (
    <Section title="Services" note={note} actions={services.length > rowsMax ? all : null}>
      <table aria-label="Services" className="block rounded-md border bg-surface text-dense">
        <tbody className="block divide-y">
          {services
            .filter((service) => worst.includes(service))
            .map(({ id, since, uses, ...status }) => (
              <tr key={id} data-service={id} className="grid grid-cols-2 gap-x-3 px-3 py-2">
                <th scope="row" className="text-left font-normal text-muted wrap-anywhere">
                  <TextLink href={servicePath(id)}>{id}</TextLink> {uses ? `uses ${uses.join(", ")}` : null}
                  <p className="flex flex-wrap gap-x-1.5">
                    <State {...serviceLabel(status)} className="font-medium" /> <Since at={since} />
                  </p>
                  {status.setupStep}
                </th>
                <td>
                  <AvailabilityCell past={past.list.find(({ service }) => service === id)} range="day" />
                </td>
              </tr>
            ))}
        </tbody>
      </table>
    </Section>
  );
}
