/** Only the field and command tables of both tiers, for code that reads policies without applying them. */
export * from "./mscs/commands/table.ts";
export { databaseNameHint, databaseNamePattern } from "./mscs/databases/fields.ts";
export * from "./mscs/fields.ts";
export * from "./mscs/resources/types.ts";
export * from "./node-units.ts";
export * from "./wlbs/application-fields.ts";
export * from "./wlbs/commands.ts";
export * from "./wlbs/fields.ts";
export * from "./wlbs/keepalived.ts";
export * from "./wlbs/query/target.ts";
export * from "./wlbs/rule-ports.ts";
