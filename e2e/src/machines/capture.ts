/** Records a lab node's packets with this machine's tcpdump, so that the node needs no further package. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { labData, outputOf, runProgram } from "../system.ts";
import { Background } from "./background.ts";
import { expectSuccess } from "./steps.ts";

/** Starts to record every interface but loopback. The returned function stops, and resolves with the bytes. */
export async function capture(node: string): Promise<() => Promise<Buffer>> {
  const namespace = (await outputOf(node, ["stat", "-Lc", "%i", "/proc/1/ns/net"])).trim();
  const processes = await expectSuccess(runProgram("lsns", ["--noheadings", "--output", "PID", namespace]));
  const file = join(labData, `${node}.pcap`);
  const tcpdump = `tcpdump -i any -B 262144 -Z root --immediate-mode -w "$2" 'not ifindex 1'`;
  const script = `nsenter -t "$1" -n ${tcpdump} & read -r _; kill $!; wait`;
  const running = new Background("sh", ["-c", script, "-", String(Number.parseInt(processes, 10)), file]);
  await running.waitForLine("listening on");
  return async () => {
    await running.stop();
    expect(running.output).toContain("\n0 packets dropped by kernel");
    return readFileSync(file);
  };
}
