/** Contact points and the text of notifications. */
export * from "./contact.ts";
export * from "./digest.ts";
export * from "./kinds.ts";
export * from "./message.ts";
export * from "./notifications.ts";
export * from "./signing-secret.ts";
