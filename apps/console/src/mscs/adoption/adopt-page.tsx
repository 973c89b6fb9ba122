/** Previews the adoption of an existing pair: what is kept, rewritten or unsupported, and its fleet file. */
import { plural } from "@bulkhead/core/format";
import type { AdoptionItem, AdoptionReport } from "@bulkhead/core/mscs";
import { mergePairs } from "@bulkhead/spec/document";
import { Button } from "@bulkhead/ui/button.tsx";
import { CopyBlock } from "@bulkhead/ui/copy.tsx";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { EmptyState, LoadingSkeleton, Page, Section, SummaryList } from "@bulkhead/ui/page.tsx";
import { State } from "@bulkhead/ui/state.tsx";
import { TimeAgo } from "@bulkhead/ui/time-ago.tsx";
import { useQuery } from "@tanstack/react-query";
import { ActionLink } from "../../actions/action-link.tsx";
import { ErrorNotice } from "../../api/error-notice.tsx";
import { useTRPC } from "../../api/trpc.ts";
import { useAddToDraft } from "../../fleet-file/use-add-to-draft.ts";
import { Link } from "../../link.tsx";
import { useSearchParams } from "../../navigation.ts";
import { ForeignPairs, Groups, Nodes, useForeignPairs } from "./foreign-pairs.tsx";

const breadcrumb = <Link href="/services">Services</Link>;

export function AdoptPage() {
  const node = useSearchParams().get("node");
  return node === null ? <AdoptList /> : <AdoptReport key={node} node={node} />;
}

function AdoptList() {
  const foreign = useForeignPairs();
  return (
    <Page
      title="Adopt a pair"
      breadcrumb={breadcrumb}
      lead="Agents detect Pacemaker pairs that are already running on their nodes."
    >
      <ErrorNotice error={foreign.error} />
      {foreign.isPending ? <LoadingSkeleton label="Looking for pairs" /> : null}
      {foreign.data?.length === 0 ? (
        <EmptyState
          title="No existing pairs found"
          action={
            <ActionLink needs="enrol" href="/machines?enrol" variant="primary">
              Enroll a machine
            </ActionLink>
          }
        >
          <p>
            Enroll both nodes of the pair. Their agents detect it without changing anything, and it appears
            here.
          </p>
          <p>You can review a report first. Nothing changes until you apply a plan.</p>
        </EmptyState>
      ) : null}
      <ForeignPairs />
    </Page>
  );
}

function AdoptReport({ node }: { node: string }) {
  const trpc = useTRPC();
  const report = useQuery(trpc.mscs.adoption.queryOptions({ node }));
  return (
    <Page
      title={report.data ? `Adopt ${report.data.pair}` : "Adopt a pair"}
      breadcrumb={breadcrumb}
      state={report.data ? <Verdict report={report.data} /> : null}
      lead="A preview of what would change if Bulkhead managed this pair. Nothing changes until you apply a plan."
    >
      <ErrorNotice error={report.error} />
      {report.isPending ? <LoadingSkeleton label={`Querying ${node}`} /> : null}
      <CurrentState node={node} />
      {report.data ? <Body report={report.data} /> : null}
    </Page>
  );
}

/** Shows the pair's current state. */
function CurrentState({ node }: { node: string }) {
  const row = useForeignPairs().data?.find(({ nodes }) => nodes.includes(node));
  if (!row) return null;
  return (
    <SummaryList
      items={[
        { term: "Nodes", value: <Nodes row={row} /> },
        { term: "Groups", value: <Groups row={row} /> },
        { term: "Witness", value: row.pair.witness ?? "none" },
        { term: "Last report", value: <TimeAgo at={row.at} /> },
      ]}
    />
  );
}

function Verdict({ report }: { report: AdoptionReport }) {
  if (report.obstacles.length > 0) return <State role="bad" word="Cannot be adopted" />;
  return report.changes.length > 0 ? (
    <State role="warn" word={`Can be adopted with ${plural(report.changes.length, "change")}`} />
  ) : (
    <State role="ok" word="Can be adopted as is" />
  );
}

function Body({ report }: { report: AdoptionReport }) {
  const { obstacles, asIs, changes, kept, fleetFile } = report;
  return (
    <>
      {obstacles.length > 0 ? (
        <Notice role="bad" title="Adoption blockers">
          {obstacles.map((obstacle) => (
            <p key={obstacle}>{obstacle}</p>
          ))}
        </Notice>
      ) : null}
      <AddToDraft report={report} />
      <Items title="Rewritten by Bulkhead" items={changes} />
      <Items title="Managed without changes" items={asIs} />
      <Items title="Left unchanged, and not in the fleet file" items={kept} />
      <Section title="Fleet file for this pair">
        <CopyBlock label="Fleet file" text={fleetFile} />
      </Section>
    </>
  );
}

function Items({ title, items }: { title: string; items: readonly AdoptionItem[] }) {
  return (
    <Section title={title} note={plural(items.length, "object")}>
      {items.length === 0 ? (
        <p className="text-muted">None.</p>
      ) : (
        <dl className="divide-y rounded-md border bg-surface">
          {items.map(({ object, text }) => (
            <div
              key={`${object} ${text}`}
              className="grid gap-x-4 gap-y-0.5 px-4 py-2 sm:grid-cols-[240px_minmax(0,1fr)]"
            >
              <dt className="font-mono text-[12.5px] break-all">{object}</dt>
              <dd className="min-w-0 break-words">{text}</dd>
            </div>
          ))}
        </dl>
      )}
    </Section>
  );
}

function AddToDraft({ report }: { report: AdoptionReport }) {
  const addToDraft = useAddToDraft();
  return (
    <div className="flex flex-wrap items-center gap-3">
      <Button
        variant="primary"
        onClick={() => addToDraft(`Adopt pair ${report.pair}`, (yaml) => mergePairs(yaml, report.fleetFile))}
        blockedBy={report.obstacles.length > 0 ? "Fix the adoption blockers first." : null}
      >
        Add to draft
      </Button>
      <p className="text-dense text-muted">This opens the editor. Nothing is deployed yet.</p>
    </div>
  );
}
