/** Finds the changes to a cluster's application. */
import { getOwn, isSameJson } from "../../fleet/index.ts";
import type { WlbsPolicy } from "../../wlbs/index.ts";
import { type Change, change, valueChange } from "./change.ts";

export function applicationChanges(
  { application: before }: WlbsPolicy,
  { application: after }: WlbsPolicy,
): Change[] {
  if (isSameJson(before, after)) return [];
  const [old = "none", present = "none"] = [before, after].map((each) => each?.units.join(", "));
  const names = Object.keys({ ...before?.environment, ...after?.environment }).sort();
  return [
    ...valueChange("application", old, present),
    ...names.flatMap((name) => {
      const [from, to] = [getOwn(before?.environment, name), getOwn(after?.environment, name)];
      return from === to ? [] : change("variable", name, from, to);
    }),
    change("application-restarts"),
  ];
}
