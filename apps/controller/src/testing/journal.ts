/** Gives a fake agent a journal. */
import type { JournalPage, JournalQuery } from "@bulkhead/protocol";
import type { FakeAgent } from "./fake-agent.ts";

/** `messages` is keyed by unit. */
export function giveJournal(agent: FakeAgent, messages: Record<string, readonly string[]>): void {
  const other = agent.answer;
  agent.answer = (command) => {
    if (command.verb !== "node.logs") return other(command);
    const { units } = JSON.parse(command.args["query"] ?? "") as JournalQuery;
    const entries = units.flatMap((unit) =>
      (messages[unit] ?? []).map((message, at) => ({ at, priority: 6, source: unit, message, isCut: false })),
    );
    return { code: "ok", message: "", data: { entries, hasMore: false } satisfies JournalPage };
  };
  agent.reportInventory();
}
