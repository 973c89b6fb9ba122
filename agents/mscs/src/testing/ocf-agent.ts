/** Runs one of Bulkhead's resource agents as Pacemaker would, with its own state directory and PATH. */
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { chmod, mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterEach } from "vitest";

/** OCF exit codes. */
export const ocf = {
  success: 0,
  failed: 1,
  unimplemented: 3,
  notInstalled: 5,
  notConfigured: 6,
  notRunning: 7,
} as const;

/** OCF agents need root and the shell functions from the resource-agents package. */
export const canRunOcf = process.getuid?.() === 0 && existsSync("/usr/lib/ocf/lib/heartbeat/ocf-shellfuncs");

const agents = fileURLToPath(new URL("../../ocf/", import.meta.url));

export interface OcfAgent {
  /**
   * Returns the action's exit code. `more` holds extra environment variables, and optionally `netns`, the
   * network namespace to run in, and `hidden`, a program of this machine that the agent must not find. With
   * `PCMK_logfile`, the agent's parent has that file open, as Pacemaker does.
   */
  run(action: string, more?: Record<string, string>): Promise<number>;
  /** The exit reason of the last action. */
  reason(): string;
  output(): string;
  /** This agent's temporary directory. Its `bin` subdirectory is first in PATH. */
  directory: string;
  end(): Promise<void>;
}

/** Pass parameters without the OCF_RESKEY_ prefix. */
async function ocfAgent(name: string, parameters: Record<string, string>): Promise<OcfAgent> {
  const directory = await mkdtemp(join(tmpdir(), "bulkhead-ocf-"));
  const given = Object.entries(parameters).map(([key, value]): [string, string] => [
    `OCF_RESKEY_${key}`,
    value,
  ]);
  const env: Record<string, string> = {
    PATH: `${directory}/bin:/usr/sbin:/usr/bin:/sbin:/bin`,
    OCF_ROOT: "/usr/lib/ocf",
    OCF_RESOURCE_TYPE: name,
    OCF_RESOURCE_INSTANCE: `test.${directory.slice(-6)}`,
    HA_RSCTMP: join(directory, "state"),
    HA_LOGFACILITY: "none",
    OCF_RESKEY_CRM_meta_timeout: "20000",
    ...Object.fromEntries(given),
  };
  let last = { stdout: "", stderr: "" };
  return {
    directory,
    run: (action, more = {}) =>
      new Promise((resolve) => {
        const { netns, hidden, ...others } = more;
        // Use a network namespace to isolate the agent's address changes.
        const inside = netns === undefined ? [] : ["ip", "netns", "exec", netns];
        if (hidden && existsSync(hidden))
          inside.push("unshare", "--mount", "sh", "-c", 'mount --bind /dev/null "$0" && exec "$@"', hidden);
        if (others["PCMK_logfile"]) inside.push("sh", "-c", 'exec 7>>"$PCMK_logfile"; "$@"; exit', "sh");
        const child = execFile(
          "env",
          [...inside, join(agents, name), action],
          // Like Pacemaker's working directory, this one is accessible only to root.
          { cwd: directory, env: { ...env, ...others } },
          (_, stdout, stderr) => {
            last = { stdout, stderr };
            resolve(child.exitCode ?? -1);
          },
        );
      }),
    reason: () => /ocf-exit-reason:(.*)/.exec(last.stderr)?.[1] ?? "",
    output: () => last.stdout,
    end: () => rm(directory, { recursive: true, force: true }),
  };
}

/**
 * Like `ocfAgent`, but stops every agent and removes its directory after each test. Call it at the top of the
 * file.
 */
export function ocfAgents(): typeof ocfAgent {
  const made: OcfAgent[] = [];
  afterEach(async () => {
    for (const one of made.splice(0)) {
      await one.run("stop");
      await one.end();
    }
  });
  return async (name, parameters) => {
    const one = await ocfAgent(name, parameters);
    made.push(one);
    return one;
  };
}

/** Writes an executable shell script and returns its path. `name` can include directories. */
export async function shellProgram(directory: string, name: string, text: string): Promise<string> {
  const file = join(directory, name);
  await mkdir(join(file, ".."), { recursive: true });
  await writeFile(file, `#!/bin/sh\n${text}\n`);
  await chmod(file, 0o755);
  return file;
}
