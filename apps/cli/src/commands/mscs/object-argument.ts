/** Parses PAIR, PAIR:GROUP, PAIR:GROUP/RESOURCE and PAIR:NODE arguments. */
import type { MscsObjectKind } from "@bulkhead/core/mscs";
import { Failure } from "../../failure.ts";

export interface PairObject {
  cluster: string;
  object: { kind: MscsObjectKind; name: string };
}

/** The argument syntax for each kind of object. */
export const objectSyntax: Record<MscsObjectKind, { form: string; example: string }> = {
  pair: { form: "PAIR", example: "data" },
  group: { form: "PAIR:GROUP", example: "data:sql" },
  resource: { form: "PAIR:GROUP/RESOURCE", example: "data:sql/ip" },
  node: { form: "PAIR:NODE", example: "data:db-1" },
};

/** Groups and nodes share a syntax, so a command accepts only one of the two. A known name has been resolved to this form. */
export function parseObject(text: string, kinds: readonly MscsObjectKind[]): PairObject {
  const [cluster = "", ...parts] = text.split(/[:/]/);
  const kind = (["pair", kinds.includes("node") ? "node" : "group", "resource"] as const)[parts.length];
  if (kind !== undefined && kinds.includes(kind) && ![cluster, ...parts].includes(""))
    return { cluster, object: { kind, name: parts.join("/") || cluster } };
  const expected = kinds.map((each) => `${objectSyntax[each].form} (${objectSyntax[each].example})`);
  throw new Failure(
    `${text} is not a ${kinds.join(" or ").replace("node", "pair node")}. Expected ${expected.join(" or ")}.`,
    {
      exitCode: 2,
    },
  );
}
