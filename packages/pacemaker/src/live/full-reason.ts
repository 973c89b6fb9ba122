/**
 * Recovers full failure reasons from Pacemaker's log on the node where the agent ran. The CIB keeps only 127
 * characters of a resource agent's reason, which often cuts off the program's own error, and nothing of a
 * fence agent's.
 */
import { open } from "node:fs/promises";
import { type CrmMonFailure, fenceAgentError } from "@bulkhead/core/mscs";
import { pacemakerLog } from "./log-stamp.ts";

const truncatedLength = 127;
/** How much of the end of the log to read: a few thousand lines. */
const tailBytes = 512 * 1024;

export type ReadTail = () => Promise<string>;

/** Looks up reasons in this node's log, and caches both hits and misses. */
export function createFullReasonLookup(readTail: ReadTail = readLog) {
  const known = new Map<string, string>();
  return async (failures: readonly CrmMonFailure[], node: string): Promise<CrmMonFailure[]> => {
    const keyOf = (failure: CrmMonFailure) => JSON.stringify(failure);
    const isCut = (failure: CrmMonFailure) =>
      failure.node === node &&
      (isFenceDevice(failure) || Buffer.byteLength(failure.reason) >= truncatedLength);
    const cut = new Map(failures.filter(isCut).map((failure) => [keyOf(failure), failure]));
    for (const key of known.keys()) if (!cut.has(key)) known.delete(key);
    const isNew = [...cut.keys()].some((key) => !known.has(key));
    const text = isNew ? await readTail().catch(() => "") : "";
    for (const [key, failure] of cut)
      if (!known.has(key)) known.set(key, fenceReason(text, failure) ?? fullReason(text, failure));
    return failures.map((failure) => ({ ...failure, reason: known.get(keyOf(failure)) ?? failure.reason }));
  };
}

/** A guess based on common names. Bulkhead's own devices are named `fence-NODE`. */
function isFenceDevice({ resource }: CrmMonFailure): boolean {
  return /fenc|stonith/i.test(resource);
}

/** The fence agent's output from the device's last failed check, or null if it is not in the log. */
function fenceReason(text: string, { resource, reason }: CrmMonFailure): string | null {
  const lines = text.split("\n");
  const result = lines.findLast(
    (line) => line.includes("Operation 'monitor' [") && line.includes(`] using ${resource} `),
  );
  const pid = /Operation 'monitor' (\[\d+\])/.exec(result ?? "")?.[1];
  if (pid === undefined) return null;
  const mark = `${pid} stderr: [ `;
  const printed = lines
    .flatMap((line) => line.split(mark).slice(1, 2))
    .map((line) => line.replace(/ ?\]\s*$/, ""));
  const error = fenceAgentError(printed.join("\n"));
  return error === "" ? null : [reason, error].filter((part) => part !== "").join("; ");
}

/** The last logged reason that starts with the truncated one. Falls back to the truncated reason. */
function fullReason(text: string, { resource, task, reason }: CrmMonFailure): string {
  if (Buffer.byteLength(reason) < truncatedLength) return reason;
  // The truncation may have split a multibyte character.
  const beginning = reason.replace(/\uFFFD+$/, "");
  const operationKey = ` ${resource}_${task}_`;
  const mark = "ocf-exit-reason:";
  const found = text
    .split("\n")
    .findLast((line) => line.includes(operationKey) && line.includes(mark + beginning));
  if (found === undefined) return reason;
  // Several Pacemaker daemons log the line, and one of them escapes newlines as \n.
  return found.slice(found.indexOf(mark) + mark.length).replace(/(\\n.*|\s*\]\s*)$/, "");
}

async function readLog(): Promise<string> {
  const file = await open(pacemakerLog, "r");
  try {
    const { size } = await file.stat();
    const length = Math.min(size, tailBytes);
    const { buffer, bytesRead } = await file.read(Buffer.alloc(length), 0, length, size - length);
    return buffer.toString("utf8", 0, bytesRead);
  } finally {
    await file.close();
  }
}
