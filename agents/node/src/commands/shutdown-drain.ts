/** Drains this host at shutdown, up to a time limit. Run by `bulkhead-drain.service`. */

import { durationHint, errorText, readSeconds } from "@bulkhead/core/fleet";
import type { CommandResult } from "@bulkhead/protocol";
import { requestLocalServer } from "@bulkhead/runtime";
import { writeLine } from "../base/terminal.ts";
import { longestLimitS } from "../systemd/front-units.ts";
import { watchDrain } from "./await-drained.ts";

const defaultLimitS = 60;
const answerMs = 30_000;

/** `setting` is the value of BULKHEAD_SHUTDOWN_DRAIN. Never rejects, so that the shutdown always continues. */
export async function drainForShutdown(socket: string, setting: string | undefined): Promise<void> {
  const limitS = limitOf(setting?.trim() ?? "");
  if (limitS === 0) return writeLine("Not draining: BULKHEAD_SHUTDOWN_DRAIN is 0.");
  try {
    const request = { verb: "command", command: "wlbs.shutdown", args: {} };
    const { code, message } = (await requestLocalServer(socket, request, {
      timeoutMs: answerMs,
    })) as CommandResult;
    writeLine(message);
    if (code !== "ok") return;
  } catch (error) {
    return writeLine(`Not draining: the agent is not responding (${errorText(error)}).`);
  }
  writeLine(`Delaying the shutdown for up to ${limitS} s.`);
  const { state } = await watchDrain(socket, { limitS });
  writeLine(
    state === "stopped" || state === "suspended"
      ? "This host has stopped. The shutdown continues."
      : "The drain did not finish. The shutdown continues and closes the remaining connections.",
  );
}

function limitOf(setting: string): number {
  if (setting === "") return defaultLimitS;
  if (/^0[smh]?$/.test(setting)) return 0;
  const seconds = readSeconds(setting);
  if (seconds === null) writeLine(`Ignoring BULKHEAD_SHUTDOWN_DRAIN=${setting}. ${durationHint}`);
  return Math.min(seconds ?? defaultLimitS, longestLimitS);
}
