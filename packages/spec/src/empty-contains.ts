/** An empty `contains:` is treated as omitted. The intent has no trace of it, so the warning is created here. */
import type { Refusal } from "@bulkhead/core/fleet";
import type { OmittedFields } from "./coercion.ts";

export function emptyContainsWarnings(leftOut: OmittedFields): Refusal[] {
  return [...leftOut.keys()].flatMap((path): Refusal[] => {
    const [, cluster, rule] =
      /^wlbs\.([^.]+)\.rules\.([^.]+)\.(?:probe|probes\.\d+)\.https?\.contains$/.exec(path) ?? [];
    if (cluster === undefined || rule === undefined) return [];
    return [
      {
        rule: "B-probe-text",
        severity: "warn",
        objects: [
          { kind: "wlbs-cluster", name: cluster },
          { kind: "port-rule", name: rule },
        ],
        message: `The probe of rule ${rule} in ${cluster} accepts any response body, because contains is empty`,
        reason: "YAML reads a missing value, null, ~ and text that starts with # as no value.",
        cure: 'Write the expected text in quotes, for example contains: "ready", or remove contains.',
      },
    ];
  });
}
