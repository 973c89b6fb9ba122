/** Converts a path or an offset in a fleet file into a line and column. */
import { type Document, isMap, isNode, type LineCounter, type Node } from "yaml";

export type Path = readonly (string | number)[];

export interface Position {
  line: number;
  column: number;
}

/** Lines and columns are 1-based. */
export function positionOf(lines: LineCounter, offset: number): Position {
  const { line, col } = lines.linePos(offset);
  return { line: Math.max(1, line), column: Math.max(1, col) };
}

/** Gives a new node the position of the one that it replaces, so that errors point there. */
export function withRangeOf(node: Node, { range }: Node): Node {
  node.range = range ?? null;
  return node;
}

/** The offset of the node at the path or, for a missing field, of its nearest existing parent. */
export function offsetOf(document: Document, path: Path): number {
  for (let length = path.length; length >= 0; length--) {
    const node: unknown = length === 0 ? document.contents : document.getIn(path.slice(0, length), true);
    if (isNode(node) && node.range) return node.range[0];
  }
  return 0;
}

export function keyOffset(document: Document, path: Path, key: string): number {
  const parent: unknown = path.length === 0 ? document.contents : document.getIn(path, true);
  if (!isMap(parent)) return offsetOf(document, path);
  const pair = parent.items.find((item) => isNode(item.key) && String(item.key) === key);
  return isNode(pair?.key) && pair.key.range ? pair.key.range[0] : offsetOf(document, path);
}
