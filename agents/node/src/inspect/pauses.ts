/** Finds the pauses that Corosync and the heartbeat thread have logged. Both run with real-time priority, so they stall only with the machine. */
import type { ReportValue } from "@bulkhead/core/doctor";
import type { RunCommand } from "@bulkhead/runtime";
import { failureOf } from "./output.ts";

const pause = /(?:Corosync main process was not scheduled.*?|this host stalled) for (\d{1,12})[.\d]* ms/;

export async function loggedPauses(run: RunCommand): Promise<ReportValue<"pauses">> {
  const { code, stdout, stderr } = await run("journalctl", [
    "--quiet",
    "--output=short-unix",
    "--since=-30d",
    "--reverse",
    "--lines=1000",
    `--grep=${pause.source}`,
    "_SYSTEMD_UNIT=corosync.service",
    "_SYSTEMD_UNIT=bulkhead-agent.service",
  ]);
  const hasNoMatch =
    code === 1 && stderr.split("\n").every((line) => line === "" || line.includes("ignoring file"));
  if (code !== 0 && !hasNoMatch) throw failureOf("journalctl", stderr);
  return stdout.split("\n").flatMap((line) => {
    const [at, ms] = [Number.parseInt(line, 10) * 1_000, Number(pause.exec(line)?.[1])];
    return at >= 0 && ms >= 0 ? [{ at, ms }] : [];
  });
}
