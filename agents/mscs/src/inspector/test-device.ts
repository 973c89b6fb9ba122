/** Handles `mscs.testDevice`: asks a fence device that is not deployed yet whether the other node is on. */

import { existsSync } from "node:fs";
import { installCommand } from "@bulkhead/core/fleet";
import { isProposedDevice } from "@bulkhead/core/mscs/fence-forms";
import type { CommandResult } from "@bulkhead/protocol";
import { type Execute, thisDistribution } from "@bulkhead/runtime";
import { queryDevice } from "./facts/storage.ts";

export async function testDevice(
  run: Execute,
  { target = "", device: text = "null", password = "" }: Record<string, string>,
): Promise<CommandResult> {
  const device: unknown = JSON.parse(text);
  if (!isProposedDevice(device) || /\p{Cc}/u.test(target + password))
    return { code: "bad-params", message: "This device cannot be tested." };
  if (!existsSync(`/usr/sbin/${device.agent}`))
    return {
      code: "failed",
      message: `${device.agent} is not installed. Run: ${installCommand(thisDistribution(), ["fencing"])}`,
    };
  const parameters = { ...device.parameters, ...("password" in device.parameters && { password }) };
  const { works, isOff, said } = await queryDevice(run, { ...device, parameters }, target);
  if (isOff)
    return { code: "failed", message: `The device reports it as off, so it controls another machine.` };
  return works ? { code: "ok", message: "The device reports it as on." } : { code: "failed", message: said };
}
