/**
 * The engine keeps 127 characters of what an agent says of a failure, which often ends just before the program's own words. Its log has
 * the whole line, on the node where the agent ran. Of a fence agent it keeps nothing, and the log has that too.
 */
import { open } from "node:fs/promises";
import { type CrmMonFailure, fenceAgentError } from "@bulkhead/core/mscs";

const log = "/var/log/pacemaker/pacemaker.log";
const keptLength = 127;
/** Of the end of the log: some thousand lines. */
const tailBytes = 512 * 1024;

export type ReadTail = () => Promise<string>;

/** The reader of this node's log; it remembers what it has found, and what is not there. */
export function createWholeReasons(readTail: ReadTail = readLog) {
  const known = new Map<string, string>();
  return async (failures: readonly CrmMonFailure[], node: string): Promise<CrmMonFailure[]> => {
    const keyOf = (failure: CrmMonFailure) => JSON.stringify(failure);
    const isCut = (failure: CrmMonFailure) =>
      failure.node === node && (isOfFenceDevice(failure) || Buffer.byteLength(failure.reason) >= keptLength);
    const cut = new Map(failures.filter(isCut).map((failure) => [keyOf(failure), failure]));
    for (const key of known.keys()) if (!cut.has(key)) known.delete(key);
    const isNew = [...cut.keys()].some((key) => !known.has(key));
    const text = isNew ? await readTail().catch(() => "") : "";
    for (const [key, failure] of cut)
      if (!known.has(key)) known.set(key, fenceReason(text, failure) ?? wholeReason(text, failure));
    return failures.map((failure) => ({ ...failure, reason: known.get(keyOf(failure)) ?? failure.reason }));
  };
}

/** By the usual names; those that Bulkhead makes are `fence-NODE`. */
function isOfFenceDevice({ resource }: CrmMonFailure): boolean {
  return /fenc|stonith/i.test(resource);
}

/** The agent's output in the last failed check of this device; null = the log has nothing. */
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

/** The last line of the log that begins as the reason does; the reason itself where there is none. */
function wholeReason(text: string, { resource, task, reason }: CrmMonFailure): string {
  if (Buffer.byteLength(reason) < keptLength) return reason;
  // The cut may have gone through a letter.
  const beginning = reason.replace(/\uFFFD+$/, "");
  const said = ` ${resource}_${task}_`;
  const mark = "ocf-exit-reason:";
  const found = text.split("\n").findLast((line) => line.includes(said) && line.includes(mark + beginning));
  if (found === undefined) return reason;
  // The engine's daemons log it one after the other; one of them writes line ends as \n.
  return found.slice(found.indexOf(mark) + mark.length).replace(/(\\n.*|\s*\]\s*)$/, "");
}

async function readLog(): Promise<string> {
  const file = await open(log, "r");
  try {
    const { size } = await file.stat();
    const length = Math.min(size, tailBytes);
    const { buffer, bytesRead } = await file.read(Buffer.alloc(length), 0, length, size - length);
    return buffer.toString("utf8", 0, bytesRead);
  } finally {
    await file.close();
  }
}
