/**
 * Expands aliases (`*name` and `<<: *name`), so that later stages see a plain document. Expansion is limited, because nested
 * aliases can make a small file grow exponentially.
 */
import {
  type Document,
  isAlias,
  isCollection,
  isMap,
  isNode,
  isPair,
  isScalar,
  type Node,
  visit,
} from "yaml";
import { withRangeOf } from "./positions.ts";

/** The number of values that aliases may add to a file, in total. */
const aliasedValuesMax = 10_000;
/** A long string counts as one value per this many characters. */
const charactersPerValue = 500;

export interface AliasError {
  offset: number;
  message: string;
  fix: string;
}

export function expandAliases(document: Document): AliasError | null {
  const anchored = new Map<string, Node>();
  let added = 0;
  let fault: AliasError | null = null;
  visit(document, (_key, node, path) => {
    if (!isNode(node)) return undefined;
    if (!isAlias(node)) {
      if (node.anchor !== undefined) anchored.set(node.anchor, node);
      return undefined;
    }
    const source = anchored.get(node.source);
    const isInside = path.some((outer) => isCollection(outer) && outer.anchor === node.source);
    added += source === undefined || isInside ? 0 : sizeOf(source);
    const words = aliasErrorText(node.source, { isKnown: source !== undefined && !isInside, added });
    if (source !== undefined && words === null) return withRangeOf(source.clone() as Node, node);
    fault = words && { offset: node.range?.[0] ?? 0, ...words };
    return visit.BREAK;
  });
  if (fault === null) mergeMaps(document);
  return fault;
}

function aliasErrorText(name: string, { isKnown, added }: { isKnown: boolean; added: number }) {
  if (!isKnown)
    return {
      message: `anchor &${name} is not defined before this point`,
      fix: `Add &${name} before the value that you want to reuse, or write the value out.`,
    };
  if (added <= aliasedValuesMax) return null;
  return {
    message: `the aliases (*name) in this file expand to more than ${aliasedValuesMax} values`,
    fix: "Write the value out.",
  };
}

function sizeOf(node: Node): number {
  let size = 0;
  visit(node, (_key, part) => {
    const length = isScalar(part) && typeof part.value === "string" ? part.value.length : 0;
    size += Math.max(1, Math.ceil(length / charactersPerValue));
    return size > aliasedValuesMax ? visit.BREAK : undefined;
  });
  return size;
}

/** `<<: *defaults` adds the fields that a map does not set itself. */
function mergeMaps(document: Document): void {
  visit(document, {
    Map(_key, map) {
      const merges = map.items.filter(
        ({ key, value }) => isScalar(key) && key.value === "<<" && isCollection(value),
      );
      for (const merge of merges) {
        const sources = isMap(merge.value)
          ? [merge.value]
          : isCollection(merge.value)
            ? merge.value.items
            : [];
        map.items.splice(map.items.indexOf(merge), 1);
        for (const source of sources)
          for (const pair of isMap(source) ? source.items : [])
            if (isPair(pair) && !map.has(pair.key)) map.items.push(pair.clone());
      }
    },
  });
}
