/** Keeps the nodes' journals of a failed test, beside the test's output. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { TestContext } from "vitest";
import { inNode, lab } from "./system.ts";

export function keepJournalsOnFailure({ task, onTestFailed }: TestContext): void {
  const directory = process.env["BULKHEAD_TEST_LOGS"];
  if (directory === undefined) return;
  onTestFailed(async () => {
    const { nodes = [] } = (await lab({ verb: "status" }).catch(() => ({}))) as {
      nodes?: { name: string }[];
    };
    for (const { name } of nodes) {
      const journal = await inNode(name, ["journalctl", "-o", "short-precise", "-n", "3000"]).catch(String);
      const file = `${task.name.replaceAll(/\W+/g, "-").slice(0, 60)}.${name}.log`;
      writeFileSync(join(directory, file), typeof journal === "string" ? journal : journal.stdout);
    }
  });
}
