/** Debian's Prometheus, set up as the manual says, with the alert rules and the dashboard's queries. Part of `npm test -- --long`. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { daemon, installed } from "../testing/daemon.ts";
import { eventually, startStory } from "../testing/story.ts";

const story = startStory();
const docs = (name: string) => join(import.meta.dirname, "../../../../docs", name);

interface Panel {
  title: string;
  targets: { expr: string }[];
}

async function startPrometheus() {
  const { dataDir, controller } = story.rig;
  const [, manual = ""] = /^```yaml\n(.*?)^```$/ms.exec(readFileSync(docs("monitoring.md"), "utf8")) ?? [];
  const settings = manual
    .replace("scheme: https", "scheme: http")
    .replace("bulkhead.example.org", new URL(controller.url).host)
    .replace("/etc/prometheus/bulkhead.token", join(dataDir, "cli-token"))
    .replace("/etc/prometheus/bulkhead-alerts.yml", docs("monitoring/alerts.yml"));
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

it.runIf(installed("prometheus"))("fills the dashboard, and alerts when a node goes away", async () => {
  await story.deployAll();
  const ask = await startPrometheus();
  const { panels }: { panels: Panel[] } = JSON.parse(readFileSync(docs("monitoring/dashboard.json"), "utf8"));
  const emptyPanels = async () => {
    const titles = [];
    for (const { title, targets } of panels)
      for (const { expr } of targets)
        if ((await ask(`query?query=${encodeURIComponent(expr)}`)).result.length === 0) titles.push(title);
    return titles;
  };
  const alerts = async () => (await ask("alerts")).alerts;
  // The hosts' own metrics are not scraped here, and the audit log has no target.
  const unfed = ["Packets accepted by the hosts", "Audit log: events not yet sent"];

  await eventually(async () => {
    const [{ rules }] = (await ask("rules")).groups;
    expect(new Set(rules.map(({ health }: { health: string }) => health))).toEqual(new Set(["ok"]));
    expect((await ask("query?query=up")).result).toMatchObject([{ value: [expect.anything(), "1"] }]);
    expect(await alerts()).toEqual([]);
  });

  await story.agent("web-2").disconnect();
  await eventually(async () => {
    expect(await alerts()).toContainEqual(
      expect.objectContaining({
        annotations: expect.objectContaining({ summary: "Node web-2 does not report to the controller." }),
      }),
    );
    expect(await emptyPanels()).toEqual(unfed);
  });
});
