/** Queries for jobs. They poll while the job is running. */
import { skipToken, useQuery, useQueryClient } from "@tanstack/react-query";
import { type Outputs, useTRPC } from "../api/trpc.ts";

export type Job = Outputs["jobs"]["get"];

const pollMs = { running: 1_000, idle: 5_000 };

/** Returns a function to call after starting a job, so that it appears without waiting for the next poll. */
export function useRefreshJobs(): () => void {
  const [client, trpc] = [useQueryClient(), useTRPC()];
  return () => void client.invalidateQueries(trpc.jobs.pathFilter());
}

export function useJobQuery(id: string | null): { data: Job | undefined; error: unknown } {
  const options = useTRPC().jobs.get.queryOptions(id === null ? skipToken : { id });
  return useQuery({
    ...options,
    retry: false,
    refetchInterval: ({ state }) => (state.data?.state === "running" ? pollMs.running : false),
  });
}

/** The newest matching job, including one that another user starts. Null if there is none, and undefined while loading. */
export function useNewestJob(filter: { kind: Job["kind"]; subject?: string }): Job | null | undefined {
  const options = useTRPC().jobs.list.queryOptions({ ...filter, limit: 1 });
  const { data } = useQuery({
    ...options,
    refetchInterval: ({ state }) => (state.data?.[0]?.state === "running" ? pollMs.running : pollMs.idle),
  });
  return data && (data[0] ?? null);
}
