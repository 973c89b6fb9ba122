/** What is wrong with the fleet's services and pairs, in a form that can be compared with an earlier moment. */

import { type Message, serviceId } from "../fleet/index.ts";
import { replicaAddresses } from "../mscs/index.ts";
import { isServed, type Service } from "../services/index.ts";
import { type Machine, type PairState, type PatchFleet, servicesOf } from "./fleet.ts";
import { say } from "./messages.ts";
import type { Progress } from "./progress.ts";

export interface Fault {
  /** Stored with the run, so its format must not change. */
  key: string;
  cluster: string;
  text: Message;
  /** Clients are failing. */
  isOutage: boolean;
}

/** Omits the results of commands, and the absence of machines that a job has taken. */
export function faultsOf({ services, pairs, taken }: PatchFleet): Fault[] {
  const idle = replicaAddressIds(pairs.filter(({ nodes }) => nodes.some(({ name }) => taken.has(name))));
  const established = services.filter(({ id, isNew }) => !isNew && !idle.includes(id));
  return [
    ...established.flatMap(serviceFaults),
    ...established.flatMap((service) => nodeFaults(service, taken)),
    ...pairs.flatMap((pair) => protectionFaults(pair, taken)),
  ];
}

/** What "before" means for the work on this machine. */
export function baselineOf(fleet: PatchFleet, machine: Machine): Pick<Progress, "known" | "served"> {
  const idle = replicaAddressIds(fleet.pairs);
  const served = servicesOf(fleet, machine).filter(
    (service) => isServed(service) && !idle.includes(service.id),
  );
  return { known: faultsOf(fleet).map(({ key }) => key), served: served.map(({ id }) => id) };
}

/** The keys of the faults that these nodes can have. */
export function nodeFaultKeys({ services }: PatchFleet, nodes: readonly string[]): string[] {
  return services.flatMap(({ id }) => nodes.map((node) => nodeFaultKey(id, node)));
}

const nodeFaultKey = (service: string, node: string): string => `node ${service} ${node}`;

function replicaAddressIds(pairs: readonly PairState[]): string[] {
  return pairs.flatMap((pair) => replicaAddresses(pair).map((group) => serviceId(pair.name, group)));
}

/** A state includes the faults of all milder ones, so that a recovery never looks like a new fault. */
function serviceFaults(service: Service): Fault[] {
  const { id, cluster, state, cause, affectsClients, isPlanned } = service;
  // The next attempt of an overdue probe decides whether there is a fault.
  const isUnknown = state === "unknown" && cause !== "unchecked" && cause !== "probe-overdue";
  const levels = [
    ...(state === "down" ? ["down"] : []),
    ...(affectsClients ? ["clients"] : []),
    ...(affectsClients || isUnknown ? ["unknown"] : []),
  ];
  if (isPlanned) return [];
  const text = say("service", service);
  return levels.map((level) => ({ key: `${level} ${id}`, cluster, text, isOutage: level !== "unknown" }));
}

function nodeFaults({ id, cluster, nodes }: Service, taken: PatchFleet["taken"]): Fault[] {
  return nodes
    .filter(({ node, health }) => ["fails", "lost", "silent"].includes(health) && !taken.has(node))
    .map((one) => ({
      key: nodeFaultKey(id, one.node),
      cluster,
      text: say("cannot-serve", id, one),
      isOutage: false,
    }));
}

function protectionFaults(pair: PairState, taken: PatchFleet["taken"]): Fault[] {
  const { name, nodes, witness, view, protection } = pair;
  const members = [...nodes.map((node) => node.name), ...(witness ? [witness.node] : [])];
  const isPlanned =
    members.some((node) => taken.has(node)) || view?.isMaintenance || view?.nodes.some(({ pause }) => pause);
  if (protection.isProtected || isPlanned) return [];
  return [{ key: `pair ${name}`, cluster: name, text: say("unprotected", pair), isOutage: false }];
}
