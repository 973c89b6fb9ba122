/** Installs the front host's systemd units when the node becomes one, and removes them when it is released. */
import { errorText } from "@bulkhead/core/fleet";
import { type Clock, type Health, type Logger, startTaskLoop, type TaskLoop } from "@bulkhead/runtime";
import type { NodePaths } from "../base/paths.ts";
import type { Systemctl } from "../machine/systemctl.ts";
import { installFrontUnits, removeFrontUnits } from "./front-units.ts";

const retryMs = 30_000;
const warning = "front-units";

interface FrontUnitsOptions {
  paths: NodePaths;
  systemctl: Systemctl;
  clock: Clock;
  log: Logger;
  health: Health;
  isFrontHost(): boolean;
}

/** Nudge the loop when the node's service may have changed. */
export function watchFrontUnits(options: FrontUnitsOptions): TaskLoop {
  const { paths, systemctl, clock, log, health } = options;
  let doneFor: boolean | null = null;
  const run = async (): Promise<void> => {
    const isFrontHost = options.isFrontHost();
    if (isFrontHost === doneFor) return;
    doneFor = null;
    try {
      await (isFrontHost ? installFrontUnits : removeFrontUnits)(paths, systemctl);
      doneFor = isFrontHost;
      health.clear(warning);
    } catch (error) {
      const effect = isFrontHost
        ? "A reboot may drop open connections, and servers that bind a virtual IP may not start: cannot install the required systemd units"
        : "Cannot remove the front host's systemd units";
      health.raise(warning, `${effect} (${errorText(error).trim()}).`);
    }
  };
  return startTaskLoop({ name: "front-units", clock, log, periodMs: retryMs, run });
}
