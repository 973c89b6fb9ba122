/** The `protected` field of clusters and pairs. The planner enforces it; policies do not have it. */
import type { Field } from "./field.ts";

export const protectedField = {
  name: "protected",
  title: "Protected",
  help: "A plan that leaves it out of the fleet file is refused.",
  kind: "flag",
  fallback: false,
  isRequired: false,
  isCompiled: true,
  // False stays out of the intent, whose hash must match that of plans from before this field.
  codec: { read: (isSet: boolean): true | undefined => isSet || undefined, write: (): boolean => true },
} as const satisfies Field;
