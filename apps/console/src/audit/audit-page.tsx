/** The audit log page, with filters, pagination and export. */
import {
  type AuditFilter,
  auditFilterQuery,
  auditFilterText,
  type FileFormat,
  fileFormats,
} from "@bulkhead/core/audit";
import { Button } from "@bulkhead/ui/button.tsx";
import { buttonVariants } from "@bulkhead/ui/button-variants.ts";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { LoadingSkeleton, Page } from "@bulkhead/ui/page.tsx";
import { useInfiniteQuery, useQuery } from "@tanstack/react-query";
import { Download } from "lucide-react";
import { ErrorNotice } from "../api/error-notice.tsx";
import { useTRPC, useTRPCClient } from "../api/trpc.ts";
import { useDenialReason, useHasPermission } from "../auth/role.ts";
import { Link } from "../link.tsx";
import { useSearchParams } from "../navigation.ts";
import { auditIntegrityPath } from "../paths.ts";
import { AuditTable } from "./audit-table.tsx";
import { FilterBar } from "./filter-bar.tsx";
import { IntegrityPage } from "./integrity-page.tsx";
import { FailingTargets, IntegrityAlert } from "./log-alerts.tsx";
import { type AuditFilters, useAuditFilters } from "./use-audit-filters.ts";

const pageSize = 50;

export function AuditPage() {
  const forbidden = useDenialReason("readLog");
  const showsIntegrity = useSearchParams().get("show") === "targets";
  if (useHasPermission("readLog")) return showsIntegrity ? <IntegrityPage /> : <AuditLog />;
  return (
    <Page title="Audit log">{forbidden ? <Notice role="off" title={forbidden} /> : <LoadingSkeleton />}</Page>
  );
}

function AuditLog() {
  const filters = useAuditFilters();
  return (
    <Page
      title="Audit log"
      lead="Every attempt, refusal and change. Records are hash-chained, so any edit or deletion is detectable. An export is recorded too, and includes that event whatever the filters."
      actions={
        <>
          <Link href={auditIntegrityPath} className={buttonVariants()}>
            Targets and integrity
          </Link>
          {fileFormats.map((format) => (
            <ExportLink key={format} format={format} filters={filters} />
          ))}
        </>
      }
    >
      <IntegrityAlert />
      <FailingTargets />
      <FilterBar filters={filters} />
      {filters.problem ? (
        <Notice role="warn" title={`${filters.problem}.`} live />
      ) : (
        <AuditRecords filter={filters.filter} />
      )}
    </Page>
  );
}

/** Exports the filtered events with their proof. Spreadsheets open the CSV with accents intact. */
function ExportLink({ format, filters }: { format: FileFormat; filters: AuditFilters }) {
  const { filter, problem } = filters;
  const trpc = useTRPC();
  const forbidden = useDenialReason("exportLog");
  const summary = useQuery(trpc.audit.summary.queryOptions(filter));
  const blockedBy =
    forbidden ??
    (problem && `${problem}.`) ??
    (summary.data?.action.length === 0 ? "No events match these filters." : null);
  const text = (
    <>
      <Download aria-hidden /> Export {format.toUpperCase()}
    </>
  );
  if (blockedBy) return <Button blockedBy={blockedBy}>{text}</Button>;
  const query = new URLSearchParams({ format, after: "0", ...auditFilterQuery(filter) });
  return (
    <a href={`/api/audit/export?${query.toString()}`} download className={buttonVariants({})}>
      {text}
    </a>
  );
}

function AuditRecords({ filter }: { filter: AuditFilter }) {
  const client = useTRPCClient();
  const pages = useInfiniteQuery({
    queryKey: ["audit.list", filter],
    queryFn: ({ pageParam, signal }) =>
      client.audit.list.query(
        { ...filter, limit: pageSize, ...(pageParam === null ? {} : { beforeSeq: pageParam }) },
        { signal },
      ),
    initialPageParam: null as number | null,
    getNextPageParam: (last) => (last.length < pageSize ? undefined : last.at(-1)?.seq),
  });
  if (pages.isPending) return <LoadingSkeleton />;
  const records = pages.data?.pages.flat() ?? [];
  if (records.length === 0 && !pages.error) return <NoRecords filter={filter} />;
  return (
    <div className="grid gap-3">
      <ErrorNotice error={pages.error} />
      <AuditTable records={records} />
      {pages.hasNextPage ? (
        <Button
          className="justify-self-start"
          onClick={() => void pages.fetchNextPage()}
          disabled={pages.isFetchingNextPage}
        >
          Show older
        </Button>
      ) : null}
    </div>
  );
}

function NoRecords({ filter }: { filter: AuditFilter }) {
  const trpc = useTRPC();
  const isAll = auditFilterText(filter) === "";
  const why = useQuery(trpc.audit.whyNone.queryOptions(filter, { enabled: !isAll }));
  return (
    <Notice
      role="off"
      title={isAll ? "Nothing has been recorded yet." : (why.data ?? "No matching events.")}
    />
  );
}
