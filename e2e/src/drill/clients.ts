/** Clients that measure a drill or a patch run independently of Bulkhead. */
import { inClient, outputOf, until } from "../system.ts";

interface Attempt {
  at: number;
  doneAt: number;
  result: string;
}

export interface ClientRecord {
  attempts: Record<"http" | "sql", Attempt[]>;
  ledger: { acknowledgedAt: number[]; missing: unknown[] | null };
}

export async function withClients(action: () => Promise<unknown>): Promise<ClientRecord> {
  const stops = ["/run/stop-recorder", "/run/stop-ledger"] as const;
  await outputOf("client", ["rm", "-f", ...stops.flatMap((file) => [file, `${file}.running`])]);
  const clients = Promise.all([
    inClient<ClientRecord["attempts"]>("recorder.mjs", stops[0], "http", "sql"),
    inClient<ClientRecord["ledger"]>("ledger-writer.mjs", "10.77.0.50", stops[1], "50"),
  ]);
  await until("the clients to run", () =>
    outputOf("client", ["ls", ...stops.map((file) => `${file}.running`)]),
  );
  try {
    await action();
  } finally {
    await outputOf("client", ["touch", ...stops]);
  }
  const [attempts, ledger] = await clients;
  return { attempts, ledger };
}

/** The longest run of attempts that failed or needed a second SYN. A host has only some of the clients, so short pauses don't end a run. */
export function longestInterruptionMs(attempts: readonly Attempt[], from: number, to: number): number {
  const times = attempts
    .filter(
      ({ at, doneAt, result }) => at >= from && at <= to && (result !== "served" || doneAt - at >= 1_000),
    )
    .map(({ at }) => at)
    .sort((a, b) => a - b);
  let [longest, start] = [0, 0];
  for (const [index, at] of times.entries()) {
    if (at - (times[index - 1] ?? 0) > 500) start = at;
    longest = Math.max(longest, at - start);
  }
  return longest;
}
