/** The controller's layers: base, then the features in start order, then the server, then the `bulkhead server` command. */
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { layered } from "./layers.ts";

const root = "apps/controller/src";

const startText = readFileSync(new URL(`../../../${root}/features/start.ts`, import.meta.url), "utf8");
const features = [...startText.matchAll(/(?<!\.)\bstart(\w+)\(base[,)]/g)].map(
  ([, name = ""]) => `features/${name.replace(/(?<=.)[A-Z]/g, "-$&").toLowerCase()}`,
);
const layers = ["base", ...features, "features/start.ts", "server", "command", "main.ts"];
const { names, unplaced, upward } = layered(root, layers);

it("every file belongs to a layer, and every feature has a feature.ts", () => {
  expect(unplaced).toEqual([]);
  expect(names.filter((name) => /\/features\/.*\/feature\.ts$/.test(name)).sort()).toEqual(
    features.map((feature) => `${root}/${feature}/feature.ts`).sort(),
  );
});

it("no file imports from a higher layer, not even a type", () => {
  expect(upward, "Move the code down, or call upward through a Hook.").toEqual([]);
});
