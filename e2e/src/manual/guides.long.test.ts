/** Runs the commands whose output the guides show, on the example site. */
import { it } from "vitest";
import { runOn } from "../machines/installed.ts";
import { command } from "../machines/manual.ts";
import { waitUntilOnline } from "../machines/steps.ts";
import { screenshot } from "./browser.ts";
import { pagesWith, showOutputs } from "./outputs.ts";
import {
  controller,
  deploySite,
  enroll,
  enrollMachines,
  healthySite,
  onController,
  protectController,
  spare,
  startWebhook,
  useBareMachines,
} from "./site.ts";
import { inSiteConsole } from "./site-console.ts";

useBareMachines();

it("sets up the site", async () => {
  await enrollMachines();
  await deploySite();
  await runOn(controller, command(/ database backup /));
  await startWebhook();
  await onController({ command: `${command(/ alerts add webhook /)}\n${command(/ alerts test /)}` });
  await protectController();
  await enroll(spare, "front", await runOn(controller, "bulkhead nodes token --role front"));
  await waitUntilOnline([spare]);
  await healthySite();
});

it("shows the database in the console", () =>
  inSiteConsole(controller, (page) =>
    screenshot(page, {
      path: "/services?id=data%2Fsql",
      text: /db-2, synchronous/,
      file: "docs/guides/postgresql-console.png",
    }),
  ));

it.each(pagesWith("site"))("%s", async (page) => {
  await healthySite();
  await showOutputs("site", onController, [page]);
});
