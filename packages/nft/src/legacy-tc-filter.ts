/**
 * Removes the eBPF filter that earlier agents attached at tc (docs/internals/decisions/0015). It keeps dropping for 3 s after its agent has
 * stopped, even clients that the host owns by then.
 */
import type { OnUnsupported } from "./kernel-features.ts";
import { firstErrorLine, runTool } from "./tool.ts";

/** Matches the object file's name, because tc shows the program's name only with CAP_SYS_ADMIN. */
const legacyFilter = / handle 0xb01c bulkhead-/;

/** A failure is only reported, because the filter expires and must not keep the host from serving. */
export async function removeLegacyFilter(
  devices: readonly string[],
  onFailure?: OnUnsupported,
): Promise<void> {
  for (const device of new Set(devices)) {
    const position = ["dev", device, "ingress", "protocol", "ip", "pref", "65000"];
    if (!legacyFilter.test((await tc(["filter", "show", ...position])) ?? "")) continue;
    const removal = ["filter", "del", ...position, "handle", "0xb01c", "bpf"];
    const result = await runTool("tc", removal);
    if (result.code === 0) await removeEmptyQdisc(device);
    else
      onFailure?.(
        `cannot remove the tc filter left by an earlier agent; run "tc ${removal.join(" ")}"`,
        firstErrorLine(result),
      );
  }
}

/** While a clsact qdisc exists, other programs cannot add an ingress qdisc. */
async function removeEmptyQdisc(device: string): Promise<void> {
  const filters = await Promise.all(
    ["ingress", "egress"].map((direction) => tc(["filter", "show", "dev", device, direction])),
  );
  if (filters.every((listing) => listing === "")) await tc(["qdisc", "del", "dev", device, "clsact"]);
}

/** The output, or null if tc failed or is not installed. */
async function tc(args: readonly string[]): Promise<string | null> {
  const result = await runTool("tc", args).catch(() => null);
  return result?.code === 0 ? result.stdout : null;
}
