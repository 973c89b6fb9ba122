/** Checks for settings that are allowed only in an adopted pair. */
import { type FieldError, nameProblem } from "../../fleet/index.ts";

/** The parts of a pair as written that the check needs. */
export interface WrittenPair {
  engine?: string;
  keepSettings?: boolean;
  groups: Record<string, { resources: object }>;
}

/** An adopted resource is named by its Pacemaker ID, which may contain dots. Bulkhead's own IDs need the dot as a separator. */
export function checkAdoptedOnly({ engine, keepSettings, groups }: WrittenPair): FieldError[] {
  if (keepSettings && engine !== "adopted")
    return [
      {
        path: ["keepSettings"],
        about: ["not-adopted"],
        message: "keepSettings is only for a pair with engine: adopted",
        fix: "Remove it.",
      },
    ];
  // The flag also keeps such names from agents that would misread them.
  if (keepSettings) return [];
  return Object.entries(groups).flatMap(([group, { resources }]) =>
    Object.keys(resources).flatMap((name) => {
      const problem = nameProblem("object", name);
      return problem === null
        ? []
        : [{ ...problem, path: ["groups", group, "resources", name], about: ["name"] }];
    }),
  );
}
