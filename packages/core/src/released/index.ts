/**
 * Reads what released agents report and released controllers stored only as text. No other code matches on Bulkhead's own sentences
 * (packages/tidy/src/messages.test.ts). The patterns are those of the releases, so they never follow a rewording.
 */

export * from "./messages.ts";
