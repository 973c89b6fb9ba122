/** A controller process on a real primary and standby. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { anyFreePort } from "@bulkhead/db/postgres/layout";
import { ExternalServer } from "@bulkhead/db/testing/external-server";
import { expect, it, onTestFinished, vi } from "vitest";
import { startProcess } from "../testing/controller-process.ts";
import { rigOn } from "../testing/rig.ts";
import { addWebhook } from "../testing/webhook-receiver.ts";

vi.setConfig({ testTimeout: 300_000, hookTimeout: 60_000 });

const soon = (check: () => unknown) => vi.waitFor(check, { timeout: 90_000, interval: 200 });

async function setUp() {
  const [first, second] = [new ExternalServer(), new ExternalServer()];
  const dataDir = mkdtempSync(join(tmpdir(), "bulkhead-failover-"));
  onTestFinished(async () => {
    await Promise.all([first.remove(), second.remove()]);
    rmSync(dataDir, { recursive: true });
  });
  await second.follow(await first.create());
  const urlOf = (...servers: ExternalServer[]) =>
    `postgresql://owner:secret@${servers.map(({ port }) => `127.0.0.1:${port}`).join()}/fleet`;
  const start = async (url: string) => {
    const port = String(await anyFreePort());
    const controller = await startProcess(dataDir, url, ["--port", port]);
    onTestFinished(() => controller.stop());
    const rig = await rigOn(controller, dataDir);
    const readiness = async () => {
      const response = await fetch(`${controller.url}/readyz`);
      return `${response.status} ${await response.text()}`;
    };
    const write = (name: string) => rig.mutate("nodes.createToken", { name });
    return { controller, rig, readiness, write };
  };
  return { first, second, urlOf, start };
}

const tokensOn = (server: ExternalServer) =>
  server.sql(`select string_agg(node, ' ' order by node) from "EnrolmentToken"`);

it("follows a failover, with one alert and one resolution, and stays away from the old primary", async () => {
  const { first, second, urlOf, start } = await setUp();
  await expect(start(urlOf(second))).rejects.toThrow(
    /^1: No database server is writable: .* \(a read-only replica\)\. Promote/,
  );
  const { rig, readiness, write } = await start(urlOf(first, second));
  const received = await addWebhook(rig);
  const agent = await rig.join("web-1");
  onTestFinished(() => agent.disconnect());

  await first.control("stop");
  const cause = /the database is read-only: .* \(connection refused\), .* \(a read-only replica\)/;
  await soon(() => expect(received).toEqual([expect.stringMatching(cause)]));
  expect(await readiness()).toMatch(new RegExp(`^503 .*${cause.source}`));
  expect(await write("lost")).toMatchObject({ status: 503, message: expect.stringMatching(cause) });

  await second.control("promote");
  await soon(async () => expect(await readiness()).toMatch(/^200/));
  // Nothing has demoted it, so it accepts writes too.
  await first.control("start");
  await second.sql("select pg_terminate_backend(pid) from pg_stat_activity where usename = 'fleet_app'");
  await soon(async () => expect((await write("web-2")).status).toBe(200));
  expect([await tokensOn(first), await tokensOn(second)]).toEqual(["web-1", "web-1 web-2"]);
  await soon(() => expect(received).toHaveLength(2));
  expect(received[1]).toContain("Resolved in");
  expect(agent.closes).toEqual([]);
});

it("names an unreachable database and one that returns as a standby", { tags: "long" }, async () => {
  const { first, urlOf, start } = await setUp();
  const { rig, readiness, write } = await start(urlOf(first));
  await first.control("stop");
  const cause = `the database is unreachable: 127.0.0.1:${first.port} (connection refused)`;
  await soon(async () => expect(await readiness()).toContain(cause));
  expect(await rig.query("nodes.list")).toMatchObject({
    status: 503,
    message: expect.stringContaining(cause),
  });
  first.write("standby.signal", "");
  await first.control("start");
  await soon(async () => expect(await readiness()).toMatch(/^503 .*a read-only replica/));
  await first.control("promote");
  await soon(async () => expect(await readiness()).toMatch(/^200/));
  expect((await write("web-1")).status).toBe(200);
});

it("reloads its state when the new primary lacks committed changes", async () => {
  const { first, second, urlOf, start } = await setUp();
  const { controller, rig, readiness, write } = await start(urlOf(second, first));
  await write("kept");
  await soon(async () => expect(await tokensOn(second)).toBe("kept"));
  await second.control("stop");
  await (await rig.join("web-1")).disconnect();
  await first.control("stop");
  await second.control("start");
  await second.control("promote");
  await soon(() => expect(controller.log()).toMatch(/lost its latest changes[^]*controller ready/));
  expect(await readiness()).toMatch(/^200/);
  expect((await rig.query("nodes.list")).data).toEqual([]);
  expect((await write("web-2")).status).toBe(200);
});

it("says what to do when btree_gist cannot be created", { tags: "long" }, async () => {
  const { first, urlOf, start } = await setUp();
  await first.sql("revoke create on database fleet from owner");
  await expect(start(urlOf(first))).rejects.toThrow("The extension btree_gist cannot be created");
  await first.sql("create extension btree_gist");
  expect(await (await start(urlOf(first))).readiness()).toMatch(/^200/);
});
