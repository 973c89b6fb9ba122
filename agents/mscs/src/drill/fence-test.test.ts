import { expect, it } from "vitest";
import { deviceFailures } from "./fence-test.ts";

const success = " notice: Operation 'reboot' [7] targeting db-2 using fence2-db-2 returned 0\n";
const output = " warning: fence_ipmilan[5] stderr: [ Insufficient privilege level ]\n";

it.each(["returned 1", "could not be executed: Timed Out"])(
  "names a device that %s before a fallback succeeded",
  (result) => {
    const log = `${output}${output} error: Operation 'reboot' [5] targeting db-2 using fence-db-2 ${result}\n${success}`;
    expect(deviceFailures(log)).toEqual({
      failedDevices: ["fence-db-2"],
      error: "Insufficient privilege level",
    });
  },
);

it("ignores the output of a device that worked", () => {
  expect(deviceFailures(output + success)).toEqual({ failedDevices: [], error: "" });
});
