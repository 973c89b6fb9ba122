/** Keeps this node's readiness current, so that a standby which has lost a package or a user is noticed before it is needed. */
import { errorText } from "@bulkhead/core/fleet";
import type { MscsPolicy, MscsStatus, Readiness } from "@bulkhead/core/mscs";
import type { HalfContext } from "@bulkhead/runtime";

const periodMs = 30_000;

export interface ReadinessWatch {
  /** Checks now and from then on. Never rejects. */
  watch(policy: MscsPolicy): Promise<void>;
  status(): Pick<MscsStatus, "readiness">;
  stop(): void;
}

export function createReadinessWatch(
  { clock, log }: Pick<HalfContext, "clock" | "log">,
  check: (policy: MscsPolicy) => Promise<Readiness>,
): ReadinessWatch {
  let watched: MscsPolicy | null = null;
  let status: Pick<MscsStatus, "readiness"> = {};
  let cancel = (): void => {};

  async function look(policy: MscsPolicy): Promise<void> {
    const readiness = await check(policy).catch((error: unknown) => {
      log.warn({ error: errorText(error) }, "cannot check what the groups need on this node");
      return null;
    });
    if (watched !== policy) return;
    if (readiness !== null) status = { readiness };
    cancel();
    cancel = clock.after(periodMs, () => void look(policy));
  }

  return {
    watch(policy) {
      watched = policy;
      return look(policy);
    },
    status: () => status,
    stop() {
      watched = null;
      cancel();
    },
  };
}
