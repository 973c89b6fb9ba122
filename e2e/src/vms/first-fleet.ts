/**
 * The manual's steps and docs/first-fleet.yaml, behind a strict router. Each service has its own test file, because two cores cannot emulate
 * all of them at once.
 */
import { beforeAll } from "vitest";
import { command } from "../machines/manual.ts";
import { runLocally } from "../machines/steps.ts";
import { vip } from "../system.ts";
import { routeToClient, startStrictRouter } from "./router.ts";
import { startEmptyController } from "./steps.ts";
import type { Vm } from "./vm.ts";

export const intranetAddress = "10.77.0.50";
export const spareAddress = "10.77.0.99";

/**
 * Emulated CPUs cannot run every check once a second, and stall a front host's agent for over 3 s. The simulated BMC needs a fixed
 * cipher suite, and its fence agent needs more than a short attempt.
 */
export function forEmulation(fleetFile: string): string {
  return fleetFile
    .replaceAll(/type: \w+,/g, "$& looksAliveS: 10,")
    .replace("heartbeat: virtual", "heartbeat: nlb")
    .replace("path: /", "$&, periodMs: 5000, timeoutMs: 5000")
    .replace("pcmk_reboot_timeout: 10s", "pcmk_reboot_timeout: 234s, cipher: 3");
}

export async function createServer(vm: Vm, role: "pair" | "front"): Promise<void> {
  await vm.create(role, { hasWatchdog: role === "pair" });
  await vm.write("/etc/systemd/network/service.network", vm.networkOn("ens3") + routeToClient);
  await vm.sh(`networkctl reload; printf ${vm.name} > /var/www/html/index.html; sync`);
}

export async function drill(): Promise<void> {
  console.log(await runLocally(`${command(/^bulkhead drill/)} --yes`));
}

/** Runs the router and an empty controller during the file's tests. */
export function useRouter(): void {
  beforeAll(async () => {
    const running = [
      await startStrictRouter([vip, intranetAddress, spareAddress]),
      await startEmptyController(),
    ];
    return () => Promise.all(running.map((background) => background.stop()));
  });
}
