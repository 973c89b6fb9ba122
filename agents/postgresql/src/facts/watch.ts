/** Keeps the facts about this node's PostgreSQL resources current. */

import { errorText } from "@bulkhead/core/fleet";
import {
  type MscsPolicy,
  possibleOwnersOf,
  postgresResources,
  type Readiness,
  resourceId,
} from "@bulkhead/core/mscs";
import { type Execute, execute, type ModuleContext, NextRead } from "@bulkhead/runtime";
import { RestWatcher } from "../rest/rest-watcher.ts";
import { hiddenBySandbox, isHiddenBySandbox, shell } from "../server/access.ts";
import { type Layout, layoutOf } from "../server/layout.ts";
import { Collector } from "./collector.ts";
import { attributeExchange } from "./needs.ts";
import { PathWatch } from "./path-watch.ts";

const periodMs = 3000;
/** A single poll can fail because a move kills whatever reads the shared disk. */
const failuresTolerated = 2;

type Facts = Required<Pick<Readiness, "postgres">> & Pick<Readiness, "hiddenPostgres">;

interface PostgresWatch {
  /** Null stops it. */
  watch(policy: MscsPolicy | null): void;
  /** Resolves after a full poll that begins later. */
  recheck(): Promise<void>;
  /** `facts` is null if the pair has no PostgreSQL. */
  status(): { facts: Facts | null; error: string | null };
}

export function createPostgresWatch(
  { clock, node }: Pick<ModuleContext, "clock" | "node">,
  run: Execute = execute,
): PostgresWatch {
  const collectors = new Map<string, Collector>();
  const restWatchers = new Map<string, RestWatcher>();
  const nextPoll = new NextRead();
  let watched: MscsPolicy | null = null;
  let facts: Facts = { postgres: [] };
  let failure = { count: 0, text: "" };
  let isPolling = false;
  let cancel = (): void => {};

  async function collect(policy: MscsPolicy): Promise<Facts> {
    const found: Facts = { postgres: [] };
    for (const { group, resource } of postgresResources(policy)) {
      // Such a node need not have the user postgres.
      if (possibleOwnersOf(group, [node]).length === 0) continue;
      const id = resourceId(group.name, resource.name, policy.engine);
      const collector =
        collectors.get(id) ??
        new Collector({
          run,
          clock,
          exchange: attributeExchange(run, { node, id }),
          pathWatch: new PathWatch(),
          session: { ask: async (sql) => (await restWatchers.get(id)?.session.ask(sql)) ?? null },
        });
      collectors.set(id, collector);
      const layout = await layoutOf(resource, id);
      if (layout === null) continue;
      const names = { group: group.name, resource: resource.name };
      const polled = await collector.poll(layout, mountsOf(policy));
      if (polled) found.postgres.push({ ...polled, ...names });
      const path = polled ? undefined : await hiddenPath(run, layout);
      if (path) (found.hiddenPostgres ??= []).push({ ...names, path });
    }
    return found;
  }

  async function poll(policy: MscsPolicy): Promise<void> {
    isPolling = true;
    const onPolled = nextPoll.begin();
    try {
      facts = await collect(policy);
      failure = { count: 0, text: "" };
    } catch (error) {
      failure = { count: failure.count + 1, text: `PostgreSQL: ${errorText(error).slice(0, 500)}` };
    }
    isPolling = false;
    // A tolerated failure leaves the old facts.
    if (failure.count === 0 || failure.count > failuresTolerated) onPolled();
    schedule(periodMs);
  }

  function schedule(delayMs: number): void {
    cancel();
    const policy = watched;
    if (policy !== null && !isPolling) cancel = clock.after(delayMs, () => void poll(policy));
  }

  function watchRests(policy: MscsPolicy | null): void {
    const ids = (policy === null ? [] : postgresResources(policy))
      .filter(({ resource }) => resource.type === "replicatedPostgresql")
      .map(({ group, resource }) => resourceId(group.name, resource.name, policy?.engine));
    for (const [id, watcher] of restWatchers) {
      if (ids.includes(id)) continue;
      watcher.stop();
      restWatchers.delete(id);
    }
    for (const id of ids) if (!restWatchers.has(id)) restWatchers.set(id, new RestWatcher({ id, clock }));
  }

  return {
    watch(policy) {
      watchRests(policy);
      watched = policy !== null && postgresResources(policy).length > 0 ? policy : null;
      if (watched === null) nextPoll.release();
      schedule(0);
    },
    async recheck() {
      if (watched === null) return;
      for (const collector of collectors.values()) collector.expire();
      const polled = nextPoll.wait();
      schedule(0);
      await polled;
    },
    status: () =>
      watched === null
        ? { facts: null, error: null }
        : { facts, error: failure.count > failuresTolerated ? failure.text : null },
  };
}

async function hiddenPath(run: Execute, { data, programs }: Layout): Promise<string | undefined> {
  if (hiddenBySandbox().length === 0) return undefined;
  const targets = await shell(run, 'readlink -m -- "$@"', [data, programs]);
  return targets.split("\n").find(isHiddenBySandbox);
}

function mountsOf({ groups }: MscsPolicy): string[] {
  return groups
    .flatMap(({ resources }) => resources)
    .flatMap((item) => {
      if (item.type === "filesystem") return item.mount;
      return (
        (item.type === "ocf" && item.agent.endsWith(":Filesystem") && item.parameters?.["directory"]) || []
      );
    });
}
