/**
 * Access to the system under test: the controller's API, the lab's control socket and the CLI. BULKHEAD_DATA and BULKHEAD_URL
 * identify the system.
 */
import { spawn } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";

export const data = process.env["BULKHEAD_DATA"] ?? "";
/** The lab's data directory. It differs from the controller's if the two were started separately. */
export const labData = process.env["BULKHEAD_LAB_DATA"] ?? data;
export const url = process.env["BULKHEAD_URL"] ?? "";
export const vip = "10.77.0.100";

/** The tiers of the running lab; empty without a lab. */
export const tiers = labTiers();

function labTiers(): string[] {
  const facts = labData === "" ? null : join(labData, "lab.json");
  if (facts === null || !existsSync(facts)) return [];
  return (JSON.parse(readFileSync(facts, "utf8")) as { tiers: string[] }).tiers;
}

export interface Refusal {
  rule: string;
  objects: { kind: string; name: string }[];
  message: string;
  reason: string;
  cure: string;
}

/** An API error. `refusals` lists the rules that rejected the request, if any. */
export class ApiError extends Error {
  readonly refusals: Refusal[];
  constructor(message: string, refusals: Refusal[]) {
    super(message);
    this.refusals = refusals;
  }
}

interface TrpcResponse {
  result?: { data: { json: unknown } };
  error?: { json: { message: string; data: { refusals?: Refusal[] } } };
}

/** Set `node` if the controller was installed on a lab node. Its API and its command line are then used from there. */
export const installed: { node: string | null } = { node: null };

async function request(path: string, body: string | undefined): Promise<string> {
  if (installed.node !== null) {
    const curl = 'curl -sSk --oauth2-bearer "$(cat /var/lib/bulkhead-server/cli-token)" "$@"';
    const args = [`https://127.0.0.1:7700${path}`, ...(body === undefined ? [] : ["--json", "@-"])];
    return await outputOf(installed.node, ["sh", "-c", curl, "-", ...args], body);
  }
  const token = readFileSync(join(data, "cli-token"), "utf8").trim();
  const headers = { authorization: `Bearer ${token}`, "content-type": "application/json" };
  return await (
    await fetch(url + path, { headers, ...(body !== undefined && { method: "POST", body }) })
  ).text();
}

async function call(path: string, body?: string): Promise<unknown> {
  const answer = JSON.parse(await request(`/trpc/${path}`, body)) as TrpcResponse;
  if (answer.error) throw new ApiError(answer.error.json.message, answer.error.json.data.refusals ?? []);
  return answer.result?.data.json;
}

export async function query<T>(procedure: string, input?: unknown): Promise<T> {
  const suffix = input === undefined ? "" : `?input=${encodeURIComponent(JSON.stringify({ json: input }))}`;
  return (await call(`${procedure}${suffix}`)) as T;
}

export async function mutate<T>(procedure: string, input: unknown): Promise<T> {
  return (await call(procedure, JSON.stringify({ json: input }))) as T;
}

/** Sends one request to the lab's control socket. Rejects if the lab reports an error. */
export function lab(request: Record<string, unknown>): Promise<Record<string, unknown>> {
  return new Promise((resolve, reject) => {
    const socket = connect(join(labData, "lab.sock"));
    let text = "";
    socket.on("connect", () => socket.write(`${JSON.stringify(request)}\n`));
    socket.on("data", (chunk: Buffer) => {
      text += chunk.toString("utf8");
    });
    socket.on("error", reject);
    socket.on("close", () => {
      const answer = JSON.parse(text || "{}") as Record<string, unknown>;
      if (answer["ok"] === true) resolve(answer);
      else
        reject(new Error(typeof answer["error"] === "string" ? answer["error"] : "The lab did not respond."));
    });
  });
}

export interface ProcessResult {
  code: number;
  stdout: string;
  stderr: string;
}

/** Runs a command on a node. */
export function inNode(node: string, argv: string[], input = ""): Promise<ProcessResult> {
  return inNodeWith(node, argv, { input, timeoutMs: 120_000 });
}

export async function inNodeWith(
  node: string,
  argv: string[],
  { input, timeoutMs }: { input: string; timeoutMs: number },
): Promise<ProcessResult> {
  return (await lab({ verb: "exec", node, argv, input, timeoutMs })) as unknown as ProcessResult;
}

/** The output of a command on a node. Rejects if the command fails. */
export async function outputOf(node: string, argv: string[], input = ""): Promise<string> {
  const { code, stdout, stderr } = await inNode(node, argv, input);
  if (code !== 0) throw new Error(`${node}: ${argv.join(" ")} exited with ${code}: ${stderr || stdout}`);
  return stdout;
}

/** Tests stop their client programs explicitly. This timeout kills one that a failed test left running. */
const clientLimitMs = 580_000;

/** Runs a script from `src/client` on the client node, and parses its output as JSON. */
export function inClient<T>(program: string, ...args: string[]): Promise<T> {
  return runScriptOn("client", program, args);
}

export async function runScriptOn<T>(node: string, program: string, args: string[]): Promise<T> {
  const source = readFileSync(join(import.meta.dirname, "client", program), "utf8");
  const { code, stdout, stderr } = (await lab({
    verb: "exec",
    node,
    argv: ["/run/lab/node", "--input-type=module", "-", ...args],
    input: source,
    timeoutMs: clientLimitMs,
  })) as unknown as ProcessResult;
  if (code !== 0) throw new Error(`${program} exited with ${code}: ${stderr}`);
  return JSON.parse(stdout) as T;
}

/** Runs the `bulkhead` CLI. */
export function bulkhead(...args: string[]): Promise<ProcessResult> {
  if (installed.node !== null) return inNode(installed.node, ["bulkhead", ...args]);
  const main = join(import.meta.dirname, "../../apps/cli/bin/bulkhead.mjs");
  return runProgram(process.execPath, [main, "--data", data, ...args]);
}

export function runProgram(
  file: string,
  args: string[],
  env: Record<string, string> = {},
): Promise<ProcessResult> {
  return new Promise((resolve, reject) => {
    const child = spawn(file, args, { stdio: ["ignore", "pipe", "pipe"], env: { ...process.env, ...env } });
    const output = { stdout: "", stderr: "" };
    for (const name of ["stdout", "stderr"] as const) {
      child[name].on("data", (chunk: Buffer) => {
        output[name] += chunk.toString("utf8");
      });
    }
    child.on("error", reject);
    child.on("close", (code) => resolve({ code: code ?? -1, ...output }));
  });
}

/** Polls until `probe` returns a value other than null. On timeout, the error includes `what` and the probe's last error. */
export async function until<T>(what: string, probe: () => Promise<T | null>, timeoutMs = 60_000): Promise<T> {
  const deadline = performance.now() + timeoutMs;
  let last = "";
  for (;;) {
    const value = await probe().catch((error: unknown) => {
      last = ` Last: ${error instanceof Error ? error.message : String(error)}`;
      return null;
    });
    if (value !== null) return value;
    if (performance.now() > deadline)
      throw new Error(`Timed out after ${timeoutMs} ms waiting for ${what}.${last}`);
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
}
