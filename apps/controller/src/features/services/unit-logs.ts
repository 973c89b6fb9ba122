/** Keeps the last log lines of each failing unit in memory, from the host that its service's fix names. */
import type { Service } from "@bulkhead/core/services";
import type { Base } from "../../base/feature.ts";
import type { NodesFeature } from "../nodes/feature.ts";
import { readServerLogs } from "./server-log.ts";

const refreshMs = 10_000;
/** An outage of a whole fleet must not ask all of its hosts at once. */
const readsPerTick = 8;

type Options = Pick<Base, "clock" | "feed" | "failures"> & Pick<NodesFeature, "readLogs">;

interface Source {
  node: string;
  units: string[];
}

interface Entry {
  log: string[];
  dueAt: number;
}

function sourceOf({ repair }: Service): Source | undefined {
  const logs = repair?.actions.filter((action) => action.kind === "unitLog") ?? [];
  const [first] = logs;
  return first && { node: first.node, units: logs.map(({ unit }) => unit) };
}

const keyOf = ({ node, units }: Source): string => `${node} ${units.join()}`;

export class UnitLogs {
  readonly #options: Options;
  readonly #entries = new Map<string, Entry>();

  constructor(options: Options) {
    this.#options = options;
  }

  tick(services: readonly Service[]): void {
    const { clock, failures } = this.#options;
    const wanted = new Map(services.flatMap((one) => sourceOf(one) ?? []).map((one) => [keyOf(one), one]));
    for (const key of this.#entries.keys()) if (!wanted.has(key)) this.#entries.delete(key);
    const dueAt = (source: Source): number => this.#entries.get(keyOf(source))?.dueAt ?? 0;
    const due = [...wanted.values()].filter((one) => dueAt(one) <= clock.monotonicMs());
    for (const source of due.sort((a, b) => dueAt(a) - dueAt(b)).slice(0, readsPerTick))
      this.#read(source).catch((error: unknown) => failures.report("read the log of a unit", error));
  }

  withLogs(services: readonly Service[]): readonly Service[] {
    if (this.#entries.size === 0) return services;
    return services.map((service) => {
      const source = sourceOf(service);
      const log = source && this.#entries.get(keyOf(source))?.log;
      return source && log?.length ? { ...service, log, logNode: source.node } : service;
    });
  }

  async #read(source: Source): Promise<void> {
    const { readLogs, clock, feed } = this.#options;
    const entry = { log: this.#entries.get(keyOf(source))?.log ?? [], dueAt: Number.POSITIVE_INFINITY };
    this.#entries.set(keyOf(source), entry);
    const lines = await readServerLogs(readLogs, source);
    entry.dueAt = clock.monotonicMs() + refreshMs;
    if (!lines) return;
    entry.log = lines;
    feed.notify();
  }
}
