/** A client's record of what it has committed when, by which a restore is judged. It knows nothing of timelines or WAL. */

/** A change makes one fact true or false, such as `row 7` or `database d3`. Times are epoch milliseconds. */
interface Change {
  fact: string;
  holds: boolean;
  sentAt: number;
  /** Null if the connection was lost first. */
  acknowledgedAt: number | null;
}

/** A time in which the service had one history. It was down between two periods. */
interface Period {
  from: number;
  until: number;
  initial: readonly string[];
  changes: Change[];
}

export class ClientRecord {
  readonly #periods: Period[] = [];

  /** The service is about to serve these facts. */
  begin(initial: readonly string[]): void {
    this.#periods.push({ from: Date.now(), until: Number.POSITIVE_INFINITY, initial, changes: [] });
  }

  /** The service has stopped, and will not continue this history. */
  end(): void {
    const period = this.#periods.at(-1);
    if (period) period.until = Date.now();
  }

  async commit(fact: string, holds: boolean, send: () => Promise<unknown>): Promise<void> {
    const change: Change = { fact, holds, sentAt: Date.now(), acknowledgedAt: null };
    this.#periods.at(-1)?.changes.push(change);
    await send();
    // The clock is read in whole milliseconds.
    change.acknowledgedAt = Date.now() + 1;
  }

  /** The differences between these facts and the state at that time. */
  judge(at: number, found: readonly string[]): string[] {
    const verdicts = this.#periods
      .filter(
        (_, index) =>
          (this.#periods[index - 1]?.until ?? 0) <= at && at <= (this.#periods[index + 1]?.from ?? at),
      )
      .map((period) => differences(period, at, new Set(found)));
    return verdicts.toSorted((a, b) => a.length - b.length)[0] ?? ["the service did not exist yet"];
  }
}

function differences({ initial, changes }: Period, at: number, found: ReadonlySet<string>): string[] {
  const [expected, inDoubt] = [new Set(initial), new Set<string>()];
  for (const { fact, holds, sentAt, acknowledgedAt } of changes) {
    if (acknowledgedAt === null || acknowledgedAt > at) {
      if (sentAt <= at) inDoubt.add(fact);
    } else if (holds) expected.add(fact);
    else expected.delete(fact);
  }
  return [...new Set([...expected, ...found])]
    .filter((fact) => expected.has(fact) !== found.has(fact) && !inDoubt.has(fact))
    .map((fact) => `${fact} is ${found.has(fact) ? "one too many" : "missing"}`);
}
