/** Keeps the facts about this node's PostgreSQL resources current. */
import { readFile } from "node:fs/promises";
import { errorText } from "@bulkhead/core/fleet";
import {
  type MscsPolicy,
  type PostgresFacts,
  type PostgresResource,
  postgresResources,
  resourceId,
} from "@bulkhead/core/mscs";
import { execute } from "@bulkhead/pacemaker";
import type { ModuleContext } from "@bulkhead/runtime";
import { Collector } from "./collector.ts";
import { attributeExchange } from "./needs.ts";
import type { Layout } from "./queries.ts";

const periodMs = 3000;
/** A single poll can fail because a move kills whatever reads the shared disk. */
const failuresTolerated = 2;

interface PostgresWatch {
  /** Null stops it. */
  watch(policy: MscsPolicy | null): void;
  /** `facts` is null if the pair has no PostgreSQL. */
  status(): { facts: PostgresFacts[] | null; error: string | null };
}

export function createPostgresWatch({ clock, node }: Pick<ModuleContext, "clock" | "node">): PostgresWatch {
  const collectors = new Map<string, Collector>();
  let watched: MscsPolicy | null = null;
  let facts: PostgresFacts[] = [];
  let failure = { count: 0, text: "" };
  let isPolling = false;
  let cancel = (): void => {};

  async function collect(policy: MscsPolicy): Promise<PostgresFacts[]> {
    const found: PostgresFacts[] = [];
    for (const { group, resource } of postgresResources(policy)) {
      const id = resourceId(group.name, resource.name, policy.engine);
      const collector =
        collectors.get(id) ??
        new Collector({
          run: execute,
          clock,
          exchange: attributeExchange(execute, { node, id }),
        });
      collectors.set(id, collector);
      const layout = await layoutOf(resource, id);
      const polled = layout && (await collector.poll(layout, mountsOf(policy)));
      if (polled) found.push({ ...polled, group: group.name, resource: resource.name });
    }
    return found;
  }

  async function poll(policy: MscsPolicy): Promise<void> {
    isPolling = true;
    try {
      facts = await collect(policy);
      failure = { count: 0, text: "" };
    } catch (error) {
      failure = { count: failure.count + 1, text: `PostgreSQL: ${errorText(error).slice(0, 500)}` };
    }
    isPolling = false;
    schedule(periodMs);
  }

  function schedule(delayMs: number): void {
    cancel();
    const policy = watched;
    if (policy !== null && !isPolling) cancel = clock.after(delayMs, () => void poll(policy));
  }

  return {
    watch(policy) {
      watched = policy !== null && postgresResources(policy).length > 0 ? policy : null;
      schedule(0);
    },
    status: () =>
      watched === null
        ? { facts: null, error: null }
        : { facts, error: failure.count > failuresTolerated ? failure.text : null },
  };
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

/** The resource agent of a replicated server writes its layout. Null while that server is not running. */
async function layoutOf(resource: PostgresResource, id: string): Promise<Layout | null> {
  const [data, config, programs, major] =
    resource.type === "postgresql"
      ? [resource.dataDir, resource.configFile, resource.binDir ?? "/usr/bin"]
      : (await readFile(`/run/resource-agents/bulkhead-${id}.d/layout`, "utf8").catch(() => "")).split("\n");
  if (!data || !programs) return null;
  return {
    data,
    config: config || `${data}/postgresql.conf`,
    programs,
    port: resource.port,
    socketDirectory: "/run/postgresql",
    replicated: major ? { major } : null,
  };
}
