/** How the live picture is told to open pages: whole at first, then what changes in it. */
export * from "./change.ts";
export * from "./report-times.ts";
