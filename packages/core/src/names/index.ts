/** Finds what a name means in the fleet. */
export * from "./objects.ts";
export * from "./resolve.ts";
