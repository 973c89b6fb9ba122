/** The `protected` field of clusters and pairs. The planner enforces it; policies do not have it. */
import { defaultsTo, type Field } from "./field.ts";

export const protectedField = {
  name: "protected",
  title: "Protected",
  help: "If on, a plan that removes it from the fleet file is refused.",
  kind: "flag",
  ...defaultsTo(false),
  isCompiled: true,
  // False is omitted from the intent, so that plan hashes from before this field existed still match.
  codec: { read: (isSet: boolean): true | undefined => isSet || undefined, write: (): boolean => true },
} as const satisfies Field;
