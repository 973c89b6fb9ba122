/** Contact points: where people are notified of incidents, and in which words. */
export * from "./contact.ts";
export * from "./kinds.ts";
export * from "./message.ts";
export * from "./news.ts";
export * from "./signing-secret.ts";
