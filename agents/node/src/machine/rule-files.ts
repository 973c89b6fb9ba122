/** Finds the files from which nftables and iptables load their rules at boot. */
import { existsSync, globSync } from "node:fs";
import { dirname, join } from "node:path";
import type { RulesetOutput } from "@bulkhead/core/firewall";
import { textOf } from "../base/system-files.ts";

/** Red Hat's path comes first, because Red Hat also ships the second file. The third is SUSE's. */
const nftablesPaths = ["etc/sysconfig/nftables.conf", "etc/nftables.conf", "etc/nftables/rules/main.nft"];
const iptablesPaths = ["etc/iptables/rules.v4", "etc/sysconfig/iptables"];

export function ruleFiles(root: string): Pick<RulesetOutput, "nftablesFile" | "iptablesFile"> {
  const first = (paths: string[]): { path: string; text: string } | undefined => {
    const path = paths.map((each) => join(root, each)).find((each) => existsSync(each));
    return path === undefined ? undefined : { path, text: textOf(path) };
  };
  const nftables = first(nftablesPaths);
  return {
    nftablesFile: nftables && { ...nftables, included: includedTexts(nftables.path, root) },
    iptablesFile: first(iptablesPaths),
  };
}

/** nft looks for a relative path in /etc, and newer versions also beside the file. */
function includedTexts(main: string, root: string): string[] {
  const texts = new Map([[main, textOf(main)]]);
  for (const text of texts.values())
    for (const [, pattern = ""] of text.matchAll(/^\s*include\s+"([^"]+)"/gm)) {
      const places = pattern.startsWith("/") ? ["/"] : [join(root, "etc"), dirname(main)];
      for (const path of globSync(places.map((place) => join(place, pattern))))
        if (!texts.has(path)) texts.set(path, textOf(path));
    }
  return [...texts.values()].slice(1);
}
