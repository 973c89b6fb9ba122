import { createHash } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { isBuiltin } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { runWithLongTimeout } from "@bulkhead/runtime";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { bundleAgent } from "../build.mjs";
import { loaders, moduleLoader } from "./modules/service-modules.ts";

interface Output {
  imports: { path: string; kind: string }[];
  inputs: Record<string, unknown>;
}
interface Built {
  metafile: { outputs: Record<string, Output> };
  version: string;
}

// Building is slow on a busy machine.
vi.setConfig({ testTimeout: 60_000, hookTimeout: 60_000 });

const sourceUrl = new URL("main.ts", import.meta.url).href;
const buildScript = fileURLToPath(new URL("../build.mjs", import.meta.url));
let folder: string;
let outputs: Record<string, Output>;

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), "bulkhead-bundle-"));
  const built = (await bundleAgent(folder)) as Built;
  outputs = Object.fromEntries(
    Object.entries(built.metafile.outputs).map(([path, output]) => [path.split("/").at(-1) ?? path, output]),
  );
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** Every source file that this output file loads, including through chunks. */
function sourcesOf(file: string): string[] {
  const seen = new Set<string>();
  const sources = new Set<string>();
  const visit = (name: string): void => {
    const output = outputs[name];
    if (output === undefined || seen.has(name)) return;
    seen.add(name);
    for (const source of Object.keys(output.inputs)) sources.add(source);
    for (const { path } of output.imports) visit(path.split("/").at(-1) ?? path);
  };
  visit(file);
  return [...sources];
}

/** Field and command tables are plain data that every agent needs, for its feature list and its command line. */
const isTable = (source: string) =>
  /core\/src\/(wlbs|mscs)\/(([a-z]+[-/])?fields\.ts|resources\/|commands(\.ts|\/table\.ts))/.test(source);
/** The schema's fields refer to their codecs, checks and formatters. */
const isCodec = (source: string) =>
  /core\/src\/(wlbs\/(port-list|rule-ports|rule-text)|mscs\/(adoption\/adopted-only|backups\/managed|databases\/(clients|setting-names)))\.ts/.test(
    source,
  );
/** A machine without a service module, such as an LVS director, takes part in a switch from keepalived. */
const isSwitch = (source: string) => source.endsWith("core/src/wlbs/keepalived.ts");
/** The agent core forwards the service module's reports, and the link has one schema for all of them. */
const isReport = (source: string) =>
  /core\/src\/(wlbs\/(report|causes)|mscs\/(live\/view|history\/failovers|commands\/command|readiness\/facts))\.ts/.test(
    source,
  );
const foreign = {
  "wlbs.mjs": /^(packages\/pacemaker|packages\/core\/src\/mscs|agents\/(mscs|postgresql))\//,
  // The driver must not even contain code that could delay a heartbeat: no metrics, probes or link.
  "wlbs-driver.mjs":
    /^(packages\/pacemaker|packages\/core\/src\/mscs|agents\/(mscs|postgresql|node)|agents\/wlbs\/src\/(metrics|probes))\/|\/(prom-client|ws|commander|pino)\//,
  "mscs.mjs": /^(packages\/nft|packages\/core\/src\/wlbs|agents\/wlbs)\//,
  "wlbs-policy.mjs": /^(packages\/(nft|pacemaker|core\/src\/mscs)|agents\/(mscs|postgresql|node))\//,
  "mscs-policy.mjs": /^(packages\/(nft|pacemaker|core\/src\/wlbs)|agents\/(wlbs|node))\//,
  // A backup machine needs no pair.
  "postgresql.mjs": /^(packages\/nft|packages\/core\/src\/wlbs|agents\/(wlbs|mscs|node))\//,
  "mscs-backup-task.mjs": /^(packages\/nft|packages\/core\/src\/wlbs|agents\/(wlbs|mscs|node))\//,
  "mscs-foreign.mjs": /^(packages\/nft|packages\/core\/src\/wlbs|agents\/(wlbs|node))\//,
  // Only a service module parses its policy.
  "agent.mjs": /^(packages\/(nft|pacemaker|core\/src\/(wlbs|mscs|plan))|agents\/(wlbs|mscs|postgresql))\//,
};

describe("the bundle", () => {
  it.each(Object.entries(foreign))("%s loads no code from the other service module", (file, form) => {
    const sources = sourcesOf(file);
    expect(sources.length).toBeGreaterThan(5);
    const isKnown = (source: string) =>
      isTable(source) || (file === "agent.mjs" && (isReport(source) || isCodec(source) || isSwitch(source)));
    expect(sources.filter((source) => form.test(source) && !isKnown(source))).toEqual([]);
  });

  it("puts each service module's code in its own file, so that the test above can fail", () => {
    expect(sourcesOf("wlbs-driver.mjs").some((source) => source.startsWith("packages/nft/"))).toBe(true);
    expect(sourcesOf("wlbs.mjs").some((source) => source.includes("/prom-client/"))).toBe(true);
    expect(sourcesOf("mscs.mjs").some((source) => source.startsWith("packages/pacemaker/"))).toBe(true);
  });

  it("leaves restores, tasks and the checks of plans out of a pair's module", () => {
    const lazy =
      /^agents\/postgresql\/src\/(activity|declared|move-in|restores|tasks)\/|\/(restore-choice|config-text|databases\/trial)\.ts$/;
    expect(sourcesOf("mscs.mjs").filter((source) => lazy.test(source))).toEqual([]);
    expect(sourcesOf("postgresql.mjs").some((source) => lazy.test(source))).toBe(true);
  });

  it("includes only the parts of prom-client that it uses", () => {
    expect(sourcesOf("wlbs.mjs").filter((source) => /opentelemetry|pushgateway/.test(source))).toEqual([]);
  });

  it("has no external dependencies other than Node.js", () => {
    for (const { imports } of Object.values(outputs))
      for (const { path } of imports) expect(path.endsWith(".mjs") || isBuiltin(path), path).toBe(true);
  });

  it("doesn't import node:assert, which takes 2 MB of memory", () => {
    const paths = Object.values(outputs).flatMap(({ imports }) => imports.map(({ path }) => path));
    expect(paths.filter((path) => path.startsWith("node:assert"))).toEqual([]);
  });

  it("is reproducible, and the manifest has its digest", { tags: "long" }, async () => {
    const digests = [];
    for (const out of ["one", "two"]) {
      const { code, stderr } = await runWithLongTimeout(process.execPath, [
        buildScript,
        "--out",
        join(folder, out),
      ]);
      expect(stderr).toBe("");
      expect(code).toBe(0);
      digests.push(
        createHash("sha256")
          .update(readFileSync(join(folder, out, "agent.tgz")))
          .digest("hex"),
      );
    }
    expect(digests[0]).toBe(digests[1]);
    const manifest = JSON.parse(readFileSync(join(folder, "one/manifest.json"), "utf8")) as {
      sha256: string;
    };
    expect(manifest.sha256).toBe(digests[0]);
  });

  it("loads each service module by name, but never a second one in the same process", async () => {
    const mainUrl = pathToFileURL(join(folder, "agent.mjs")).href;
    for (const service of ["wlbs", "mscs", "witness"] as const)
      expect(await moduleLoader(mainUrl)(service), service).toBeTypeOf("function");
    const load = moduleLoader(mainUrl);
    await load("mscs");
    await load("witness");
    await expect(load("wlbs")).rejects.toThrow(/already runs as a mscs agent; restart it/);
  });

  it("inspects an unmanaged cluster in a thread, and can still load any service module", async () => {
    for (const mainUrl of [pathToFileURL(join(folder, "agent.mjs")).href, sourceUrl]) {
      const { foreign, loadModule } = loaders(mainUrl);
      expect(await foreign.answerQuery("wlbs.query", {})).toMatchObject({ code: "bad-params" });
      const late = foreign.answerQuery("mscs.agents", {});
      const [serviceModule] = await Promise.all([
        loadModule("wlbs"),
        expect(late).rejects.toThrow("it was terminated"),
      ]);
      expect(serviceModule).toBeTypeOf("function");
      // The next query starts a new thread.
      expect(await foreign.answerQuery("wlbs.query", {})).toMatchObject({ code: "bad-params" });
      await foreign.end();
    }
  });
});
