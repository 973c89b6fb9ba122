/** Masks the secrets in the changes that versions up to 0.4 wrote into plans and audit events, which the controller cannot rewrite. */
import { getOwn, mask } from "../fleet/index.ts";
import type { NodeChange, PlanReport } from "../plan/index.ts";
import { isSecretName, isSecretValue, secretRanges, withoutReferences } from "../secrets/index.ts";

/** A change of a report's plan, without secrets. */
export function maskedLinesOf({ maskedLines }: PlanReport, { node, lines }: NodeChange): string[] {
  return maskedLines === undefined ? lines.map(maskChange) : (getOwn(maskedLines, node) ?? lines);
}

/** Masks the values in a sentence like "parameters of db change from passwd A to passwd B". The old value is in another plan. */
export function maskChange(line: string): string {
  const [head = "", verb = "", ...rest] = line.split(/( changes?) from /);
  const values = rest.join(" ");
  const name = /(?:^|fence parameter |[;:] )([\w.-]+)(?: for \S+)?$/.exec(head)?.[1] ?? "";
  const pairs = /\bparameters of /.test(head)
    ? [...values.matchAll(/(?:^|, | to )([\w.-]+) (?=(\S+))/g)]
    : [];
  const isSecret =
    (isSecretName(name) && !/^(none)? to (none)?\.?$/.test(withoutReferences(values))) ||
    pairs.some(([, key = "", value = ""]) => isSecretValue(key, value.replace(/,$/, ""))) ||
    !secretRanges(line).next().done;
  if (!isSecret) return line;
  if (verb !== "") return `${head}${verb} from ${mask} to ${mask}`;
  return line.slice(0, Math.min(line.length, ...[...secretRanges(line)].map(([start]) => start))) + mask;
}
