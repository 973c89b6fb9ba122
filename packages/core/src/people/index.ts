/** Who may do what. */
export * from "./grant.ts";
export * from "./refusal.ts";
export * from "./roles.ts";
