/**
 * Loads exactly one service module: a separate file next to `agent.mjs` in the bundle, or a workspace in a
 * checkout. A process that has loaded one module never loads the other, so it never contains that module's code.
 */
import type { OfferedPolicy } from "@bulkhead/core/fleet";
import type { NodePolicy } from "@bulkhead/core/plan";
import type { Parsed } from "@bulkhead/protocol";
import type { CreateDatabases, CreateModule } from "@bulkhead/runtime";
import { type ClusterInspector, createClusterInspector } from "./cluster-inspector.ts";
import type { LoadDatabases } from "./databases.ts";

export type ModuleName = "wlbs" | "mscs" | "witness";
export type LoadModule = (service: ModuleName) => Promise<CreateModule>;
export type ReadPolicy = (policy: OfferedPolicy & { service: ModuleName }) => Promise<Parsed<NodePolicy>>;

/** The folder and export name of each service module. The witness is part of the MSCS module. */
const moduleExports: Record<ModuleName, { folder: "wlbs" | "mscs"; create: string }> = {
  wlbs: { folder: "wlbs", create: "createWlbsModule" },
  mscs: { folder: "mscs", create: "createMscsModule" },
  witness: { folder: "mscs", create: "createWitnessModule" },
};

/** `mainUrl` is the `import.meta.url` of the main module. */
export function moduleLoader(mainUrl: string): LoadModule {
  let loaded: string | null = null;
  return async (service) => {
    const { folder, create } = moduleExports[service];
    if (loaded !== null && loaded !== folder)
      throw new Error(
        `this process already runs as a ${loaded} agent; restart it ("systemctl restart bulkhead-agent")`,
      );
    loaded = folder;
    const file = fileOf(mainUrl, { source: `../../${folder}/src/index.ts`, bundled: `./${folder}.mjs` });
    const module = (await import(file.href)) as Record<string, unknown>;
    if (typeof module[create] !== "function") throw new Error(`${file.href} does not export ${create}`);
    return module[create] as CreateModule;
  };
}

/**
 * Each service module has its policy parser in a separate file, so that a node that was offered a policy it cannot
 * parse can still take on any service.
 */
function policyReader(mainUrl: string): ReadPolicy {
  return async (policy) => {
    const { folder } = moduleExports[policy.service];
    const file = fileOf(mainUrl, {
      source: `../../${folder}/src/read-policy.ts`,
      bundled: `./${folder}-policy.mjs`,
    });
    const { readPolicy } = (await import(file.href)) as { readPolicy(policy: unknown): Parsed<NodePolicy> };
    return readPolicy(policy);
  };
}

interface Loaders {
  loadModule: LoadModule;
  readPolicy: ReadPolicy;
  loadDatabases: LoadDatabases;
  foreign: ClusterInspector;
}

/** Loaders for the service modules, and the unmanaged-cluster inspector, which is stopped before a module loads. */
export function loaders(mainUrl: string): Loaders {
  const foreign = createClusterInspector(
    fileOf(mainUrl, { source: "../../mscs/src/foreign/foreign-program.ts", bundled: "./mscs-foreign.mjs" }),
  );
  const loadModule = moduleLoader(mainUrl);
  return {
    foreign,
    readPolicy: policyReader(mainUrl),
    async loadDatabases() {
      const file = fileOf(mainUrl, { source: "../../postgresql/src/index.ts", bundled: "./postgresql.mjs" });
      return ((await import(file.href)) as { createDatabases: CreateDatabases }).createDatabases;
    },
    async loadModule(service) {
      await foreign.end();
      return loadModule(service);
    },
  };
}

function fileOf(mainUrl: string, { source, bundled }: { source: string; bundled: string }): URL {
  return new URL(mainUrl.endsWith(".ts") ? source : bundled, mainUrl);
}
