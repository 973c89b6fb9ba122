/** Runs Debian's Prometheus with the manual's configuration, alert rules and dashboard queries. */
import { execFileSync } from "node:child_process";
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { RuleView } from "@bulkhead/core/wlbs";
import { copyTemplateDatabase } from "@bulkhead/db/testing/template-database";
import { silentLogger, systemClock } from "@bulkhead/runtime";
import { expect, it, onTestFinished } from "vitest";
import { settingsFrom } from "../../command/settings.ts";
import { type Controller, startController } from "../../server/controller.ts";
import { daemon, installed } from "../../testing/daemon.ts";
import { fleetYaml } from "../../testing/fleet-file.ts";
import { memberView, ruleView, wlbsStatus } from "../../testing/statuses.ts";
import { eventually, startStory } from "../../testing/story.ts";

const story = startStory();
const docs = (name: string) => join(import.meta.dirname, "../../../../../docs", name);

interface Panel {
  title: string;
  targets: { expr: string }[];
}

const [, manual = ""] = /^```yaml\n(.*?)^```$/ms.exec(readFileSync(docs("guides/alerts.md"), "utf8")) ?? [];

/** The manual's example, with this machine's files and the address of the controller. */
function example({ url }: Controller, dataDir: string): string {
  const { port } = settingsFrom({ file: null, options: {}, env: {} });
  return manual
    .replace(`"bulkhead.example.org:${port}"`, `"${new URL(url).host}"`)
    .replace("/etc/prometheus/bulkhead.token", join(dataDir, "cli-token"))
    .replace("/etc/prometheus/bulkhead-ca.crt", join(dataDir, "secrets/tls/authority.crt"))
    .replace("/etc/prometheus/bulkhead-alerts.yml", docs("monitoring/alerts.yml"));
}

async function startPrometheus(settings: string, dataDir: string) {
  const file = join(dataDir, "prometheus.yml");
  writeFileSync(file, `global: { scrape_interval: 500ms, evaluation_interval: 500ms }\n${settings}`);
  const server = await daemon("prometheus", (port) => [
    `--web.listen-address=127.0.0.1:${port}`,
    `--config.file=${file}`,
    `--storage.tsdb.path=${join(dataDir, "prometheus")}`,
  ]);
  await server.start();
  return async (path: string) =>
    JSON.parse(await (await fetch(`http://${server.address}/api/v1/${path}`)).text()).data;
}

it.runIf(installed("prometheus"))(
  "scrapes a controller with the package's port and certificate",
  async () => {
    const dataDir = mkdtempSync(join(tmpdir(), "bulkhead-prometheus-"));
    onTestFinished(() => rmSync(dataDir, { recursive: true }));
    chmodSync(dataDir, 0o755);
    await copyTemplateDatabase(dataDir);
    const site = { host: "127.0.0.1", port: 0, publicUrl: null, tls: "own" as const };
    const database = { databaseUrl: null, isDurable: false, onDatabaseLost: () => {} };
    const controller = await startController({
      dataDir,
      ...site,
      ...database,
      clock: systemClock,
      log: silentLogger,
    });
    onTestFinished(() => controller.stop());
    const settings = example(controller, dataDir);
    expect(settings).not.toContain("bulkhead.example.org");
    const ask = await startPrometheus(settings, dataDir);
    await eventually(async () =>
      expect((await ask("targets")).activeTargets).toMatchObject([
        { scrapeUrl: expect.stringMatching(/^https:/), health: "up", lastError: "" },
      ]),
    );
  },
);

it.runIf(installed("promtool"))("has alert rules that promtool accepts", () => {
  const args = ["check", "rules", "--lint-fatal", docs("monitoring/alerts.yml")];
  expect(execFileSync("promtool", args, { encoding: "utf8" })).toContain("SUCCESS");
});

function reportOnAllHosts(...rules: Partial<RuleView>[]): void {
  const members = [1, 2, 3].map((id) => memberView(id));
  for (const { hostId, node } of members)
    story.agent(node).status = wlbsStatus({ hostId, members, rules: rules.map((rule) => ruleView(rule)) });
}

it.runIf(installed("prometheus"))(
  "fills the dashboard, and alerts when a service is down or a node offline",
  async () => {
    await story.deployAll();
    const { controller, dataDir } = story.rig;
    // The fake agents don't use TLS.
    const plain = example(controller, dataDir)
      .replace("scheme: https", "scheme: http")
      .replace(/^ *(tls_config|ca_file):.*\n/gm, "");
    const ask = await startPrometheus(plain, dataDir);
    const { panels }: { panels: Panel[] } = JSON.parse(
      readFileSync(docs("monitoring/dashboard.json"), "utf8"),
    );
    const emptyPanels = async () => {
      const titles = [];
      for (const { title, targets } of panels)
        for (const { expr } of targets)
          if ((await ask(`query?query=${encodeURIComponent(expr)}`)).result.length === 0) titles.push(title);
      return titles;
    };
    const alerts = async () => (await ask("alerts")).alerts;
    const expressionOf = async (alert: string): Promise<string> =>
      (await ask("rules")).groups[0].rules.find(({ name }: { name: string }) => name === alert).query;
    // The hosts' own metrics are not scraped here, and the audit log has no target.
    const unfed = ["Packets accepted by the hosts", "Audit log: events not yet sent"];

    await eventually(async () => {
      const [{ rules }] = (await ask("rules")).groups;
      expect(new Set(rules.map(({ health }: { health: string }) => health))).toEqual(new Set(["ok"]));
      expect((await ask("query?query=up")).result).toMatchObject([{ value: [expect.anything(), "1"] }]);
      expect(await alerts()).toEqual([]);
    });

    // Rule api is deployed before its server, which is no reason for an alert.
    reportOnAllHosts({ listener: "none" }, { name: "api", listener: "none" });
    await story.rig.deploy(fleetYaml().replace("mscs:", "      api: { ports: 81, protocol: tcp }\nmscs:"));
    await eventually(async () => {
      const down = await ask(
        `query?query=${encodeURIComponent('bulkhead_service_state{state="down"} == 1')}`,
      );
      expect(down.result).toHaveLength(2);
    });
    const firing = await ask(`query?query=${encodeURIComponent(await expressionOf("BulkheadServiceDown"))}`);
    expect(firing.result).toMatchObject([{ metric: { name: "http" } }]);
    await eventually(async () =>
      expect(await alerts()).toContainEqual(
        expect.objectContaining({
          state: "firing",
          annotations: expect.objectContaining({ summary: "Service web/http is down." }),
        }),
      ),
    );

    await story.agent("web-2").disconnect();
    await eventually(async () => {
      expect(await alerts()).toContainEqual(
        expect.objectContaining({
          annotations: expect.objectContaining({ summary: "Node web-2 is not reporting to the controller." }),
        }),
      );
      expect(await emptyPanels()).toEqual(unfed);
    });
  },
);
