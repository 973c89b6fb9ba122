import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { readSettings, writeSettings } from "../base/application-settings.ts";
import { type NodePaths, nodePaths } from "../base/paths.ts";
import { runRestart } from "./run-restart.ts";

let paths: NodePaths;
let restarts: string[];
let unit: { ActiveState: string; InvocationID: string };

beforeEach(async () => {
  paths = nodePaths(mkdtempSync(join(tmpdir(), "bulkhead-restart-")));
  [restarts, unit] = [[], { ActiveState: "active", InvocationID: "1" }];
  const settings = { id: "new", units: ["shop.service"], workers: [], environment: { A: "2" } };
  await writeSettings(paths.wantedSettings, settings);
});
afterEach(() => rmSync(paths.root, { recursive: true }));

/** `later` is what becomes of the unit after its start. Each restart is noted with the variables that the unit gets. */
function restart(later: Partial<typeof unit> = {}): Promise<string | null> {
  const file = paths.applicationEnvironment;
  async function systemctl(verb: string, ...args: string[]): Promise<string> {
    if (verb === "restart")
      restarts.push(
        `${args.join()} ${existsSync(file) ? readFileSync(file, "utf8").split("\n")[1] : "none"}`,
      );
    return Object.entries(unit).find(([name]) => args.includes(`--property=${name}`))?.[1] ?? "";
  }
  return runRestart(paths, { systemctl, pause: async () => Object.assign(unit, later) });
}

it("restarts the units with the wanted settings, and then records them", async () => {
  expect(await restart()).toBeNull();
  expect([restarts, readSettings(paths.activeSettings)?.id]).toEqual([['shop.service A="2"'], "new"]);
});

it.each([{ ActiveState: "failed" }, { ActiveState: "activating" }, { InvocationID: "2" }])(
  "fails if the unit then has %o",
  async (later) => {
    expect(await restart(later)).toBe("shop.service exited after its start.");
    expect(readSettings(paths.activeSettings)?.id).toBe("pending");
  },
);

it("removes the environment once the policy has no application", async () => {
  await restart();
  rmSync(paths.wantedSettings);
  expect(await restart()).toBeNull();
  expect([restarts[1], readdirSync(paths.units), readSettings(paths.activeSettings)]).toEqual([
    "shop.service none",
    [],
    null,
  ]);
});
