import { expect, it } from "vitest";
import { trafficText } from "./commands/lab-traffic.ts";
import { fittedTable, plainTable, wrap, wrapLog } from "./layout.ts";

const head = ["node", "addresses", "details"];
const rows = [
  [
    "web-1",
    "fd77::100/64 10.77.0.100/24",
    "takes no new clients, because its health check has failed three times",
  ],
];

it.each([20, 40, 60, 80])("fits a table into %i columns without losing a word", (width) => {
  const text = fittedTable(head, rows, width);
  expect(text.split("\n").filter(({ length }) => length > width)).toEqual([]);
  for (const word of rows.flat().join(" ").split(" ")) expect(text).toContain(word);
});

it("leaves a table that fits as it is", () => {
  expect(fittedTable(head, rows, 200)).toBe(plainTable(head, rows));
});

it("wraps below a label, and keeps a command on one line", () => {
  expect(
    wrap("  How to fix: To start it, run bulkhead wlbs start web:web-1. Then wait.", 50).split("\n"),
  ).toEqual([
    "  How to fix: To start it, run",
    "              bulkhead wlbs start web:web-1. Then",
    "              wait.",
  ]);
});

it("fits a log line with a command and a long path, without losing a character", () => {
  const line = `02:13:05 nginx: systemctl reload failed, because it cannot open ${"/var/www".repeat(9)}`;
  const text = wrapLog(line, 40);
  expect(text.split("\n").filter(({ length }) => length > 40)).toEqual([]);
  expect(text.replace(/\s/g, "")).toBe(line.replace(/\s/g, ""));
});

it("summarizes the lab's traffic", () => {
  const total = { byHost: { "web-1": 15, "web-2": 5 }, backEndAway: 2, failed: 1 };
  const history = Array.from({ length: 120 }, (_, at) => ({ ...total, at: at + 1 }));
  const text = trafficText({ total, history, lastError: null, latencyMsMedian: 3 }, 120_000);
  expect(text).toMatch(/^last 10 s +180 +20 +10 +75(\.0)?\s% +25/m);
  expect(text.split("\n")).toHaveLength(8);
});
