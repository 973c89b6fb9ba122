/** Finds the NICs that merge received frames, although the agent turns that off. */
import { existsSync, readlinkSync } from "node:fs";
import type { ReportValue } from "@bulkhead/core/doctor";
import { netDevices, nicsOf, type RunCommand, readLro } from "@bulkhead/runtime";

const mergingDrivers = /\/(vmxnet3|hv_netvsc)$/;

export async function mergingNics(
  run: RunCommand,
  name: string,
  devices = netDevices,
): Promise<ReportValue<"merging">> {
  const found: ReportValue<"merging"> = [];
  for (const nic of nicsOf(name, devices)) {
    const [isOn, driver] = [await readLro(run, nic), `${devices}/${nic}/device/driver`];
    if (isOn ?? (existsSync(driver) && mergingDrivers.test(readlinkSync(driver))))
      found.push({ nic, isCertain: isOn !== null });
  }
  return found;
}
