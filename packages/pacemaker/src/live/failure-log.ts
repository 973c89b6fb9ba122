/** Finds the last lines that a failed resource's program logged on this node. */

import { readFile, stat } from "node:fs/promises";
import type { CrmMonFailure } from "@bulkhead/core/mscs";
import { maskText } from "@bulkhead/core/secrets";
import type { Execute } from "@bulkhead/runtime/machine";

const maxLines = 10;
const maxLineLength = 300;
/** A program may have died some seconds before its check noticed. */
const slackMs = 15_000;
/** Bulkhead's resource agents keep 8 KB (agents/mscs/ocf/.log-copy). In a longer copy, the first line is cut. */
const completeBelowBytes = 8_000;

export interface FailureLog {
  /** Oldest first, masked and safe to print. */
  lines: string[];
  /** The part that most likely explains the failure, or an empty string. */
  reason: string;
}

export interface LogSources {
  run: Execute;
  /** Where resource agents keep their state. Default: /run/resource-agents. */
  stateDirectory?: string;
}

/** `agent` is the resource agent, such as `systemd:nginx`. Never rejects. */
export async function readFailureLog(
  { run, stateDirectory = "/run/resource-agents" }: LogSources,
  failure: CrmMonFailure,
  agent: string,
): Promise<FailureLog> {
  const { at, resource } = failure;
  if (at === null) return { lines: [], reason: "" };
  const unit = /^(?:systemd|service):(.+)/.exec(agent)?.[1];
  if (unit !== undefined)
    return unitLog(await readJournal(run, at - slackMs, ["--lines=200", `--unit=${unit}`]));
  const copy = await readCopy(`${stateDirectory}/bulkhead-${resource}.log`, at - slackMs);
  if (copy !== null) return logOf(copy);
  // Most of Bulkhead's agents run no program, and their reason says everything.
  if (agent.startsWith("ocf:bulkhead:") && failure.reason !== "") return logOf([]);
  return agentLog(await readJournal(run, at, ["--lines=2000"]), failure);
}

/** Null if there is no copy, or it is from an earlier run. */
async function readCopy(path: string, sinceMs: number): Promise<string[] | null> {
  const file = await stat(path).catch(() => null);
  if (file === null || file.mtimeMs < sinceMs) return null;
  const lines = (await readFile(path, "utf8").catch(() => "")).split("\n");
  return file.size < completeBelowBytes ? lines : lines.slice(1);
}

interface Entry {
  source: string;
  message: string;
}

async function readJournal(run: Execute, sinceMs: number, filter: readonly string[]): Promise<Entry[]> {
  // Without --all, a line with a control character is shown as "blob data".
  const format = ["--quiet", "--all", "--no-hostname", "--output=short-unix"];
  const args = [...format, `--since=@${Math.floor(sinceMs / 1000)}`, ...filter];
  const done = await run("journalctl", args, { timeoutMs: 5_000 }).catch(() => null);
  return [...(done?.stdout ?? "").matchAll(/^[\d.]+ (\S+?)(?:\[\d+\])?: +([^\n]*\S)/gm)].map(
    ([, source = "", message = ""]) => ({ source, message }),
  );
}

/** The program's own lines, and its exit status according to systemd. */
function unitLog(entries: readonly Entry[]): FailureLog {
  const own = printable(entries.filter(({ source }) => source !== "systemd").map(({ message }) => message));
  const verdict = printable(
    entries
      .filter(({ source }) => source === "systemd")
      .map(({ message }) => message.replace(/^\S+\.service: |\.$/g, ""))
      .filter((message) =>
        /status=|timed out|Dependency failed|skipped|Failed to (?!start)|not found/.test(message),
      ),
  ).slice(-1);
  return { lines: [...own, ...verdict].slice(-maxLines), reason: [...own.slice(-1), ...verdict].join("; ") };
}

/** What a stock resource agent printed, followed by the errors that it logged. */
function agentLog(entries: readonly Entry[], { resource, task }: CrmMonFailure): FailureLog {
  const printed = entries.findLast(
    ({ message }) => message.includes(`${resource}_${task}_`) && message.includes(" output [ "),
  );
  const output = / output \[ (.*?) ?\]$/.exec(printed?.message ?? "")?.[1]?.split("\\n") ?? [];
  const errors = entries
    .filter(({ source, message }) => source.endsWith(`(${resource})`) && /^(ERROR|CRIT): /.test(message))
    .map(({ message }) => message);
  return logOf([...output, ...errors].map((line) => line.replace(/^(ocf-exit-reason:|ERROR: |CRIT: )/, "")));
}

function logOf(raw: readonly string[]): FailureLog {
  const lines = printable(raw);
  return { lines, reason: lines.at(-1) ?? "" };
}

/** The last lines. Each restart logs the same lines again, so only their last occurrence is kept. */
function printable(raw: readonly string[]): string[] {
  const plain = raw.map((line) =>
    shortened(line, 10 * maxLineLength)
      .replace(/\p{Cc}\[[\d;?]*[a-z]/giu, "")
      .replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, " "),
  );
  // Masked as a whole, because a private key spans several lines.
  const lines = maskText(plain.join("\n"))
    .split("\n")
    .map((line) => shortened(line.trim(), maxLineLength));
  return lines.filter((line, index) => line !== "" && lines.lastIndexOf(line) === index).slice(-maxLines);
}

/** Cuts between words, because the controller would not recognize the first few characters of a secret. */
function shortened(line: string, length: number): string {
  if (line.length <= length) return line;
  return `${line.slice(0, Math.max(0, line.lastIndexOf(" ", length - 4)))} ...`;
}
