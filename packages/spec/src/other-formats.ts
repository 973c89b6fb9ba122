/** Recognizes files that are not fleet files, so that the author gets one error instead of one per line. */
import type { ErrorText } from "./lookalike-characters.ts";

const knownFormats: readonly [sign: RegExp, title: string, fix?: string][] = [
  [
    /^\s*(vrrp_instance|virtual_server|global_defs)\b/m,
    "a Keepalived configuration",
    "Convert it with bulkhead import keepalived, or in the console under Load balancing.",
  ],
  [/^\s*(frontend|backend|listen)\s+\S+\s*$/m, "an HAProxy configuration"],
  [/^\s*(upstream\s+\S+|server|http)\s*\{/m, "an nginx configuration"],
  [/^\s*(totem|nodelist|quorum)\s*\{/m, "a Corosync configuration"],
  [/^\s*<(\?xml|cib|!doctype|html)\b/im, "XML or a web page"],
  [/^\s*(apiVersion|services):/m, "a Kubernetes or Compose file"],
];

/** Returns null if some line starts with a top-level fleet file key. */
export function detectOtherFormat(text: string): ErrorText | null {
  if (!/^[^\S\n]*[^\s#]/m.test(text)) return emptyFile;
  if (/^[\s{"'\ufeff\u00a0]*(version|wlbs|mscs)\b/m.test(text)) return null;
  const [, title, fix] = knownFormats.find(([sign]) => sign.test(text)) ?? [];
  return {
    message: title === undefined ? "this is not a fleet file" : `this is ${title}, not a fleet file`,
    fix: fix ?? "A fleet file starts with version: 1. See docs/reference/fleet-file.md for an example.",
  };
}

const emptyFile: ErrorText = { message: "the file is empty", fix: "Start the file with version: 1" };
