/** Changes the recommended site's fleet file, and records what its visitors get. */
import { readFileSync } from "node:fs";
import { parseDocument } from "yaml";
import { applyEdited, type DeploymentResult, webHosts } from "../fleet.ts";
import { sharedFile } from "../machines/installed.ts";
import { sh } from "../patch/steps.ts";
import { until, vip } from "../system.ts";

export const onHosts = (script: string, input = ""): Promise<string[]> =>
  Promise.all(webHosts.map((host) => sh(host, script, input)));

export const installScript = (script: string): Promise<string[]> =>
  onHosts("cat >/etc/bulkhead/release; chmod 755 /etc/bulkhead/release", script);

/** Sets a field of the cluster `web`. */
export function deployField(path: readonly string[], value: unknown): Promise<DeploymentResult> {
  return applyEdited((yaml) => {
    const file = parseDocument(yaml);
    file.setIn(["wlbs", "web", ...path], value);
    return String(file);
  });
}

/** The words of each line of a log in a node's /run/lab, which can be read while the node is off. */
export function logOf(node: string, name: string): string[][] {
  const lines = readFileSync(sharedFile(node, name), { encoding: "utf8", flag: "a+" }).split("\n");
  return lines.slice(0, -1).map((line) => line.split(" "));
}

export interface Visit {
  sentAt: number;
  /** The version, or null if the request failed. */
  version: string | null;
}

/** Each request has a connection of its own, and is never repeated. */
const visitor = `import { appendFileSync } from "node:fs";
import { get } from "node:http";
import { text } from "node:stream/consumers";
const ask = () => new Promise((resolve, reject) => {
  get("http://${vip}/version", { agent: false, signal: AbortSignal.timeout(5000) }, resolve).on("error", reject);
});
setInterval(async () => {
  const sentAt = Date.now();
  const answer = await ask().then((response) => text(response).then((body) => response.statusCode === 200 && body)).catch(() => false);
  appendFileSync("/run/lab/visits.log", sentAt + (answer ? " " + answer.trim() : "") + "\\n");
}, 100);`;

export const visits = (): Visit[] =>
  logOf("client", "visits.log").map(([sentAt, version = null]) => ({ sentAt: Number(sentAt), version }));

export async function startVisitors(): Promise<void> {
  const start = "systemd-run -G -u visitor -p RuntimeMaxSec=1h /run/lab/node /root/visitor.mjs";
  await sh("client", `systemctl stop traffic; cat >/root/visitor.mjs; ${start}`, visitor);
  await until("the first visit", async () => visits().length > 0 || null);
}
