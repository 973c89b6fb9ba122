/** Tests a front host's unit files. Their behavior under systemd is tested in `e2e/src/lab/front-host.long.test.ts`. */
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { nodePaths } from "../base/paths.ts";
import { installFrontUnits, removeFrontUnits } from "./front-units.ts";

function machine() {
  const paths = nodePaths(mkdtempSync(join(tmpdir(), "bulkhead-units-")));
  onTestFinished(() => rmSync(paths.root, { recursive: true }));
  mkdirSync(join(paths.units, "service.d"), { recursive: true });
  writeFileSync(join(paths.units, "service.d/10-site.conf"), "");
  const systemd = { verbs: [] as string[], before: "" };
  const systemctl = async (verb = ""): Promise<string> => {
    if (verb !== "show") systemd.verbs.push(verb);
    if (verb === "daemon-reload") systemd.before = "Before=bulkhead-drain.service";
    return systemd.before;
  };
  return { paths, systemd, systemctl, files: () => readdirSync(paths.units, { recursive: true }) };
}

test("an agent restart stops no unit, and reloads systemd only if the drop-in is not loaded", async () => {
  const { paths, systemd, systemctl } = machine();
  await installFrontUnits(paths, systemctl);
  await installFrontUnits(paths, systemctl);
  expect(systemd.verbs).toEqual(["daemon-reload", "start", "start"]);
  Object.assign(systemd, { verbs: [], before: "" });
  await installFrontUnits(paths, systemctl);
  expect(systemd.verbs).toEqual(["daemon-reload", "start"]);
});

test("removal deletes exactly our files, and does nothing if they are not installed", async () => {
  const { paths, systemd, systemctl, files } = machine();
  const before = files();
  expect(await removeFrontUnits(paths, systemctl)).toEqual([]);
  expect(systemd.verbs).toEqual([]);
  await installFrontUnits(paths, systemctl);
  expect(await removeFrontUnits(paths, systemctl)).toHaveLength(7);
  expect(files()).toEqual(before);
});
