/**
 * Runs one of Bulkhead's OCF agents as Pacemaker does, with the action as its argument and the parameters in
 * the environment.
 */
import { spawn } from "node:child_process";
import { mkdtempSync, rmdirSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterExit } from "@bulkhead/runtime";

export interface OcfResult {
  code: number;
  stdout: string;
  /** The agent's exit reason without its prefix, or an empty string. */
  reason: string;
}

export interface OcfOptions {
  parameters: Record<string, string>;
  /** OCF_CHECK_LEVEL of a monitor. */
  level?: number;
  /** The action timeout passed to the agent, in milliseconds. */
  timeoutMs?: number;
  /** The open file limit for the agent and any server that it starts. Defaults to this process's limit. */
  filesMax?: number;
}

const limited = 'ulimit -n "$1"; shift; exec "$@"';

/** Runs `action` of agent `name` to completion. */
export function runOcf(name: string, action: string, options: OcfOptions): Promise<OcfResult> {
  const agent = fileURLToPath(new URL(`../../ocf/${name}`, import.meta.url));
  const parameters = Object.entries(options.parameters).map(
    ([key, value]) => [`OCF_RESKEY_${key}`, value] as const,
  );
  // Like Pacemaker's working directory, this one is accessible only to root.
  const directory = mkdtempSync(join(tmpdir(), "bulkhead-ocf-cwd-"));
  const { filesMax } = options;
  const [program = "", ...words] =
    filesMax === undefined ? [agent, action] : ["sh", "-c", limited, "sh", String(filesMax), agent, action];
  const child = spawn(program, words, {
    cwd: directory,
    stdio: ["ignore", "pipe", "pipe"],
    env: {
      PATH: "/usr/sbin:/usr/bin:/sbin:/bin",
      OCF_ROOT: "/usr/lib/ocf",
      OCF_RESOURCE_INSTANCE: `test-${name}-${process.pid}`,
      OCF_RESKEY_CRM_meta_timeout: String(options.timeoutMs ?? 30_000),
      ...(options.level === undefined ? {} : { OCF_CHECK_LEVEL: String(options.level) }),
      ...Object.fromEntries(parameters),
    },
  });
  const output = { stdout: "", stderr: "" };
  child.stdout.on("data", (chunk: Buffer) => (output.stdout += chunk.toString("utf8")));
  child.stderr.on("data", (chunk: Buffer) => (output.stderr += chunk.toString("utf8")));
  return new Promise((resolve, reject) => {
    child.on("error", reject);
    afterExit(child, (code) => {
      rmdirSync(directory);
      const reason = /^ocf-exit-reason:(.*)$/m.exec(output.stderr)?.[1] ?? "";
      resolve({ code: code ?? -1, stdout: output.stdout, reason });
    });
  });
}
