/** The state of a cluster or pair, and of the services in it. */
import { type MscsCluster, placeCondition, serviceLabel, type WlbsCluster } from "@bulkhead/api/conditions";
import { count } from "@bulkhead/core/format";
import { isAlert, isStateOf } from "@bulkhead/core/problems";
import type { Service } from "@bulkhead/core/services";
import { State } from "@bulkhead/ui/state.tsx";
import { useFleet } from "../live/live-provider.tsx";
import { servicePath } from "../paths.ts";
import { TextLink } from "../text-link.tsx";
import { placeRisk } from "./service-states.ts";
import { Since } from "./since.tsx";

const servicesMax = 6;

export function PlaceState({ place }: { place: WlbsCluster | MscsCluster }) {
  const { services = [], problems = [] } = useFleet() ?? {};
  const condition = placeCondition(services, place.name);
  const risk = placeRisk(place, problems);
  return (
    <span className="inline-flex flex-wrap items-baseline gap-x-3">
      <span data-place-state={place.name} title={condition.why ?? undefined}>
        <State role={condition.role} word={condition.word} />
      </span>
      {risk ? (
        <span title={risk.why ?? undefined} className="rounded-full border px-2 text-[12px]">
          <State role={risk.role} word={risk.word} />
        </span>
      ) : null}
    </span>
  );
}

/** One line per service. It includes the reason, unless the service is up or a problem on the page gives it. */
export function ServiceStates({ services }: { services: readonly Service[] }) {
  const shown = useFleet()?.problems.filter((one) => isAlert(one) || (one.repair && !one.isPlanned)) ?? [];
  const isExplained = (service: Service): boolean =>
    service.state === "up" || shown.some((problem) => isStateOf(problem, service));
  return (
    <span className="flex flex-wrap gap-x-6 gap-y-0.5">
      {services.slice(0, servicesMax).map((service) => (
        <span key={service.id} data-service={service.id} className="wrap-anywhere">
          <TextLink href={servicePath(service.id)}>{service.id}</TextLink>{" "}
          <State {...serviceLabel(service)} className="mx-1 items-baseline! *:self-center" />{" "}
          <Since at={service.since} />
          {isExplained(service) ? null : `: ${service.setupStep ?? service.reason}`}
        </span>
      ))}
      {services.length > servicesMax ? `and ${count(services.length - servicesMax)} more` : null}
    </span>
  );
}
