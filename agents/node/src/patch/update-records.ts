/** The files in which a node keeps its recent updates: a record that outlasts a reboot, and the end of the output. */
import {
  appendFileSync,
  closeSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { patchOutputBytesMax, releaseCall } from "@bulkhead/protocol";
import type { StateFile } from "@bulkhead/runtime";
import * as z from "zod";
import { schemaFile } from "../base/schema-file.ts";
import { filesIn } from "../base/system-files.ts";

/** A daemon that the update has started can keep the output open forever. */
export const lastOutputMs = 2_000;
const recordsKept = 10;
/** A log that grows beyond this is cut to its last half. */
const logBytesMax = 2 * 1024 * 1024;

const updateResult = z.object({
  failure: z.string().nullable(),
  /** It failed before it installed anything. */
  isUnchanged: z.boolean().exactOptional(),
  warnings: z.array(z.string()).exactOptional(),
  /** The outdated processes were recorded. */
  isChecked: z.boolean().exactOptional(),
});
export type UpdateResult = z.infer<typeof updateResult>;

const updateRecord = z.object({
  script: z.string().nullable(),
  /** Install nothing, and only look for outdated processes. */
  isCheckOnly: z.boolean().exactOptional(),
  /** Run the release script instead. */
  release: releaseCall.exactOptional(),
  /** Restart the application instead. */
  isRestart: z.boolean().exactOptional(),
  lockWaitS: z.number().exactOptional(),
  /** Null until the update has ended. */
  result: updateResult.nullable(),
});
export type UpdateRecord = z.infer<typeof updateRecord>;

/** IDs become file names. */
export const updateIdPattern = /^[0-9a-f-]{1,64}$/;

export class UpdateFiles {
  readonly record: StateFile<UpdateRecord>;
  readonly log: string;

  constructor(directory: string, id: string) {
    this.log = join(directory, `${id}.log`);
    this.record = schemaFile(join(directory, `${id}.json`), updateRecord, "not an update record");
  }

  /** Throws if the log exists, so that only one process ever runs the update. */
  createLog(): void {
    closeSync(openSync(this.log, "wx", 0o600));
  }

  /** Never throws, because a full disk must not end the update. */
  append(output: Buffer | string): void {
    try {
      appendFileSync(this.log, output);
      if (statSync(this.log).size <= logBytesMax) return;
      writeFileSync(`${this.log}.new`, readFileSync(this.log).subarray(-logBytesMax / 2), { mode: 0o600 });
      renameSync(`${this.log}.new`, this.log);
    } catch {
      // The output is lost, but the result is still recorded if there is space by then.
    }
  }

  /** The end of the output. */
  output(): string {
    if (!statSync(this.log, { throwIfNoEntry: false })) return "";
    const all = readFileSync(this.log);
    if (all.length <= patchOutputBytesMax) return all.toString();
    const tail = all.subarray(-patchOutputBytesMax).toString();
    return `[Earlier output omitted. The node has more in ${this.log}]\n${tail.slice(tail.indexOf("\n") + 1)}`;
  }
}

export function removeOldUpdates(directory: string): void {
  const files = filesIn(directory);
  const old = files
    .filter((file) => file.endsWith(".json"))
    .map((file) => ({ id: file.slice(0, -".json".length), at: statSync(join(directory, file)).mtimeMs }))
    .sort((a, b) => b.at - a.at)
    .slice(recordsKept);
  for (const file of files)
    if (old.some(({ id }) => file.startsWith(`${id}.`))) rmSync(join(directory, file), { force: true });
}
