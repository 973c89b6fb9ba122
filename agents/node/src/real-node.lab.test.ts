import { execFile } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { canLoadRules } from "@bulkhead/nft/testing/can-load-rules";
import { afterAll, expect, it } from "vitest";
import { bundleAgent } from "../build.mjs";

/** One process tree: killing its first process removes its network, mounts and processes. */
const namespaceFlags = [
  ...(process.getuid?.() === 0 ? [] : ["-Ur"]),
  "-mnpf",
  "--kill-child",
  "--mount-proc",
];

const folder = mkdtempSync(join(tmpdir(), "bulkhead-real-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

it.skipIf(!canLoadRules(namespaceFlags))(
  "the built agent handles a policy, a refusal, a crash, a restart and a release",
  { timeout: 300_000 },
  async () => {
    await bundleAgent(join(folder, "dist"));
    const program = fileURLToPath(new URL("testing/real-node.ts", import.meta.url));
    const seen = await runInNamespaces([program, join(folder, "dist"), join(folder, "root")]);
    const there = { tables: true, vip: true };
    expect(seen).toMatchObject({
      becomesHost: { accepted: true },
      serving: there,
      refusesOtherService: { accepted: false, rule: "R1", reason: expect.stringContaining("KB Q223157") },
      afterKill: there,
      afterRestart: there,
      query: expect.stringContaining("web-1"),
      release: { accepted: true },
      afterRelease: { tables: false, vip: false, exitCode: 0 },
      nextLife: 3,
      status: { service: "none" },
    });
  },
);

function runInNamespaces(args: string[]): Promise<Record<string, unknown>> {
  return new Promise((resolve, reject) => {
    execFile(
      "unshare",
      [...namespaceFlags, process.execPath, ...args],
      { timeout: 280_000 },
      (error, stdout, stderr) => {
        if (error) reject(new Error(`${error.message}\n${stderr}`));
        else resolve(JSON.parse(stdout) as Record<string, unknown>);
      },
    );
  });
}
