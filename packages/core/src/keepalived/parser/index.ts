/** The addresses in keepalived's configuration, for agents, which don't need the conversion. */
export { otherAddresses } from "./other-addresses.ts";
export { configuredVips } from "./virtual-ips.ts";
