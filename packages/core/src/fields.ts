/** Every table of fields and orders, and nothing else of the two tiers: what reads policies without carrying them out needs no more. */
export * from "./agent-features.ts";
export * from "./mscs/fields.ts";
export * from "./mscs/orders/table.ts";
export * from "./mscs/resources/types.ts";
export * from "./wlbs/fields.ts";
export * from "./wlbs/orders.ts";
export * from "./wlbs/rule-ports.ts";
