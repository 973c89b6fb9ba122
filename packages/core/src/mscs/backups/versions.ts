/** The versions of pgBackRest that Bulkhead depends on. */
import { defineMessages, formatList, type Message } from "../../fleet/index.ts";

const firstWith = {
  tlsServer: "2.37",
  bundles: "2.39",
  /** `info` shows one backup as JSON. */
  restores: "2.41",
  blocks: "2.46",
  /** It reads the IP addresses in a certificate. */
  certifiedAddresses: "2.53",
};

export const firstVersionWith = (feature: keyof typeof firstWith): string => firstWith[feature];

export function hasFeature(version: string, feature: keyof typeof firstWith): boolean {
  const numberOf = (text: string): number => {
    const [major = 0, minor = 0] = text.split(".").map((part) => Number.parseInt(part, 10));
    return major * 1_000 + minor;
  };
  return numberOf(version) >= numberOf(firstWith[feature]);
}

const fix = `Install the same version of pgBackRest, ${firstWith.restores} or newer, on both nodes and on the backup machine.`;

const say = defineMessages({
  differs: (versions: string[]) => ({
    message: `pgBackRest works only between equal versions, but ${formatList(versions)}.`,
    fix,
  }),
  "too-old": (version: string) => ({ message: `Bulkhead cannot restore with pgBackRest ${version}.`, fix }),
});

/** A null version is unknown. */
export function versionTrouble(
  machines: readonly { node: string; version: string | null }[],
): Message<{ message: string; fix: string }> | null {
  const known = machines.filter(({ version }) => version !== null);
  const [first, second] = new Set(known.map(({ version }) => version));
  if (second)
    return say(
      "differs",
      known.map(({ node, version }) => `${node} has ${version}`),
    );
  return first && !hasFeature(first, "restores") ? say("too-old", first) : null;
}
