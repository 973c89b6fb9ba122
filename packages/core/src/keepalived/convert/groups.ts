/** Groups items that share a key, directly or through other items. Groups and their items keep their order. */
export function groupByShared<T>(items: readonly T[], keysOf: (item: T) => readonly unknown[]): T[][] {
  const parents = items.map((_, index) => index);
  const rootOf = (index: number): number => {
    let root = index;
    while (parents[root] !== root) root = parents[root] ?? root;
    parents[index] = root;
    return root;
  };
  const firstWith = new Map<unknown, number>();
  for (const [index, item] of items.entries())
    for (const key of keysOf(item)) {
      const roots = [rootOf(index), rootOf(firstWith.get(key) ?? index)];
      parents[Math.max(...roots)] = Math.min(...roots);
      if (!firstWith.has(key)) firstWith.set(key, index);
    }
  const groups = new Map<number, T[]>();
  for (const [index, item] of items.entries()) {
    const group = groups.get(rootOf(index));
    if (group) group.push(item);
    else groups.set(rootOf(index), [item]);
  }
  return [...groups.values()];
}

export const distinct = <T>(items: readonly T[]): T[] => [...new Set(items)];
