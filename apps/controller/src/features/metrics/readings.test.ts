/** The manual, the alert rules and the dashboard must match the metrics. */
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { metrics } from "./readings.ts";

const docs = (name: string) => readFileSync(new URL(`../../../../../docs/${name}`, import.meta.url), "utf8");

it("the manual lists every metric with its help text", () => {
  const lines = Object.entries(metrics).map(
    ([name, { labels, help }]) =>
      `| \`bulkhead_${name}\` | ${labels.map((label) => `\`${label}\``).join(" ")} | ${help} |`,
  );
  const manual = docs("guides/monitoring.md").split("\n");
  expect(lines.filter((line) => !manual.includes(line.replace("|  |", "| |")))).toEqual([]);
});

it.each(["monitoring/alerts.yml", "monitoring/dashboard.json"])(
  "%s only queries metrics that exist",
  (file) => {
    const asked = [...docs(file).matchAll(/\bbulkhead_(?!wlbs_)[a-z_]+/g)].map(([name]) => name);
    expect(asked.length).toBeGreaterThan(5);
    expect(asked.filter((name) => !(name.replace("bulkhead_", "") in metrics))).toEqual([]);
  },
);
