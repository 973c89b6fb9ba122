/** The one resolver of names that people type. Case doesn't matter, and `:` is the same as `/`. */
import { canonicalAddress, parseEndpoint } from "../fleet/index.ts";
import { nodePrefix, nodeTarget } from "../patching/request.ts";
import {
  type FleetObject,
  fullName,
  isNode,
  isService,
  kindLabels,
  type ObjectKind,
  placeKinds,
} from "./objects.ts";

const slashed = (name: string): string => name.replaceAll(":", "/");
const keyOf = (name: string): string => slashed(name).toLowerCase();

/**
 * Returns what `text` can mean among `kinds`: nothing, one object, or the candidates of an ambiguous name. A full name
 * beats a short one, and a service's name beats an alias. Among full names, the earlier kind wins.
 */
export function resolveName(
  objects: readonly FleetObject[],
  text: string,
  kinds: readonly ObjectKind[],
): FleetObject[] {
  const key = keyOf(text);
  const eligible = objects.filter(({ kind }) => kinds.includes(kind));
  const matching = (namesOf: (object: FleetObject) => string[]): FleetObject[] => {
    const found = eligible.filter((object) => namesOf(object).some((name) => keyOf(name) === key));
    const first = kinds.find((kind) => found.some((object) => object.kind === kind));
    const best = found.filter((object) => object.kind === first || (isNode(object) && found.every(isNode)));
    const exact = best.filter((object) => namesOf(object).includes(slashed(text)));
    return exact.length > 0 ? exact : best;
  };
  const full = matching((object) => [fullName(object)]);
  if (full.length > 0) return full;
  const qualified = matching(qualifiedNames);
  if (qualified.length > 0) return qualified;
  const isAt = addressMatcher(text);
  const byName = eligible.filter((object) => shortNames(object).some((name) => keyOf(name) === key));
  const byAlias = eligible.filter(
    (object) => isAt(object) || aliasesOf(object).some((name) => keyOf(name) === key),
  );
  const short = byName.some(isService) ? byName : [...new Set([...byName, ...byAlias])];
  // A group often has a resource of its own name, and a cluster's address is that of its rules too.
  return short.filter(
    (part) => !short.some((whole) => !isNode(whole) && fullName(part).startsWith(`${fullName(whole)}/`)),
  );
}

function qualifiedNames(object: FleetObject): string[] {
  if (!isNode(object)) return [];
  return [nodePrefix + object.name, ...(object.cluster === null ? [] : [`${object.cluster}/${object.name}`])];
}

function shortNames(object: FleetObject): string[] {
  return isNode(object) ? [] : [object.name, object.name.slice(object.name.indexOf("/") + 1)];
}

/** A node also goes by its name without the domain, unless that looks like a host ID. */
function aliasesOf(object: FleetObject): string[] {
  const [host = ""] = object.name.split(".");
  if (!isNode(object) || /^\d+$/.test(host)) return object.aliases;
  return [host, ...qualifiedNames({ ...object, name: host }), ...object.aliases];
}

function addressMatcher(text: string): (object: FleetObject) => boolean {
  const endpoint = parseEndpoint(text);
  const address = endpoint?.address ?? canonicalAddress(text);
  return ({ addresses, ports = [] }) =>
    address !== null &&
    addresses.includes(address) &&
    (endpoint === null ||
      ports.some(({ startPort, endPort }) => startPort <= endpoint.port && endpoint.port <= endPort));
}

/** The name that selects only this object. A node that has the name of a cluster or pair is `node/NAME`. */
export function uniqueName(objects: readonly FleetObject[], object: FleetObject): string {
  if (!isNode(object)) return fullName(object);
  const places = objects.filter(({ kind }) => placeKinds.some((each) => each === kind));
  return nodeTarget(
    object.name,
    places.map(({ name }) => name),
  );
}

/** For example "web/http (port rule), shop/http (port rule)". */
export function candidatesText(candidates: readonly FleetObject[]): string {
  const shown = candidates.slice(0, 20).map((object) => `${fullName(object)} (${kindLabels[object.kind]})`);
  const more = candidates.length - shown.length;
  return [...shown, ...(more > 0 ? [`and ${more} more`] : [])].join(", ");
}

/** Why a command cannot use what `text` resolved to, or null. `isTarget` is set if a port rule is selected by its port. */
export function whyUnusable(text: string, found: readonly FleetObject[], isTarget = false): string | null {
  const [only, other] = found;
  if (other) return `${text} is ambiguous. Use one of: ${candidatesText(found)}.`;
  if (!isTarget || only?.kind !== "rule" || only.target !== undefined) return null;
  const port = only.ports?.[0]?.startPort;
  return `${only.name} shares its port with another rule, and hosts select rules by port. To include both, use all:${port} or VIP:${port}.`;
}
