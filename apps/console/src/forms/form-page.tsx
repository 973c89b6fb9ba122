/** Loads the draft for a form. The form keeps the version that it was opened with, and its change is merged on submit. */
import type { FleetSnapshot } from "@bulkhead/api";
import { type Machine, machinesOf } from "@bulkhead/core/draft/machines";
import type { PlainMap } from "@bulkhead/core/draft/plain-data";
import { errorText } from "@bulkhead/core/fleet";
import { readFleetData } from "@bulkhead/spec/document";
import { EmptyState, LoadingSkeleton, Page } from "@bulkhead/ui/page.tsx";
import { createContext, type ReactNode, use, useState } from "react";
import { ActionLink } from "../actions/action-link.tsx";
import { ErrorNotice } from "../api/error-notice.tsx";
import type { Draft, Revision } from "../fleet-file/draft.ts";
import { upToDate } from "../fleet-file/draft-changes.ts";
import { useDraft } from "../fleet-file/use-draft.ts";
import { useFleetFile } from "../fleet-file/use-fleet-file.ts";
import { useFleet } from "../live/live-provider.tsx";
import { useSearchParams } from "../navigation.ts";
import { draftPath } from "../paths.ts";

interface Opened {
  yaml: string;
  /** The draft's data. */
  file: PlainMap;
  deployedFile: PlainMap;
}

interface OpenedDraft extends Opened {
  /** The revision that is deployed now. */
  deployed: Revision;
  machines: Machine[];
}

const OpenedContext = createContext<OpenedDraft | null>(null);

export function useOpenedDraft(): OpenedDraft {
  const opened = use(OpenedContext);
  if (!opened) throw new Error("useOpenedDraft must be used inside FormPage.");
  return opened;
}

export function FormPage({ children }: { children: ReactNode }) {
  const query = useSearchParams();
  const file = useFleetFile();
  const fleet = useFleet();
  const { draft, isLoaded } = useDraft();
  // Wait for a fresh fetch, because data cached by another page may be stale.
  if (!file.data || !file.isFetchedAfterMount || !fleet || !isLoaded)
    return (
      <Page title="Edit">
        {file.error ? <ErrorNotice error={file.error} /> : <LoadingSkeleton label="Loading the fleet file" />}
      </Page>
    );
  return (
    <Loaded key={query.toString()} draft={draft} deployed={file.data} nodes={fleet.nodes}>
      {children}
    </Loaded>
  );
}

interface LoadedProps {
  draft: Draft | null;
  deployed: Revision;
  nodes: FleetSnapshot["nodes"];
  children: ReactNode;
}

function Loaded({ draft, deployed, nodes, children }: LoadedProps) {
  const [opened] = useState(() => open(draft, deployed));
  if (typeof opened === "string") return <NoForm title="This form cannot open your draft">{opened}</NoForm>;
  const machines = machinesOf(nodes, { draft: opened.file, deployed: opened.deployedFile });
  return <OpenedContext value={{ ...opened, deployed, machines }}>{children}</OpenedContext>;
}

/** Returns the reason if the draft has a conflict or is not valid YAML. */
function open(draft: Draft | null, deployed: Revision): Opened | string {
  try {
    const { yaml } = upToDate(draft, deployed);
    return { yaml, file: readFleetData(yaml), deployedFile: readFleetData(deployed.yaml) };
  } catch (error) {
    return errorText(error);
  }
}

/** @param what For example, "pair data". */
export function NotInFile({ what }: { what: string }) {
  return (
    <NoForm title={`The fleet file has no ${what}`}>
      Your draft or a deployment has removed or renamed it, or it was set up outside Bulkhead.
    </NoForm>
  );
}

function NoForm({ title, children }: { title: string; children: string }) {
  return (
    <Page title="Edit">
      <EmptyState
        title={title}
        action={
          <ActionLink needs="deploy" href={draftPath}>
            Open the draft
          </ActionLink>
        }
      >
        {children}
      </EmptyState>
    </Page>
  );
}
