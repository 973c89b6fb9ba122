/** Follows the tutorial against the lab of `npm start`, and takes the README's screenshot. */
import { mkdtempSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { afterAll, expect, it } from "vitest";
import { expectHealthyPair, owner, restoreLab, snapshot } from "../fleet.ts";
import { Background } from "../machines/background.ts";
import { checkout } from "../machines/manual.ts";
import { bulkhead, data, inNode, until, url, vip } from "../system.ts";
import { inConsole, screenshot } from "./browser.ts";
import { showOutputs } from "./outputs.ts";
import { typeHere } from "./terminal.ts";

/** The time in which a reader goes on to the next command. */
const readingMs = 8_000;

const { port } = new URL(url);
const start = new Background("sh", ["-c", `exec npm start -- --data ${data} --port ${port} --lifeline`]);
afterAll(() => start.stop());

it("npm start brings up the lab, with a pair that can fail over", async () => {
  await start.waitForLine("Ctrl-C stops everything");
  await expectHealthyPair();
  const screen = start.output
    .slice(start.output.indexOf("  Ready in"))
    .replaceAll(` --data ${data}`, "")
    .replaceAll(data, "/root/bulkhead/.bulkhead")
    .replaceAll(`:${port}`, ":7700");
  expect(screen).not.toContain("Warning");
  await showOutputs("npm-start", async () => ({ code: 0, screen }));
});

it("the tutorial's commands work", async () => {
  await restoreLab();
  const [link = ""] = /http\S+setup\S+/.exec(start.output) ?? [];
  // The tutorial writes a fleet file, which must not end up in the checkout.
  const directory = mkdtempSync(join(data, "reader-"));
  const npx = `npx() { shift; ${process.execPath} ${checkout}/apps/cli/bin/bulkhead.mjs --data ${data} "$@"; }`;
  await inConsole({ link, port: Number(port) }, (page) =>
    showOutputs("lab", async ({ command }) => {
      const result = await typeHere(`${npx}; cd ${directory}; set -e\n${command}`);
      // The tutorial asks the reader to wait for the failover.
      if (command.endsWith("lab kill db-1"))
        await until("db-2 to take over", async () => (await owner()) === "db-2" || null);
      await pause(readingMs);
      // web-2 is off at this step.
      if (command.endsWith("lab traffic"))
        await screenshot(page, { path: "/", text: /no data\s*\d/, file: "docs/overview.png" });
      return result;
    }),
  );
});

it("the lab survives a crash of its controller", async () => {
  const visit = () => inNode("client", ["curl", "-fsS", "-m", "10", `http://${vip}/`]);
  const bootId = () => inNode("db-2", ["cat", "/proc/sys/kernel/random/boot_id"]);
  await restoreLab();
  const before = await bootId();
  const { pid } = JSON.parse(readFileSync(join(data, "controller.json"), "utf8")) as { pid: number };
  process.kill(pid, "SIGKILL");
  expect((await visit()).stdout).toContain("Visits: ");
  await start.waitForLine("The controller is running again.");
  await until(
    "all agents to reconnect",
    async () => (await snapshot()).nodes.every(({ online }) => online) || null,
  );
  expect(await bootId()).toEqual(before);
  expect(await bulkhead("move", "sql")).toMatchObject({ code: 0 });
  expect((await visit()).stdout).toContain("Visits: ");
});
