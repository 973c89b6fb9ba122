/** Names the hardware on which a duration was measured. */
import os from "node:os";

export function cpuName(): string {
  return `${os.cpus()[0]?.model.trim() ?? "Unknown CPU"}, ${os.availableParallelism()} cores`;
}
