/** Reads how far the resource agent is with enabling data checksums (ocf/replicated/checksums.sh). It needs no running server. */
import { join } from "node:path";
import type { DatabaseAnswer } from "@bulkhead/core/mscs";
import { readTextOrEmpty } from "@bulkhead/runtime";

/** `directory` has the resource agent's state files. */
export async function readChecksumWork(directory: string): Promise<DatabaseAnswer<"checksums">> {
  const read = (name: string): Promise<string> => readTextOrEmpty(join(directory, name));
  // A state file is overwritten in place, so only its first line counts.
  const recall = async (name: string): Promise<string> => (await read(name)).split("\n", 1).join();
  const job = await recall("job");
  const isRunning = job !== "" && job === (await recall("checksums-job"));
  const percent = isRunning
    ? [...(await read("checksums-output")).matchAll(/\((\d+)%\)/g)].at(-1)?.[1]
    : null;
  return {
    isRunning,
    percent: percent ? Number(percent) : null,
    error: (await recall("checksums-error")) || null,
  };
}
