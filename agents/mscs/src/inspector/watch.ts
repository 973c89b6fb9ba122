/**
 * Keeps this node's readiness current, so that a standby which has lost a package or a user is noticed before
 * it is needed.
 */

import { createPostgresWatch } from "@bulkhead/agent-postgresql/pair";
import { errorText } from "@bulkhead/core/fleet";
import type { MscsPolicy, MscsStatus, Readiness } from "@bulkhead/core/mscs";
import type { ModuleContext } from "@bulkhead/runtime";

const periodMs = 30_000;

type Status = Pick<MscsStatus, "readiness" | "readinessError">;

export interface ReadinessWatch {
  /** Checks immediately and then periodically. Never rejects. */
  watch(policy: MscsPolicy): Promise<void>;
  /** Checks again now. Never rejects. */
  recheck(): Promise<void>;
  status(): Status;
  stop(): void;
}

export function createReadinessWatch(
  { clock, log, node }: Pick<ModuleContext, "clock" | "log" | "node">,
  check: (policy: MscsPolicy) => Promise<Readiness>,
): ReadinessWatch {
  const postgres = createPostgresWatch({ clock, node });
  let watched: MscsPolicy | null = null;
  let status: Status = {};
  let cancel = (): void => {};

  async function refresh(policy: MscsPolicy): Promise<void> {
    const next = await check(policy).then(
      (readiness): Status => ({ readiness }),
      (error: unknown): Status => {
        log.warn({ error: errorText(error) }, "cannot check the groups' prerequisites on this node");
        return { ...status, readinessError: errorText(error).slice(0, 500) };
      },
    );
    if (watched !== policy) return;
    status = next;
    cancel();
    cancel = clock.after(periodMs, () => void refresh(policy));
  }

  return {
    watch(policy) {
      watched = policy;
      postgres.watch(policy);
      return refresh(policy);
    },
    async recheck() {
      if (watched !== null) await Promise.all([refresh(watched), postgres.recheck()]);
    },
    status() {
      const { facts, error } = postgres.status();
      return {
        ...(error !== null && { readinessError: error }),
        ...status,
        ...(status.readiness && facts && { readiness: { ...status.readiness, ...facts } }),
      };
    },
    stop() {
      watched = null;
      postgres.watch(null);
      cancel();
    },
  };
}
