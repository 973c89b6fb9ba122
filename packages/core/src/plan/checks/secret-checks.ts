/** B-secret: checks that references to named secrets resolve, and flags secrets that are written directly into the file. */
import { type Cure, cureWith } from "../../fixes/fix.ts";
import { mapValues, mask, type Refusal, type RefusalText } from "../../fleet/index.ts";
import { addressAgent, fenceDeviceId, fenceDevicesOf, fenceTargetParameters } from "../../mscs/index.ts";
import {
  forEachString,
  holdsLiteral,
  holdsMask,
  isFencePassword,
  isSecretId,
  literalsIn,
  pinSecrets,
  referencesIn,
  type StringLocation,
  secretNameOf,
  secretReference,
  takesReferences,
} from "../../secrets/index.ts";
import { type Objects, refusal, warning } from "../refusals.ts";
import type { Intent, Inventory } from "../types.ts";

/** A part of the file that can hold secrets. */
interface SecretHolder {
  cluster: string;
  objects: Objects;
  /** For messages, such as `resource db of group sql in data`. */
  title: string;
  /** The prefix of the suggested secret name. */
  stem: string;
  part: object;
  /** Parameters that the address checks must be able to read. */
  addresses: readonly string[];
  isFencing?: true;
}

function secretHolders({ wlbs, mscs }: Intent): SecretHolder[] {
  const programs = Object.entries(wlbs).flatMap(([cluster, { rules }]) =>
    Object.entries(rules).flatMap(([rule, { probe, probes = [], hooks = [] }]): SecretHolder[] => {
      const objects: Objects = [
        ["wlbs-cluster", cluster],
        ["port-rule", rule],
      ];
      const holder = (what: string, stem: string, part: object): SecretHolder => ({
        cluster,
        objects,
        title: `${what} of rule ${rule} in ${cluster}`,
        stem: `${stem}-${rule}`,
        part,
        addresses: [],
      });
      return [
        ...(probe ? [holder("the probe", "probe", probe)] : []),
        ...probes.map((each, at) => holder(`probe ${at + 1}`, "probe", each)),
        ...hooks.map((each, at) => holder(`hook ${at + 1}`, "hook", { hooks: [each] })),
      ];
    }),
  );
  const pairs = Object.entries(mscs).flatMap(([cluster, { fencing, groups }]): SecretHolder[] => {
    const pair: Objects = [["mscs-cluster", cluster]];
    const devices = fenceDevicesOf(fencing).flatMap(({ parameters: shared, nodes }, index) => {
      const what = index === 0 ? "the fencing" : `fallback ${index} of the fencing`;
      const holder = (node: string | null, parameters: object): SecretHolder => ({
        cluster,
        objects: node === null ? pair : [...pair, ["node", node]],
        title: node === null ? `${what} of ${cluster}` : `${what} of ${node} in ${cluster}`,
        stem: fenceDeviceId(node ?? cluster, index),
        part: { parameters },
        addresses: fenceTargetParameters,
        isFencing: true,
      });
      return [holder(null, shared), ...Object.entries(nodes).map(([node, own]) => holder(node, own))];
    });
    return [
      ...devices,
      ...Object.entries(groups).flatMap(([group, { resources }]) =>
        resources.map(
          (resource): SecretHolder => ({
            cluster,
            objects: [...pair, ["group", group], ["resource", resource.name]],
            title: `resource ${resource.name} of group ${group} in ${cluster}`,
            stem: resource.name,
            part: resource,
            addresses: (resource.type === "ocf" ? addressAgent(resource.agent)?.parameters : null) ?? [],
          }),
        ),
      ),
    ];
  });
  return [...programs, ...pairs];
}

export function checkSecrets(intent: Intent, inventory: Inventory): Refusal[] {
  return secretHolders(intent).flatMap((site) => {
    const refusals: Refusal[] = [];
    forEachString(site.part, (text, place) => {
      const targets = [...new Set(referencesIn(text))];
      refusals.push(...targets.flatMap((target) => checkReference(target, { site, place }, inventory)));
      const isRefused = site.isFencing && targets.length === 0 && isFencePassword(place.key);
      if (isRefused || (holdsLiteral(text, place) && !holdsMask(text, place)))
        refusals.push(
          (isRefused ? refusal : warning)("B-secret", site.objects, literalSecretText({ site, place })),
        );
    });
    return refusals;
  });
}

/** Finds masks from an export that hides secrets. A value that is already deployed is only a warning. */
export function checkMasks(intent: Intent, deployed: Intent | null): Refusal[] {
  const found = valuesIn(intent, (text) => text.includes(mask));
  if (found.length === 0) return [];
  const before = new Map(
    deployed ? valuesIn(deployed, () => true).map(({ field, text }) => [field, text]) : [],
  );
  const literals = literalsIn(deployed);
  return found.flatMap(({ objects, field, text, isMask }) => {
    // An export also masks a password wherever else the file repeats it.
    if (!isMask && !literals.some((literal) => before.get(field)?.includes(literal))) return [];
    const isDeployed = before.get(field) === text;
    return (isDeployed ? warning : refusal)("B-secret", objects, {
      about: [field],
      message: `${field} has ${mask} in place of a secret`,
      reason:
        "The file is a copy in which secrets are hidden. The nodes would use the asterisks as the password.",
      cure: 'Use a named secret there, or run "bulkhead export" as an admin and repeat your changes in that file.',
    });
  });
}

interface FieldValue {
  objects: Objects;
  field: string;
  text: string;
  isMask: boolean;
}

function valuesIn(intent: Intent, isWanted: (text: string) => boolean): FieldValue[] {
  const found: FieldValue[] = [];
  for (const site of secretHolders(intent))
    forEachString(site.part, (text, place) => {
      if (!isWanted(text)) return;
      found.push({
        objects: site.objects,
        field: fieldText({ site, place }),
        text,
        isMask: holdsMask(text, place),
      });
    });
  return found;
}

interface SecretLocation {
  site: SecretHolder;
  place: StringLocation;
}

function fieldText({ site, place: { kind, key } }: SecretLocation): string {
  if (kind === "argument") return `Argument ${Number(key) + 1} of ${site.title}`;
  return `${kind === "parameter" ? "Parameter" : "Field"} ${key} of ${site.title}`;
}

function checkReference(target: string, where: SecretLocation, inventory: Inventory): Refusal[] {
  const { site, place } = where;
  const name = secretNameOf(target);
  const refused = (problem: string, words: Pick<Refusal, "reason" | "cure" | "repair">) => [
    refusal("B-secret", site.objects, { message: `${fieldText(where)} ${problem}`, ...words }),
  ];
  if (!takesReferences(place))
    return refused("cannot use a secret", {
      reason:
        "Secrets are supported only in agent parameters, command lines, the text that a probe sends, and the arguments of probe scripts and hooks.",
      cure: "Write the value directly.",
    });
  if (place.kind === "parameter" && site.addresses.includes(place.key))
    return refused("cannot use a secret", {
      reason: "The plan must check that no other machine has this address.",
      cure: "Write the value directly.",
    });
  if (isSecretId(target))
    return refused(`refers to a specific version of secret ${name}`, {
      reason: "The version is chosen when the plan is created.",
      cure: `Write ${secretReference(name)}.`,
    });
  if (idsFor(inventory, site.cluster).has(name)) return [];
  return refused(`uses secret ${name}, which is not set for ${site.cluster}`, {
    reason:
      "A cluster can use only its own secrets. Only a fleet-wide admin can give it access to a fleet-wide secret.",
    ...cureWith`${{ kind: "setSecret", name, cluster: site.cluster }}.`,
  });
}

function literalSecretText(where: SecretLocation): RefusalText {
  const { site, place } = where;
  const suffix = place.kind === "parameter" ? place.key : "password";
  const name = `${site.stem}-${suffix}`.slice(0, 63);
  const set = { kind: "setSecret", name, cluster: site.cluster } as const;
  const fixes: Partial<Record<string, Cure>> = {
    parameter: cureWith`${set} and enter a new value, then write ${place.key}: "${secretReference(name)}".`,
    command: cureWith`${set} and enter a new value, then write ${secretReference(name)} in its place and put the whole command in quotes.`,
    argument: cureWith`${set} and enter a new value, then write "${secretReference(name)}" in its place.`,
    setting: {
      cure:
        place.key === "options"
          ? "Put it in a root-only file on both nodes, and refer to that file with credentials=."
          : "Use a health check that needs no key, or a probe script with a named secret as its argument.",
    },
  };
  return {
    about: [place.key],
    message: `${fieldText(where)} seems to contain a secret`,
    reason:
      "The fleet file is stored unencrypted with every plan. The value is masked for roles that cannot deploy here.",
    ...(fixes[place.kind] ?? { cure: "" }),
  };
}

function idsFor({ secrets = [] }: Inventory, cluster: string): Map<string, string> {
  return new Map(secrets.filter((use) => use.cluster === cluster).map(({ id }) => [secretNameOf(id), id]));
}

/** Pins each secret reference to a version. Policies are compiled from the result. */
export function withPinnedSecrets(intent: Intent, inventory: Inventory): Intent {
  if (!inventory.secrets?.length) return intent;
  const pin = <T>(part: T, cluster: string) => pinSecrets(part, idsFor(inventory, cluster));
  return { wlbs: mapValues(intent.wlbs, pin), mscs: mapValues(intent.mscs, pin) };
}
