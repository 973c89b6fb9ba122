/** Adds a change to the draft from outside a form: an adopted pair, an earlier revision or an unapplied plan. */
import { errorText } from "@bulkhead/core/fleet";
import { useToast } from "@bulkhead/ui/toast.tsx";
import { useTRPCClient } from "../api/trpc.ts";
import { goTo } from "../navigation.ts";
import { newDeploymentPath } from "../paths.ts";
import type { Draft, Revision } from "./draft.ts";
import { upToDate, withChange, withPlan } from "./draft-changes.ts";
import { useDraft } from "./use-draft.ts";

type Update = (latest: Draft | null, deployed: Revision) => Draft;

/** Returns a function that merges an edit of the deployed fleet file into the draft, and opens the editor. */
export function useAddToDraft(): (summary: string, edit: (deployed: string) => string) => void {
  const apply = useDraftUpdate();
  return (summary, edit) =>
    apply((latest, deployed) => {
      const change = { before: deployed.yaml, after: edit(deployed.yaml), summary };
      return withChange(upToDate(latest, deployed), change, Date.now()).draft;
    });
}

/** The same for the changes of an unapplied plan, whose file lacks what has been deployed since. */
export function useAddPlanToDraft(): (summary: string, planId: string) => void {
  const { plans } = useTRPCClient();
  const apply = useDraftUpdate();
  const load = async (summary: string, id: string): Promise<Update> => {
    const { yaml, basePlanId } = await plans.get.query({ id, brief: true });
    const parent = basePlanId === undefined ? null : await plans.get.query({ id: basePlanId, brief: true });
    const base = { yaml: parent?.yaml ?? "version: 1\n", planHash: parent?.hash ?? null };
    return (latest, deployed) =>
      withPlan(latest, { yaml, base, changes: [summary], at: Date.now() }, deployed);
  };
  return (summary, planId) => apply(load(summary, planId));
}

function useDraftUpdate(): (change: Update | Promise<Update>) => void {
  const client = useTRPCClient();
  const { update } = useDraft();
  const toast = useToast();
  const apply = async (loading: Update | Promise<Update>): Promise<void> => {
    const change = await loading;
    const deployed = await client.intent.current.query();
    update((latest) => change(latest, deployed));
    goTo(newDeploymentPath);
  };
  return (change) =>
    void apply(change).catch((error: unknown) =>
      toast("bad", "Your draft was not changed", errorText(error)),
    );
}
