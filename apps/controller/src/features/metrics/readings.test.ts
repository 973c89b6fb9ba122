/** The manual, the alert rules and the dashboard must match the metrics. */
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { metrics } from "./readings.ts";

const docs = (name: string) => readFileSync(new URL(`../../../../../docs/${name}`, import.meta.url), "utf8");

it("docs/reference/metrics.md lists every metric with its help text", async () => {
  const rows = Object.entries(metrics).map(
    ([name, { labels, help }]) =>
      `| \`bulkhead_${name}\` | ${labels.map((label) => `\`${label}\``).join(" ")} | ${help} |`,
  );
  const page = `# Metrics

The controller serves these at [\`/metrics\`](../guides/alerts.md#scrape-the-controller), with \`process_*\` and \`nodejs_*\` for its own
memory, CPU time and delays. This page is generated from \`apps/controller/src/features/metrics\`.

| Metric | Labels | Meaning |
|---|---|---|
${rows.join("\n")}
`;
  await expect(page).toMatchFileSnapshot("../../../../../docs/reference/metrics.md");
});

it.each(["monitoring/alerts.yml", "monitoring/dashboard.json"])(
  "%s only queries metrics that exist",
  (file) => {
    const asked = [...docs(file).matchAll(/\bbulkhead_(?!wlbs_)[a-z_]+/g)].map(([name]) => name);
    expect(asked.length).toBeGreaterThan(5);
    expect(asked.filter((name) => !(name.replace("bulkhead_", "") in metrics))).toEqual([]);
  },
);
