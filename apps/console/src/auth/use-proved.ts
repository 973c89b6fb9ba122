/** For requests to the sign-in that may need the second factor first. */
import { owedRefusals } from "@bulkhead/core/people";
import { useQueryClient } from "@tanstack/react-query";
import { useTRPCClient } from "../api/trpc.ts";
import { askAgain } from "../proof/ask-again.tsx";
import { AuthProblem } from "../proof/auth-call.ts";

/** Asks if the controller wants that, tries once more, and brings the page up to date. */
export function useProved(): <T>(work: () => Promise<T>) => Promise<T> {
  const client = useTRPCClient();
  const queries = useQueryClient();
  return async (work) => {
    const result = await work().catch(async (error: unknown) => {
      if (!(error instanceof AuthProblem) || error.code !== owedRefusals.proof.rule) throw error;
      if (await askAgain(client)) return await work();
      throw new Error("Nothing was changed, because you have not confirmed that it is you.");
    });
    void queries.invalidateQueries();
    return result;
  };
}
