/** Keeps deployed values readable after the schema has become stricter. A new check in the schema needs no code for this. */

import { createRefusal, type Refusal } from "@bulkhead/core/fleet";
import { asAlreadyDeployed } from "@bulkhead/core/plan";
import type { Problem } from "./problem.ts";
import type { Issue } from "./unions.ts";

/** The members of an issue that hold no sentence: its code and place, the limit that it exceeds, and a check's `about`. */
const issueData = ["code", "path", "minimum", "maximum", "format", "pattern", "values", "params", "about"];

/** Equal for two files if the schema has the same objection to the same value. Null if no intent can be built from that value. */
export function issueKey(issue: Issue, file: unknown): string | null {
  const { code, path } = issue;
  if (code === "invalid_type" || code === "invalid_union" || code === "unrecognized_keys") return null;
  const value = path.reduce((part, key) => (part as Record<PropertyKey, unknown> | undefined)?.[key], file);
  return JSON.stringify(issue, issueData) + JSON.stringify([value]);
}

export function outdatedWarning({ path, line, message, fix }: Problem): Refusal {
  const [tier, name] = path.split(".");
  return asAlreadyDeployed(
    createRefusal(
      "B-outdated",
      name === undefined ? [] : [{ kind: tier === "wlbs" ? "wlbs-cluster" : "mscs-cluster", name }],
      {
        message: `${path || `Line ${line}`}: ${message}`,
        reason: "This version no longer accepts that in a new setting.",
        fix,
      },
    ),
  );
}
