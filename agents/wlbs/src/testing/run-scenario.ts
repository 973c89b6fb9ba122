/** Runs a real-packet test program as the first process of its own namespaces, and returns its output. */
import { spawn } from "node:child_process";
import { fileURLToPath } from "node:url";
import { canLoadRules } from "@bulkhead/nft/testing/can-load-rules";

const isRoot = process.getuid?.() === 0;
const namespaces = [isRoot ? "-mnpf" : "-Urmnpf", "--mount-proc", "--kill-child"];
/** Whether network namespaces and nftables are available here. */
export const canRunScenarios = canLoadRules(namespaces);

/**
 * Returns the program's observations, or rejects with its standard error if it fails. Several can run concurrently,
 * because they mostly wait.
 */
export async function runScenario(
  program: string,
  environment: Record<string, string> = {},
  limitMs = 500_000,
): Promise<unknown> {
  const path = fileURLToPath(new URL(program, import.meta.url));
  const child = spawn("unshare", [...namespaces, process.execPath, path], {
    stdio: ["ignore", "pipe", "pipe"],
    env: { ...process.env, ...environment },
  });
  const output = { stdout: "", stderr: "" };
  for (const name of ["stdout", "stderr"] as const) {
    child[name].setEncoding("utf8").on("data", (text: string) => {
      output[name] += text;
    });
  }
  // unshare ignores all other signals.
  const limit = setTimeout(() => child.kill("SIGKILL"), limitMs);
  const status = await new Promise((resolve) => void child.on("close", resolve));
  clearTimeout(limit);
  process.stdout.write(`${program}\n${output.stderr}`);
  if (status !== 0) throw new Error(`${program} failed:\n${output.stderr}`);
  return JSON.parse(output.stdout);
}
