/** The Logs tab of a node's page. The newest lines refresh automatically, and older ones are paged. */

import type { NodeDetails } from "@bulkhead/api";
import type { LogLine } from "@bulkhead/core/fleet";
import { shellWord } from "@bulkhead/core/fleet";
import { Button } from "@bulkhead/ui/button.tsx";
import { SelectField } from "@bulkhead/ui/field.tsx";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { LoadingSkeleton } from "@bulkhead/ui/page.tsx";
import { matchesSearch } from "@bulkhead/ui/search.ts";
import { SearchField } from "@bulkhead/ui/search-field.tsx";
import { useQuery } from "@tanstack/react-query";
import { clsx } from "clsx";
import { memo, useLayoutEffect, useRef, useState } from "react";
import { EquivalentCommand } from "../actions/equivalent-command.tsx";
import { ErrorNotice } from "../api/error-notice.tsx";
import { RefusalCard } from "../api/refusal-card.tsx";
import { useTRPC } from "../api/trpc.ts";
import { useDenialReason, useHasPermission } from "../auth/role.ts";
import { useSearchParams } from "../navigation.ts";

const pageLines = 300;
const refreshMs = 3_000;

export function NodeLogs({ node }: { node: NodeDetails }) {
  const isAllowed = useHasPermission("operate");
  const denial = useDenialReason("operate");
  const { logsRefusal: refusal } = node;
  if (denial)
    return (
      <Notice role="off" title="You cannot read logs">
        {denial}
      </Notice>
    );
  if (refusal) return <RefusalCard refusal={refusal} />;
  return isAllowed ? <LogViewer node={node} /> : <LoadingSkeleton />;
}

function LogViewer({ node: { name, units } }: { node: NodeDetails }) {
  const [wanted, setUnit] = useState(useSearchParams().get("unit"));
  // A link can name the log of a database that this node no longer has.
  const isUnreadable = wanted !== null && wanted.startsWith("postgresql:") && !units.includes(wanted);
  const unit = isUnreadable ? null : wanted;
  const [search, setSearch] = useState("");
  /** Null shows the newest lines. */
  const [until, setUntil] = useState<number | null>(null);
  const [isPaused, setPaused] = useState(false);
  const isLive = until === null && !isPaused;
  const { data, error, isPending } = useQuery(
    useTRPC().nodes.logs.queryOptions(
      { name, unit, until, lines: pageLines },
      { refetchInterval: isLive && refreshMs, refetchOnWindowFocus: isLive, retry: false },
    ),
  );
  const lines = data?.lines.filter(({ source, message }) => matchesSearch(`${source} ${message}`, search));
  const oldest = data?.hasMore ? data.lines[0]?.at : undefined;
  return (
    <div className="grid grid-cols-[minmax(0,1fr)] gap-3">
      <div className="flex flex-wrap items-center gap-x-4 gap-y-2">
        <SelectField label="Unit" value={unit ?? ""} onChange={({ target }) => setUnit(target.value || null)}>
          <option value="">All units</option>
          {units.map((each) => (
            <option key={each}>{each}</option>
          ))}
        </SelectField>
        <SearchField
          label="Filter these lines"
          placeholder="Filter these lines"
          value={search}
          onChange={setSearch}
        />
        <div className="flex gap-2 sm:ml-auto">
          <Button
            blockedBy={oldest === undefined ? "There are no older lines." : null}
            // Pages overlap by a millisecond, unless all of this page's lines have the same time.
            onClick={() => oldest !== undefined && setUntil(oldest === until ? oldest - 1 : oldest)}
          >
            Older
          </Button>
          <Button
            onClick={() => {
              setPaused(isLive);
              setUntil(null);
            }}
          >
            {isLive ? "Pause" : "Follow"}
          </Button>
        </div>
      </div>
      {isUnreadable ? (
        <Notice role="off" title={`To read PostgreSQL's log here, update the agent on ${name}`} />
      ) : null}
      <ErrorNotice error={error} />
      {isPending ? <LoadingSkeleton label="Loading logs" /> : null}
      {lines ? <Lines key={`${unit} ${until}`} name={name} lines={lines} /> : null}
      <EquivalentCommand
        line={`bulkhead nodes logs ${shellWord(name)}${unit === null ? "" : ` --unit=${shellWord(unit)}`}`}
      />
    </div>
  );
}

const levelStyles: Record<LogLine["level"], string> = {
  error: "bg-bad-soft",
  warning: "bg-warn-soft",
  info: "",
  debug: "text-muted",
};

/** Stays scrolled to the newest line, unless the user has scrolled up. */
function Lines({ name, lines }: { name: string; lines: readonly LogLine[] }) {
  const frame = useRef<HTMLDivElement>(null);
  const isAtEnd = useRef(true);
  const newest = lines.at(-1)?.at;
  // biome-ignore lint/correctness/useExhaustiveDependencies: this must rerun when the lines change.
  useLayoutEffect(() => {
    if (isAtEnd.current) frame.current?.scrollTo({ top: frame.current.scrollHeight });
  }, [lines.length, newest]);
  return (
    <div
      ref={frame}
      role="log"
      aria-label={`Logs of ${name}`}
      aria-live="off"
      // biome-ignore lint/a11y/noNoninteractiveTabindex: a scrollable region must be reachable by keyboard.
      tabIndex={0}
      onScroll={({ currentTarget: { scrollHeight, scrollTop, clientHeight } }) => {
        isAtEnd.current = scrollHeight - scrollTop - clientHeight < 24;
      }}
      className="max-h-[62vh] overflow-y-auto rounded-md border bg-surface py-1.5 font-mono text-[12px] leading-5"
    >
      {lines.length === 0 ? (
        <p className="px-3 font-sans text-dense text-muted">No log lines found.</p>
      ) : null}
      {withKeys(lines).map(({ key, ...line }) => (
        <Line key={key} {...line} />
      ))}
    </div>
  );
}

/** One formatter for all lines, because `toLocaleString` creates a new one on each call. */
const localTime = new Intl.DateTimeFormat("sv-SE", { dateStyle: "short", timeStyle: "medium" });

/** Memoized, because the page renders again with every change of the fleet. */
const Line = memo(function Line({ at, level, source, message }: LogLine) {
  const utc = new Date(at).toISOString();
  return (
    <p className={clsx("gap-x-3 px-3 max-md:py-0.5 md:flex", levelStyles[level])}>
      <time dateTime={utc} title={utc} className="block shrink-0 text-muted">
        {localTime.format(at)}
      </time>
      <span className="min-w-0 whitespace-pre-wrap wrap-anywhere">
        <span className="text-muted">{source}: </span>
        {level === "info" ? null : <span className="font-semibold">[{level}] </span>}
        {message}
      </span>
    </p>
  );
});

/** A line keeps its key when others arrive, so that the scroll position and selected text stay in place. */
function withKeys(lines: readonly LogLine[]): (LogLine & { key: string })[] {
  const seen = new Map<number, number>();
  return lines.map((line) => {
    seen.set(line.at, (seen.get(line.at) ?? 0) + 1);
    return { ...line, key: `${line.at} ${seen.get(line.at)}` };
  });
}
