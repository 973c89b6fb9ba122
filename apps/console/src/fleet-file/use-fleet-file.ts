/** The fleet file as it is deployed, and the way of a changed one to the editor, where it is read, planned and applied. */
import { useQuery } from "@tanstack/react-query";
import { createContext, useContext } from "react";
import { useTRPC } from "../api/trpc.ts";
import { goTo } from "../navigation.ts";
import { newDeploymentPath } from "../places.ts";
import { beginDraft, type Revision } from "./draft.ts";

const refreshMs = 5_000;

/** Always that of the moment: whoever edits sees at once when somebody else deploys. */
export function useFleetFile() {
  const trpc = useTRPC();
  return useQuery(
    trpc.intent.current.queryOptions(undefined, { refetchInterval: refreshMs, refetchOnMount: "always" }),
  );
}

/** The fleet file that a form was opened on. What others deploy meanwhile is compared in the editor, and not mixed into the form. */
export const OpenedOn = createContext<Revision | null>(null);

/** Leads into the editor with a changed text; nothing is deployed by it. */
export function useEditor(): (yaml: string, what: string) => void {
  const { data: current } = useFleetFile();
  const base = useContext(OpenedOn) ?? current;
  return (yaml, what) => {
    if (base === undefined) throw new Error("The fleet file is not loaded yet. Try again in a moment.");
    beginDraft({ yaml, what, base, at: Date.now() });
    goTo(newDeploymentPath);
  };
}
