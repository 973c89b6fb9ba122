/** Checks a folder whose parts may import only from earlier parts. */
import path from "node:path";
import { isTest, sourceFiles } from "./source.ts";

export interface Layering {
  /** Every source file below the root. */
  names: string[];
  /** The files that are in no layer. */
  unplaced: string[];
  /** The imports from a later layer. */
  upward: string[];
}

/** `layers` are the files and folders below `root`, lowest first. */
export function layered(root: string, layers: readonly string[]): Layering {
  const files = sourceFiles().filter(({ name }) => name.startsWith(`${root}/`) && !isTest(name));
  const layerOf = (name: string): number =>
    layers.findIndex((layer) => `${name}/`.startsWith(`${root}/${layer}/`));
  const names = files.map(({ name }) => name);
  return {
    names,
    unplaced: names.filter((name) => layerOf(name) === -1),
    upward: files.flatMap(({ name, imports }) =>
      imports
        .filter(({ target }) => target.startsWith("."))
        .filter(({ target }) => layerOf(path.posix.join(path.posix.dirname(name), target)) > layerOf(name))
        .map(({ target }) => `${name} imports ${target}`),
    ),
  };
}
