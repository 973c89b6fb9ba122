/** Follows the tutorial and the README against the lab of `npm start`. */
import { mkdtempSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { afterAll, expect, it } from "vitest";
import { restoreLab } from "../fleet.ts";
import { Background } from "../machines/background.ts";
import { checkout } from "../machines/manual.ts";
import { data, url } from "../system.ts";
import { pagesWith, showOutputs } from "./outputs.ts";
import { typeHere } from "./terminal.ts";

/** The time in which a reader goes on to the next command. */
const readingMs = 8_000;

const { port } = new URL(url);
const start = new Background("sh", ["-c", `exec npm start -- --data ${data} --port ${port} --lifeline`]);
afterAll(() => start.stop());

it("npm start brings up the lab", async () => {
  await start.waitForLine("Ctrl-C stops everything");
  const screen = start.output
    .slice(start.output.indexOf("  Ready in"))
    .replaceAll(` --data ${data}`, "")
    .replaceAll(data, "/root/bulkhead/.bulkhead")
    .replaceAll(`:${port}`, ":7700");
  expect(screen).not.toContain("Warning");
  await showOutputs("npm-start", async () => ({ code: 0, screen }));
});

it.each(pagesWith("lab"))("%s", async (page) => {
  await restoreLab();
  // The tutorial writes a fleet file, which must not end up in the checkout.
  const directory = mkdtempSync(join(data, "reader-"));
  const npx = `npx() { shift; ${process.execPath} ${checkout}/apps/cli/bin/bulkhead.mjs --data ${data} "$@"; }`;
  await showOutputs(
    "lab",
    async ({ command }) => {
      const result = await typeHere(`${npx}; cd ${directory}; set -e\n${command}`);
      await pause(readingMs);
      return result;
    },
    [page],
  );
});
