/** The release script for a container image, as docs/guides/releases.md shows it, with Podman and a registry. */
import { afterEach, beforeEach, expect, it } from "vitest";
import { cli } from "../cli.ts";
import { servedBy, waitUntilQuiet, webHosts } from "../fleet.ts";
import { keepJournalsOnFailure } from "../journals.ts";
import { sh } from "../patch/steps.ts";
import { Guide } from "../postgresql/guides.ts";
import { lab, until } from "../system.ts";
import { publishImages, registry } from "./registry.ts";
import { deployField, installScript, onHosts, startVisitors, visits } from "./site.ts";

const guide = new Guide("docs/guides/releases.md", { "registry.example.org": registry });
const onAll = (value: string) => webHosts.map(() => value);
const pageOnHosts = (path: string) => onHosts(`curl -fsS http://localhost/${path}`);

beforeEach(keepJournalsOnFailure);
afterEach(() => expect(visits().filter(({ version }) => version === null)).toEqual([]));

it("migrates in a container, and runs the image under systemd", async () => {
  await publishImages(["1.0", "1.1", "1.2-broken"]);
  await installScript(guide.block("podman pull"));
  await waitUntilQuiet();
  const environment = { DATABASE_URL: `\${secret:database.data.sql.shop}` };
  expect(await deployField(["application"], { units: ["shop.service"], environment })).toMatchObject({
    state: "done",
  });
  await cli(0, "release", "web", "1.0", "--yes");
  await startVisitors();
  await cli(0, "release", "web", "1.1", "--yes");
  expect(await pageOnHosts("version")).toEqual(onAll("1.1"));
  expect(await sh("web-1", `psql -XAt "$(cat /etc/shop-database-url)" -c 'TABLE migrations'`)).toMatch(
    /^1\.0\|bulkhead.+\n1\.1\|bulkhead.+$/,
  );
  expect(await cli(0, "logs", "web")).toContain("Stopped cleanly.");
});

it("passes a new setting on unchanged, in place of the image's default", async () => {
  expect(await pageOnHosts("name")).toEqual(onAll("Default"));
  const name = `"Our" 'shop' $HOME\nPATH=two lines`;
  expect(await deployField(["application", "environment", "SITE_NAME"], name)).toMatchObject({
    state: "done",
  });
  expect(await pageOnHosts("name")).toEqual(onAll(name));
});

it("changes no host if the image is missing", async () => {
  expect(await cli(1, "release", "web", "9.9", "--yes")).toMatch(/manifest unknown.*No host was changed/s);
});

it("goes back from an image that cannot start, and quotes its error", async () => {
  const output = await cli(1, "release", "web", "1.2-broken", "--yes");
  expect(output).toContain("The module basket is missing.");
  expect(output).toContain("went back to 1.1.");
  await until("all hosts to serve", () => servedBy(webHosts));
  expect(await pageOnHosts("version")).toEqual(onAll("1.1"));
});

it("starts the container after a power loss, without the registry", async () => {
  await sh("client", "systemctl stop visitor registry");
  await lab({ verb: "kill", node: "web-2" });
  await lab({ verb: "heal", node: "web-2" });
  expect(await until("web-2 to serve", () => sh("web-2", "curl -fsS http://localhost/version"))).toBe("1.1");
});
