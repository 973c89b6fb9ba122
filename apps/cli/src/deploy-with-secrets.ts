/** Deploys a changed fleet file together with the new secrets that it refers to. */

import type { DeploymentView } from "@bulkhead/api";
import { runPlan } from "./deploy.ts";
import type { Session } from "./session.ts";
import { writeLine } from "./terminal.ts";

export interface NewSecret {
  name: string;
  cluster: string;
  value: string;
}

interface Change {
  yaml: string;
  /** The hash of the plan that `yaml` was derived from. */
  base: string | null;
  secrets: readonly NewSecret[];
  /** Confirms the plan's removals, if it has any. */
  yes?: boolean;
  /** Called after a valid plan has been shown. Rejects to stop. */
  confirm: () => Promise<void>;
}

/** Returns null if the plan is refused. Unless the plan is confirmed, the secrets that were added are removed again. */
export async function deployWithSecrets(session: Session, change: Change): Promise<DeploymentView | null> {
  const { yaml, base, secrets } = change;
  const api = session.api();
  const stored = secrets.length > 0 ? await api.secrets.list.query() : [];
  const replaced = secrets.filter(({ name, cluster }) =>
    stored.some((old) => old.name === name && old.cluster === cluster.toLowerCase()),
  );
  let isConfirmed = false;
  const confirm = async (): Promise<void> => {
    await change.confirm();
    isConfirmed = true;
  };
  try {
    // A plan needs its secrets.
    for (const secret of secrets) await api.secrets.set.mutate(secret);
    const plan = await api.plans.create.mutate({ yaml, base, brief: true });
    const yes = change.yes === true || !plan.report.endings?.length;
    return await runPlan(session, plan, { wait: true, yes, rollback: true, override: [], confirm });
  } finally {
    if (!isConfirmed) {
      const added = secrets.filter((one) => !replaced.includes(one));
      await Promise.allSettled(
        added.map(({ name, cluster }) => api.secrets.remove.mutate({ name, cluster })),
      );
      for (const { name } of replaced) writeLine(`The secret ${name} keeps its new value.`, "stderr");
    }
  }
}
