/** Starts deployments without waiting for them, so that a test can inject a fault while one runs. */
import { mutate, query, until } from "../system.ts";

export interface Deployment {
  id: string;
  state: string;
  why: string | null;
  finishedAt: number | null;
  nodes: { node: string; state: string }[];
  rollbacks: { id: string | null; state: string }[];
}

export async function startDeployment(yaml: string, options: { rollback?: boolean } = {}): Promise<string> {
  const plan = await mutate<{ id: string; hash: string }>("plans.create", { yaml });
  return (
    await mutate<Deployment>("deployments.start", {
      planId: plan.id,
      hash: plan.hash,
      confirm: true,
      ...options,
    })
  ).id;
}

export const untilDeployment = (id: string, what: string, isMet: (deployment: Deployment) => boolean) =>
  until(
    `deployment ${id} ${what}`,
    async () => {
      const deployment = await query<Deployment>("deployments.get", { id });
      return isMet(deployment) ? deployment : null;
    },
    180_000,
  );

export const finished = (id: string) => untilDeployment(id, "to finish", ({ state }) => state !== "running");

export const acceptedBy = ({ nodes }: Deployment): string[] =>
  nodes.filter(({ state }) => state === "accepted").map(({ node }) => node);

/** The states of the deployments since `id`, including it, newest first. */
export async function statesSince(id: string): Promise<string[]> {
  const all = await query<Deployment[]>("deployments.list", { limit: 20 });
  return all.slice(0, all.findIndex((deployment) => deployment.id === id) + 1).map(({ state }) => state);
}
