/** Finds the line of a fleet file that a refusal is about. */
import { canonicalAddress, type ObjectRef, type Refusal } from "@bulkhead/core/fleet";
import { isMap, isNode, isScalar, isSeq } from "yaml";
import { readDocument } from "./document.ts";
import { type Position, positionOf } from "./positions.ts";

/** Adds positions to the refusals. One whose objects are not in the file gets none. */
export function locateRefusals(text: string, refusals: readonly Refusal[]): Refusal[] {
  const { document, lines } = readDocument(text);
  const find = (path: readonly string[] | null): Position | null => {
    const offset = path && offsetAt(document.contents, path);
    return offset === null ? null : positionOf(lines, offset);
  };
  return refusals.map((refusal) => {
    const { conflict } = refusal;
    if (conflict === undefined) return { ...refusal, ...pathsOf(refusal.objects).map(find).find(Boolean) };
    const [refused, other] = conflict.uses;
    const withLine = (use: typeof refused) => {
      const line = find(use.path)?.line;
      return line === undefined ? use : { ...use, line };
    };
    return {
      ...refusal,
      ...find(refused.path),
      conflict: { ...conflict, uses: [withLine(refused), withLine(other)] },
    };
  });
}

/** Matches any cluster or pair. No name can contain this character. */
const any = "*";

/** The places where these objects could be defined, most specific first. */
function pathsOf(objects: readonly ObjectRef[]): string[][] {
  const [cluster, pair, rule, host, address, group, resource, node] = (
    [
      "wlbs-cluster",
      "mscs-cluster",
      "port-rule",
      "wlbs-host",
      "address",
      "group",
      "resource",
      "node",
    ] as const
  ).map((kind) => objects.find((object) => object.kind === kind)?.name);
  const isAnywhere = cluster === undefined && pair === undefined;
  const field = objects.find(({ kind }) => kind === "fleet")?.name.split(".") ?? [undefined];
  const paths = [
    field[2] === "workers" ? field : [undefined],
    ["wlbs", cluster, "rules", rule],
    ["wlbs", isAnywhere ? any : cluster, "hosts", host ?? node],
    ["wlbs", cluster, "vips", address],
    ["mscs", pair ?? any, "groups", group, "resources", resource],
    ["mscs", pair ?? any, "groups", group],
    ["mscs", isAnywhere ? any : pair, "nodes", node],
    ["mscs", isAnywhere ? any : pair, "witness", node],
    ["wlbs", cluster],
    ["mscs", pair],
    field,
  ];
  return paths.filter((path): path is string[] => !path.includes(undefined));
}

/** The offset of the path's last key or value. Null if the file does not have the whole path. */
function offsetAt(node: unknown, [name, ...rest]: readonly string[]): number | null {
  const entries = isMap(node)
    ? node.items
    : (isSeq(node) ? node.items : [node]).map((key) => ({ key, value: null }));
  for (const { key, value } of entries) {
    if (!isScalar(key) || (name !== any && comparable(String(key.value)) !== comparable(name ?? "")))
      continue;
    const offset =
      rest.length > 0 && isNode(value) ? offsetAt(value, rest) : rest.length > 0 ? null : key.range?.[0];
    if (typeof offset === "number") return offset;
  }
  return null;
}

/** Names are case-insensitive, and an address has several spellings. */
function comparable(text: string): string {
  return (/[.:]/.test(text) ? canonicalAddress(text.split("/")[0] ?? "") : null) ?? text.toLowerCase();
}
