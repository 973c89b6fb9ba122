/** Finds the required ports that a machine's firewall blocks, and the commands that open them. */
export * from "./advice.ts";
export * from "./firewall.ts";
export * from "./firewalld.ts";
export { setsToList } from "./nftables.ts";
export * from "./ports.ts";
export * from "./ruleset.ts";
export * from "./ufw.ts";
