/** Tells a file that is something else, so that nobody corrects it line by line. */
import type { Words } from "./lookalike-characters.ts";

const others: readonly [sign: RegExp, title: string][] = [
  [/^\s*(vrrp_instance|virtual_server|global_defs)\b/m, "a configuration of Keepalived"],
  [/^\s*(frontend|backend|listen)\s+\S+\s*$/m, "a configuration of HAProxy"],
  [/^\s*(upstream\s+\S+|server|http)\s*\{/m, "a configuration of nginx"],
  [/^\s*(totem|nodelist|quorum)\s*\{/m, "a configuration of Corosync"],
  [/^\s*<(\?xml|cib|!doctype|html)\b/im, "XML or a web page"],
  [/^\s*(apiVersion|services):/m, "a file for containers"],
];

/** Null = it has a field of a fleet file at the beginning of a line. */
export function strangerWords(text: string): Words | null {
  if (!/^[^\S\n]*[^\s#]/m.test(text)) return emptyFile;
  if (/^[\s{"'\ufeff\u00a0]*(version|wlbs|mscs)\b/m.test(text)) return null;
  const title = others.find(([sign]) => sign.test(text))?.[1];
  return {
    message: title === undefined ? "this is not a fleet file" : `this is ${title}, not a fleet file`,
    cure: "A fleet file begins with version: 1; docs/fleet-file.md has one to copy from.",
  };
}

const emptyFile: Words = { message: "the file is empty", cure: "Begin with a line: version: 1" };
