/** Building blocks for the cases' keepalived.conf. A semicolon starts a new line. */
import { vip } from "./types.ts";

export const block = (head: string, ...lines: string[]): string =>
  `${head} {\n${lines.join("\n").replaceAll("; ", "\n")}\n}\n`;

export const instance = (lines: string, { id = 1, address = `${vip}/24` } = {}): string =>
  block(
    `vrrp_instance VI_${id}`,
    `interface eth0; virtual_router_id ${id}`,
    lines,
    block("virtual_ipaddress", address),
  );

/** Fails between the events "fails NAME" and "passes NAME". */
export const check = (name: "app" | "disk", lines = ""): string =>
  block(`vrrp_script ${name}`, `script "/run/check ${name}"; interval 1; fall 2`, lines);

export const track = (...names: string[]): string => block("track_script", ...names);

export const notify = (...states: string[]): string =>
  states.map((state) => `notify_${state} "/run/hook ${state}"`).join("\n");
