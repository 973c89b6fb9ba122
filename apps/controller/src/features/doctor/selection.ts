/** Selects the places and risks that `bulkhead doctor NAME` covers. */
import type { FleetSnapshot, Missing } from "@bulkhead/api";
import type { Risk } from "@bulkhead/core/doctor";
import { isSameName } from "@bulkhead/core/fleet";
import {
  fleetObjects,
  isNode,
  isService,
  nodeKinds,
  placeKinds,
  resolveName,
  serviceKinds,
} from "@bulkhead/core/names";
import type { Place } from "@bulkhead/core/problems";
import { placesOf } from "../status/members.ts";

export interface Selection {
  /** The clusters and pairs to inspect. */
  places: Place[];
  hasController: boolean;
  /** False for a node or service, which shows only some risks of its place. */
  isWhole: boolean;
  includes(risk: Pick<Risk, "place" | "nodes" | "service">): boolean;
}

/** `fleet` has only what the caller may see. */
export function select(fleet: FleetSnapshot, name: string | null, isFleetWide: boolean): Selection | Missing {
  const all = placesOf(fleet);
  const bare = (places: readonly Place[]): Place[] =>
    places.map((place) => ({ kind: place.kind, name: place.name }));
  if (name === null)
    return { places: bare(all), hasController: isFleetWide, isWhole: true, includes: () => true };
  const hasController = isFleetWide && isSameName(name, "controller");
  const others = hasController ? [] : [...nodeKinds, ...serviceKinds];
  // A report changes nothing, so it covers every candidate of an ambiguous name.
  const found = resolveName(fleetObjects(fleet), name, [...placeKinds, ...others]);
  const named = found.filter(isNode).map((node) => node.name);
  const services = found.filter(isService);
  const isWhole = named.length + services.length === 0;
  const places = all.filter((place) =>
    found.some((one) => (isNode(one) ? place.nodes.includes(one.name) : one.cluster === place.name)),
  );
  if (places.length === 0 && !hasController) {
    const names = [...all.map((place) => place.name), ...(isFleetWide ? ["controller"] : [])].slice(-20);
    return {
      missing: `A deployed cluster, pair, service or node named ${name}`,
      fix: `Omit the name, or use one of: ${names.join(", ")}.`,
    };
  }
  const includes: Selection["includes"] = ({ place, nodes, service }) => {
    if (place.kind === "controller" || place.kind === "audit") return hasController;
    if (named.length > 0 && nodes.length > 0) return nodes.some((node) => named.includes(node));
    if (services.length > 0 && service !== null)
      return services.some((one) => one.cluster === place.name && one.name === service);
    // By its nodes, a pair also gets violations of the wall and the problems of a shared witness.
    return places.some(
      (own) =>
        (own.kind === place.kind && own.name === place.name) || nodes.some((one) => own.nodes.includes(one)),
    );
  };
  return { places: bare(places), hasController, isWhole, includes };
}
