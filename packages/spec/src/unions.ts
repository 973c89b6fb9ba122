/** Finds the faulty value in a field that takes either a keyword or a map. Zod reports only that neither form fits. */
import type { ZodError } from "zod";

export type Issue = ZodError["issues"][number];

const isInsideMap = ({ code, path }: Issue): boolean =>
  code === "unrecognized_keys" || typeof path[0] === "string";

export function innermostIssues(issues: readonly Issue[]): Issue[] {
  return issues.flatMap((issue) => {
    const inner =
      issue.code === "invalid_union" ? issue.errors.find((form) => form.every(isInsideMap)) : undefined;
    return inner
      ? innermostIssues(inner).map((one) => ({ ...one, path: [...issue.path, ...one.path] }))
      : [issue];
  });
}
