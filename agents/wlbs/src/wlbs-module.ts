/** Adapts a WLBS host to the service module interface that the agent core uses. */
import type { WlbsStatus } from "@bulkhead/core/wlbs";
import type { ModuleContext, ServiceModule } from "@bulkhead/runtime";
import type { WlbsDependencies } from "./dependencies.ts";
import type { MetricsServer } from "./metrics/metrics-server.ts";
import { WlbsHost } from "./wlbs-host.ts";

/** Does nothing until `apply` is called. */
export function wlbsModule(context: ModuleContext, dependencies: WlbsDependencies): ServiceModule {
  const host = new WlbsHost(context, dependencies);
  let metrics: Promise<MetricsServer> | null = null;
  const ensureMetricsServer = async (status: () => WlbsStatus): Promise<void> => {
    if (context.metrics)
      metrics ??= dependencies.startMetricsServer(context.metrics, { log: context.log, status });
    await metrics;
  };
  return {
    service: "wlbs",
    async apply(policy, secrets, options) {
      if (policy.service !== "wlbs")
        throw new Error(`A WLBS host cannot apply a policy for ${policy.service}`);
      const keys = secrets.heartbeatKeys ?? [];
      if (keys.length === 0)
        throw new Error("The bundle contains no heartbeat key. Apply the fleet file again.");
      if (options?.isNew) await host.check(policy.wlbs);
      await host.apply(policy.wlbs, keys, secrets.named ?? {});
      await ensureMetricsServer(() => requireStatus(host));
    },
    // There is no cluster to report on before the first policy.
    status: () => {
      const wlbs = host.status();
      return wlbs === null || wlbs.cluster === "" ? { service: "none" } : { service: "wlbs", wlbs };
    },
    observe: (depth) => host.observe(depth),
    command: (verb, args) => host.command(verb, args),
    async stop({ keepDataPlane }) {
      await (await metrics)?.close();
      await (keepDataPlane ? host.leave() : host.release());
    },
  };
}

function requireStatus(host: WlbsHost): WlbsStatus {
  const status = host.status();
  if (status === null) throw new Error("Heartbeats on this host are still starting.");
  return status;
}
