/** A client generated from the OpenAPI description drains a host that has real connections. It is the example in docs/reference/api.md. */
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import openapiTypescript, { astToString } from "openapi-typescript";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { hosts, restoreLab, servedBy } from "../fleet.ts";
import { data, inClient, inNode, query, runProgram, tiers, until, url } from "../system.ts";

const root = join(import.meta.dirname, "../../..");

describe.skipIf(!tiers.includes("front"))("a generated client", () => {
  let project = "";
  const closeConnections = () => inNode("client", ["touch", "/tmp/stop-hold"]);

  beforeAll(async () => {
    project = mkdtempSync(join(tmpdir(), "bulkhead-client-"));
    await inNode("client", ["rm", "-f", "/tmp/stop-hold", "/tmp/held"]);
    await restoreLab();
  });
  afterAll(async () => {
    rmSync(project, { recursive: true, force: true });
    await closeConnections();
    await restoreLab();
  });

  it("compiles", async () => {
    const [, example = ""] =
      /```ts\n(.*?)```/s.exec(readFileSync(join(root, "docs/reference/api.md"), "utf8")) ?? [];
    const types = astToString(await openapiTypescript(new URL("/api/v1/openapi.json", url)));
    const compilerOptions = { strict: true, module: "nodenext", types: ["node"], noEmit: true };
    symlinkSync(join(root, "node_modules"), join(project, "node_modules"));
    writeFileSync(join(project, "package.json"), JSON.stringify({ type: "module" }));
    writeFileSync(join(project, "tsconfig.json"), JSON.stringify({ compilerOptions }));
    writeFileSync(join(project, "bulkhead.d.ts"), types);
    writeFileSync(join(project, "drain.ts"), example);
    writeFileSync(join(project, "wrong.ts"), example.replace('"drainstop"', '"drainstp"'));
    const { stdout } = await runProgram(join(root, "node_modules/.bin/tsc"), ["-p", project]);
    expect(stdout.trim().split("\n")).toEqual([expect.stringMatching(/wrong\.ts.*"drainstp"/)]);
  });

  it("drains a host, and finishes only after the last connection has closed", async () => {
    const held = inClient<{ host: string; broken: boolean }[]>(
      "hold.mjs",
      "60",
      "/tmp/stop-hold",
      "/tmp/held",
    );
    await until("60 connections to open", async () =>
      (await inNode("client", ["test", "-e", "/tmp/held"])).code === 0 ? true : null,
    );
    let hasFinished = false;
    const client = runProgram(process.execPath, [join(project, "drain.ts")], {
      BULKHEAD_URL: url,
      BULKHEAD_TOKEN: readFileSync(join(data, "cli-token"), "utf8").trim(),
    }).finally(() => {
      hasFinished = true;
    });
    await until("the other hosts to take over", () => servedBy(["web-1", "web-3"]));
    await until("web-2 to report its open connections", async () => {
      const input = { cluster: "web", host: "web-2", timeoutS: 5 };
      const drain = await query<{ state: string; hosts: { left: number }[] }>("wlbs.waitForDrain", input);
      return drain.state === "draining" && drain.hosts[0]?.left ? true : null;
    });
    expect(hasFinished).toBe(false);
    await closeConnections();
    const connections = await held;
    expect(connections.filter(({ host }) => host === "web-2")).not.toEqual([]);
    expect(connections.filter(({ broken }) => broken)).toEqual([]);
    expect(await client).toMatchObject({ code: 0, stdout: "web-2 has no connections left.\n" });
    expect((await hosts()).find(({ node }) => node === "web-2")?.status?.state).toBe("stopped");
    expect(await inClient("spread.mjs", "60")).toEqual({
      failed: 0,
      byHost: { "web-1": expect.any(Number), "web-3": expect.any(Number) },
    });
  });
});
