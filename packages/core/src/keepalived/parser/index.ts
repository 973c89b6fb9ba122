/** The addresses and scripts in keepalived's configuration, for agents, which don't need the conversion. */
export { otherAddresses } from "./other-addresses.ts";
export { reviewScript } from "./script-review.ts";
export { configuredVips } from "./virtual-ips.ts";
