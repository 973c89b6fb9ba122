/** B-secret: checks that references to named secrets resolve, and flags secrets that are written directly into the file. */
import { fixWith, type WrittenFix } from "../../fixes/fix.ts";
import {
  addressOwner,
  defineMessages,
  type Message,
  mapValues,
  mask,
  messageKey,
  render,
} from "../../fleet/index.ts";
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
import { type Objects, type RefusalMessage, refusal, warnIf } from "../refusals.ts";
import type { Intent, Inventory } from "../types.ts";
import { groupObjects, groupsOf, pairObjects, resourceObjects } from "./iteration.ts";

/** A part of the file that can hold secrets. */
interface SecretHolder {
  cluster: string;
  objects: Objects;
  /** For messages, such as `resource db of group sql in data`. */
  title: Message;
  /** The prefix of the suggested secret name. */
  stem: string;
  part: object;
  /** Parameters that the address checks must be able to read. */
  addresses: readonly string[];
  isFencing?: true;
  isApplication?: true;
}

const holderName = defineMessages({
  "only-probe": (rule: string, cluster: string) => `the probe of rule ${rule} in ${cluster}`,
  probe: (rule: string, cluster: string, index: number) => `probe ${index + 1} of rule ${rule} in ${cluster}`,
  hook: (rule: string, cluster: string, index: number) => `hook ${index + 1} of rule ${rule} in ${cluster}`,
  application: (cluster: string) => `the application of ${cluster}`,
  backup: (group: string, cluster: string) => `the backup of ${cluster}/${group}`,
  fencing: (node: string | null, cluster: string, index: number) => {
    const what = index === 0 ? "the fencing" : `fallback ${index} of the fencing`;
    return node === null ? `${what} of ${cluster}` : `${what} of ${node} in ${cluster}`;
  },
});

/** One string in a holder. */
interface Value extends Pick<StringLocation, "kind" | "key"> {
  site: SecretHolder;
}

function fieldText({ site, kind, key }: Value): string {
  // What a probe sends is treated as an argument, but has a name instead of a position.
  if (kind === "argument" && key !== "send") return `Argument ${Number(key) + 1} of ${render(site.title)}`;
  if (site.isApplication && kind === "parameter") return `Variable ${key} of ${render(site.title)}`;
  return `${kind === "parameter" ? "Parameter" : "Field"} ${key} of ${render(site.title)}`;
}

function literalFix({ site, kind, key }: Value): WrittenFix {
  const name = `${site.stem}-${kind === "parameter" ? key : "password"}`.slice(0, 63);
  const set = { kind: "setSecret", name, cluster: site.cluster } as const;
  return {
    parameter: fixWith`${set} and enter a new value, then write ${key}: "${secretReference(name)}".`,
    command: fixWith`${set} and enter a new value, then write ${secretReference(name)} in its place and put the whole command in quotes.`,
    argument: fixWith`${set} and enter a new value, then write "${secretReference(name)}" in its place.`,
    setting: {
      fix:
        key === "options"
          ? "Put it in a root-only file on both nodes, and refer to that file with credentials=."
          : key === "path" || key === "command"
            ? "Use a health check that needs no key, or a probe script with a named secret as its argument."
            : "Keep that setting in postgresql.conf on both nodes, or put the password in a file there.",
    },
    other: { fix: "" },
  }[kind];
}

const say = defineMessages({
  "secret-not-allowed": (value: Value, isAddress: boolean) =>
    refusal("B-secret", value.site.objects, {
      message: `${fieldText(value)} cannot use a secret`,
      reason: isAddress
        ? "The plan must check that no other machine has this address."
        : "Secrets are supported only in an application's environment, agent parameters, command lines, the text that a probe sends, and the arguments of probe scripts and hooks.",
      fix: "Write the value directly.",
    }),
  "pinned-version": (value: Value, name: string) =>
    refusal("B-secret", value.site.objects, {
      message: `${fieldText(value)} refers to a specific version of secret ${name}`,
      reason: "The version is chosen when the plan is created.",
      fix: `Write ${secretReference(name)}.`,
    }),
  "secret-not-set": (value: Value, name: string) =>
    refusal("B-secret", value.site.objects, {
      message: `${fieldText(value)} uses secret ${name}, which is not set for ${value.site.cluster}`,
      reason:
        "A cluster can use only its own secrets. Only a fleet-wide admin can give it access to a fleet-wide secret.",
      ...fixWith`${{ kind: "setSecret", name, cluster: value.site.cluster }}.`,
    }),
  "literal-secret": (value: Value) =>
    refusal("B-secret", value.site.objects, {
      about: [value.key],
      message: `${fieldText(value)} seems to contain a secret`,
      reason:
        "The fleet file is stored unencrypted with every plan. The value is masked for roles that cannot deploy here.",
      ...literalFix(value),
    }),
  "masked-secret": (value: Value) =>
    refusal("B-secret", value.site.objects, {
      about: [value.site.title.args.join(), value.kind, value.key],
      message: `${fieldText(value)} has ${mask} in place of a secret`,
      reason:
        "The file is a copy in which secrets are hidden. The nodes would use the asterisks as the password.",
      fix: 'Use a named secret there, or run "bulkhead export" as an admin and repeat your changes in that file.',
    }),
});

function secretHolders({ wlbs, mscs }: Intent): SecretHolder[] {
  const programs = Object.entries(wlbs).flatMap(([cluster, { rules }]) =>
    Object.entries(rules).flatMap(([rule, { probe, probes = [], hooks = [] }]): SecretHolder[] => {
      const objects: Objects = [
        ["wlbs-cluster", cluster],
        ["port-rule", rule],
      ];
      const holder = (title: Message, stem: string, part: object): SecretHolder => ({
        cluster,
        objects,
        title,
        stem: `${stem}-${rule}`,
        part,
        addresses: [],
      });
      return [
        ...(probe ? [holder(holderName("only-probe", rule, cluster), "probe", probe)] : []),
        ...probes.map((each, at) => holder(holderName("probe", rule, cluster, at), "probe", each)),
        ...hooks.map((each, at) => holder(holderName("hook", rule, cluster, at), "hook", { hooks: [each] })),
      ];
    }),
  );
  const applications = Object.entries(wlbs).flatMap(([cluster, { application }]): SecretHolder[] => {
    if (!application) return [];
    const objects: Objects = [["wlbs-cluster", cluster]];
    const title = holderName("application", cluster);
    return [
      { cluster, objects, title, stem: cluster, part: { application }, addresses: [], isApplication: true },
    ];
  });
  const pairs = Object.entries(mscs).flatMap(([cluster, pair]): SecretHolder[] => {
    const devices = fenceDevicesOf(pair.fencing).flatMap(({ parameters: shared, nodes }, index) => {
      const holder = (node: string | null, parameters: object): SecretHolder => ({
        cluster,
        objects: node === null ? pairObjects(cluster) : pairObjects(cluster, node),
        title: holderName("fencing", node, cluster, index),
        stem: fenceDeviceId(node ?? cluster, index),
        part: { parameters },
        addresses: fenceTargetParameters,
        isFencing: true,
      });
      return [holder(null, shared), ...Object.entries(nodes).map(([node, own]) => holder(node, own))];
    });
    const resources = groupsOf(cluster, pair).flatMap((at) =>
      at.group.resources.map((resource) => ({
        cluster,
        objects: resourceObjects(at, resource.name),
        title: addressOwner("resource", resource.name, at.name, cluster),
        stem: resource.name,
        part: resource,
        addresses: (resource.type === "ocf" ? addressAgent(resource.agent)?.parameters : null) ?? [],
      })),
    );
    const backups = groupsOf(cluster, pair).flatMap((at): SecretHolder[] => {
      const { encryptionKey, s3 } = at.group.backup ?? {};
      const title = holderName("backup", at.name, cluster);
      const holder = { cluster, objects: groupObjects(at), title, stem: "backup", addresses: [] };
      return encryptionKey ? [{ ...holder, part: { encryptionKey, s3 } }] : [];
    });
    return [...devices, ...resources, ...backups];
  });
  return [...programs, ...applications, ...pairs];
}

export function checkSecrets(intent: Intent, inventory: Inventory): RefusalMessage[] {
  const refusals: RefusalMessage[] = [];
  for (const site of secretHolders(intent))
    forEachString(site.part, (text, place) => {
      const value = { site, kind: place.kind, key: place.key };
      const targets = [...new Set(referencesIn(text))];
      for (const target of targets)
        if (takesReferences(place)) refusals.push(...checkReference(target, value, inventory));
        else refusals.push(say("secret-not-allowed", value, false));
      const isRefused = site.isFencing && targets.length === 0 && isFencePassword(place.key);
      if (isRefused || (holdsLiteral(text, place) && !holdsMask(text, place)))
        refusals.push(warnIf(!isRefused, say("literal-secret", value)));
    });
  return refusals;
}

function checkReference(target: string, value: Value, inventory: Inventory): RefusalMessage[] {
  const { site, kind, key } = value;
  const name = secretNameOf(target);
  if (kind === "parameter" && site.addresses.includes(key)) return [say("secret-not-allowed", value, true)];
  if (isSecretId(target)) return [say("pinned-version", value, name)];
  return idsFor(inventory, site.cluster).has(name) ? [] : [say("secret-not-set", value, name)];
}

/** Finds masks from an export that hides secrets. A value that is already deployed is only a warning. */
export function checkMasks(intent: Intent, deployed: Intent | null): RefusalMessage[] {
  const found = valuesIn(intent, (text) => text.includes(mask));
  if (found.length === 0) return [];
  const keyOf = ({ site, kind, key }: Value) => `${messageKey(site.title)} ${kind} ${key}`;
  const before = new Map(deployed ? valuesIn(deployed, () => true).map((old) => [keyOf(old), old.text]) : []);
  const literals = literalsIn(deployed);
  return found.flatMap((value) => {
    const old = before.get(keyOf(value));
    // An export also masks a password wherever else the file repeats it.
    if (!value.isMask && !literals.some((literal) => old?.includes(literal))) return [];
    return warnIf(old === value.text, say("masked-secret", value));
  });
}

function valuesIn(intent: Intent, isWanted: (text: string) => boolean) {
  const found: (Value & { text: string; isMask: boolean })[] = [];
  for (const site of secretHolders(intent))
    forEachString(site.part, (text, place) => {
      if (isWanted(text))
        found.push({ site, kind: place.kind, key: place.key, text, isMask: holdsMask(text, place) });
    });
  return found;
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
