/** An empty field is treated as omitted. The intent has no trace of it, so the warning is created here. */

import { createWarning, type ObjectRef, type Refusal } from "@bulkhead/core/fleet";
import type { OmittedFields } from "./coercion.ts";

const reason = "YAML reads a missing value, null, ~ and text that starts with # as no value.";

export function emptyFieldWarnings(leftOut: OmittedFields): Refusal[] {
  return [...leftOut.keys()].map((path): Refusal => {
    const [tier, cluster, , rule] = path.split(".");
    const objects: ObjectRef[] =
      cluster === undefined
        ? []
        : [{ kind: tier === "wlbs" ? "wlbs-cluster" : "mscs-cluster", name: cluster }];
    if (
      rule !== undefined &&
      /^wlbs\.[^.]+\.rules\.[^.]+\.(?:probe|probes\.\d+)\.https?\.contains$/.test(path)
    )
      return createWarning("B-probe-text", [...objects, { kind: "port-rule", name: rule }], {
        message: `The probe of rule ${rule} in ${cluster} accepts any response body, because contains is empty`,
        reason,
        fix: 'Write the expected text in quotes, for example contains: "ready", or remove contains.',
      });
    return createWarning("B-empty", [...objects, { kind: "fleet", name: path.slice(0, 512) }], {
      message: `${path} is empty, so it has its default value`,
      reason,
      fix: "Write the value, or remove the field.",
    });
  });
}
