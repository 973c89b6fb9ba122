/**
 * Prints the checkout's public interface as JSON. It needs a process of its own, because it loads the entry points of the command
 * lines, and keeps them from running.
 */
import { fleetJsonSchema } from "@bulkhead/spec";
import { Command } from "commander";
import { describeCommands } from "./commands.ts";
import type { PublicInterface } from "./describe.ts";

/** The workspaces don't export these modules. */
const load = <T>(path: string) => import(new URL(`../../${path}`, import.meta.url).href) as Promise<T>;

async function commands(): Promise<PublicInterface["commands"]> {
  const found: PublicInterface["commands"] = {};
  Command.prototype.parseAsync = async function () {
    Object.assign(found, describeCommands(this));
    return this;
  };
  await load("agents/node/src/main.ts");
  await load("apps/cli/src/main.ts");
  const { loadServer } = await load<{ loadServer(): Promise<Command> }>("apps/cli/src/commands/server.ts");
  return { ...found, ...describeCommands(await loadServer()) };
}

async function metrics(path: string, prefix: string, common: string[]): Promise<PublicInterface["metrics"]> {
  const module = await load<{ metrics: Record<string, { kind: string; labels: string[] }> }>(path);
  return Object.fromEntries(
    Object.entries(module.metrics).map(([name, { kind, labels }]) => [
      prefix + name,
      { type: kind, labels: [...common, ...labels] },
    ]),
  );
}

const { describeApi } = await load<{ describeApi(version: string): Promise<PublicInterface["openapi"]> }>(
  "packages/api/src/openapi/description.ts",
);
const { problemCodes } = await load<{ problemCodes: object }>("packages/core/src/problems/registry.ts");

const described: PublicInterface = {
  openapi: await describeApi("current"),
  fleet: fleetJsonSchema(),
  commands: await commands(),
  problems: Object.keys(problemCodes).sort(),
  metrics: {
    ...(await metrics("apps/controller/src/features/metrics/readings.ts", "bulkhead_", [])),
    ...(await metrics("agents/wlbs/src/metrics/definitions.ts", "bulkhead_wlbs_", ["cluster", "host"])),
  },
};
process.stdout.write(JSON.stringify(described));
