/** The canonical JSON of a plan, whose SHA-256 is the plan's hash. */
import { canonicalJson, getOwn, type Wall } from "../fleet/index.ts";
import { memoize } from "./memoize.ts";
import type { NodePolicy, Plan } from "./types.ts";

/** A placeholder for the wall while the rest of a policy is serialized. No fleet file can contain this character. */
const placeholder = "\0";

/**
 * Yields the JSON in chunks. The wall grows with the fleet and is repeated for every node, so a single string would grow
 * quadratically.
 */
export function* planText(plan: Plan): Generator<string> {
  const { policies, ...rest } = plan;
  const [before, after] = splitAtField("policies", rest);
  yield before;
  yield "{";
  for (const [index, node] of Object.keys(policies).sort().entries()) {
    const policy = getOwn(policies, node);
    if (policy !== undefined) yield* policyText(`${index === 0 ? "" : ","}${JSON.stringify(node)}:`, policy);
  }
  yield `}${after}`;
}

const wallText = memoize((wall: Wall) => canonicalJson(wall));

function* policyText(begin: string, { wall, ...policy }: NodePolicy): Generator<string> {
  const [before, after] = splitAtField("wall", policy);
  yield begin + before;
  yield wallText(wall);
  yield after;
}

/** The JSON before and after the value of an additional field. */
function splitAtField(field: string, rest: object): [before: string, after: string] {
  const mark = `${JSON.stringify(field)}:${JSON.stringify(placeholder)}`;
  const text = canonicalJson({ ...rest, [field]: placeholder });
  const at = text.lastIndexOf(mark) + mark.length;
  return [text.slice(0, at - JSON.stringify(placeholder).length), text.slice(at)];
}
