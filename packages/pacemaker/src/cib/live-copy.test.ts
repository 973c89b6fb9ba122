import type { Execute } from "@bulkhead/runtime/machine";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { writeCib } from "./live-copy.ts";

beforeEach(() => void vi.useFakeTimers().setTimerTickMode("nextTimerAsync"));
afterEach(() => void vi.useRealTimers());

/** The coordinator gives these epochs in turn, and then repeats the last one. Null is no answer. */
function pair(coordinatorId: string, epochs: (string | null)[]) {
  const calls: string[] = [];
  const nodes = '<nodes><node id="1" uname="db-1"/><node id="2" uname="db-2"/></nodes>';
  const cib = (epoch: string) => {
    const [, configuration, updates] = epoch.split(".");
    return `<cib dc-uuid="${coordinatorId}" admin_epoch="0" epoch="${configuration}" num_updates="${updates}"><configuration>${nodes}</configuration></cib>`;
  };
  let own = "0.5.0";
  const run: Execute = async (_, args) => {
    const call = args.includes("--node") ? "ask" : args.includes("--replace") ? "write" : "read";
    if (call !== "read") calls.push(call);
    if (call === "write") own = "0.6.0";
    const epoch = call === "ask" ? (epochs.length > 1 ? epochs.shift() : epochs[0]) : own;
    return epoch ? { code: 0, stdout: cib(epoch), stderr: "" } : { code: 124, stdout: "", stderr: "Timeout" };
  };
  const write = () =>
    writeCib(run, "db-1", (live) => ({ ...live, attributes: { ...live.attributes, changed: "yes" } }));
  return { calls, write };
}

it.for<[string, string, (string | null)[], string]>([
  ["does not ask itself", "1", [], "write"],
  ["asks the coordinator before and after it writes", "2", ["0.5.0", "0.6.0"], "ask write ask"],
  ["waits until its copy has caught up", "2", ["0.5.1", "0.5.1", "0.5.0", "0.6.0"], "ask ask ask write ask"],
  ["waits for a silent coordinator", "2", [null, "0.5.0", null, "0.6.0"], "ask ask write ask ask"],
  [
    "repeats a write that the coordinator rejected",
    "2",
    ["0.5.0", "0.5.1", "0.6.0"],
    "ask write ask write ask",
  ],
])("%s", async ([, coordinatorId, epochs, expected]) => {
  const { calls, write } = pair(coordinatorId, epochs);
  expect(await write()).toBe("written");
  expect(calls.join(" ")).toBe(expected);
});

it("changes nothing while the coordinator stays silent", async () => {
  const { calls, write } = pair("2", [null]);
  await expect(write()).rejects.toThrow("coordinator is not responding");
  expect(calls).not.toContain("write");
});

it.each([[null], ["0.5.1"]])("is not done if the coordinator then stays at %s", async (epoch) => {
  await expect(pair("2", ["0.5.0", epoch]).write()).rejects.toThrow(/^Unconfirmed: /);
});
