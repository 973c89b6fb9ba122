/** The Prometheus metrics of services. */
import type { FleetSnapshot } from "@bulkhead/api";
import { type Service, serviceStates } from "@bulkhead/core/services";
import type { Metric } from "@bulkhead/net";

type ServiceMetric = Metric<{ fleet: FleetSnapshot }>;

const labelsOf = ({ cluster, name }: Service): Record<string, string> => ({ cluster, name });

function perService(help: string, value: (service: Service) => number): ServiceMetric {
  return {
    kind: "gauge",
    help,
    labels: ["cluster", "name"],
    read: ({ fleet }) =>
      fleet.services.map((service) => ({ labels: labelsOf(service), value: value(service) })),
  };
}

export const serviceMetrics: Record<string, ServiceMetric> = {
  service_state: {
    kind: "gauge",
    help: "1 for the current state of the port rule, worker or group, and 0 for the others: up, degraded, down, off or unknown.",
    labels: ["cluster", "name", "state"],
    read: ({ fleet }) =>
      fleet.services.flatMap((service) =>
        serviceStates.map((state) => ({
          labels: { ...labelsOf(service), state },
          value: Number(service.state === state),
        })),
      ),
  },
  service_clients_affected: perService("1 while some or all clients of the service fail.", (service) =>
    Number(service.affectsClients),
  ),
  service_planned: perService(
    "1 while the state is the result of a command, such as a move or a pause.",
    (service) => Number(service.isPlanned),
  ),
  service_new: perService("1 from the first deployment of the service until it first works.", (service) =>
    Number(service.isNew),
  ),
};
