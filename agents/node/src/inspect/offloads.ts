/** Finds the NICs that merge received frames. */
import { existsSync, readdirSync, readlinkSync } from "node:fs";
import type { ReportValue } from "@bulkhead/core/doctor";
import type { RunCommand } from "@bulkhead/runtime";

const mergingDrivers = /\/(vmxnet3|hv_netvsc)$/;

/** Includes the NICs below a bond or a VLAN. */
export async function mergingNics(
  run: RunCommand,
  nic: string,
  devices = "/sys/class/net",
): Promise<ReportValue<"merging">> {
  const lower = readdirSync(`${devices}/${nic}`).flatMap((entry) => /^lower_(.+)/.exec(entry)?.[1] ?? []);
  const below = (await Promise.all(lower.map((each) => mergingNics(run, each, devices)))).flat();
  const { code, stdout } = await run("ethtool", ["-k", nic]);
  const [isCertain, driver] = [code === 0, `${devices}/${nic}/device/driver`];
  if (!existsSync(driver)) return below;
  const isOn = isCertain
    ? /^large-receive-offload: on/m.test(stdout)
    : mergingDrivers.test(readlinkSync(driver));
  return isOn ? [{ nic, isCertain }, ...below] : below;
}
