/** `/etc/bulkhead/agent.json`, the settings an admin may edit: controllers, metrics address, package installation. */
import { mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { type Parsed, parsed, unreadable } from "@bulkhead/protocol";
import * as z from "zod";
import { orNull } from "./system-files.ts";

/** Loopback only by default, because the metrics reveal who uses the cluster. */
const defaultMetrics = { address: "127.0.0.1", port: 9504 };

const agentConfig = z.object({
  controllers: z.array(z.url({ protocol: /^https?$/ })).min(1),
  /** Null disables metrics. */
  metrics: z
    .object({ address: z.union([z.ipv4(), z.ipv6()]), port: z.int().min(1).max(65_535) })
    .nullable()
    .default(defaultMetrics),
  /** Lets the agent install Pacemaker and Corosync when a pair is formed. Otherwise it reports the command to run. */
  installPackages: z.boolean().default(false),
});

export type AgentConfig = z.infer<typeof agentConfig>;

export function loadConfig(path: string): Parsed<AgentConfig> {
  const fix = `The file must contain { "controllers": ["https://..."] }.`;
  try {
    const outcome = agentConfig.safeParse(JSON.parse(readFileSync(path, "utf8")));
    if (outcome.success) return parsed(outcome.data);
    return outcome.error.issues.some((issue) => issue.path[0] === "metrics")
      ? unreadable(
          `${path} has an invalid metrics address. Use "metrics": { "address": "127.0.0.1", "port": 9504 }, or null to disable metrics.`,
        )
      : unreadable(`${path} has no valid http(s) controller address. ${fix}`);
  } catch {
    return unreadable(`${path} cannot be read as JSON. ${fix}`);
  }
}

/** Updates the given settings and preserves everything else in the file. */
export function storeConfig(path: string, config: Pick<AgentConfig, "controllers">): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(`${path}.new`, `${JSON.stringify({ ...readSettings(path), ...config }, null, 2)}\n`, {
    mode: 0o644,
  });
  renameSync(`${path}.new`, path);
}

function readSettings(path: string): object {
  const settings = orNull((): unknown => JSON.parse(readFileSync(path, "utf8")));
  return typeof settings === "object" && settings !== null ? settings : {};
}
