/**
 * A compact table with sorting, search and CSV export. Row order is frozen while the table has hover or focus,
 * so rows don't move during a click. The values keep updating.
 */
import { count } from "@bulkhead/core/format";
import { ArrowDown, ArrowUp, Download } from "lucide-react";
import { type ReactNode, useState } from "react";
import { cn } from "./cn.ts";
import { csvText, download } from "./csv.ts";
import { matchesSearch } from "./search.ts";
import { SearchField } from "./search-field.tsx";
import { type Sorting, sortedKeys } from "./sort.ts";
import { SortMenu } from "./sort-menu.tsx";

/** Fewer cards are easier to read than to sort. */
const sortMenuRowsMin = 4;

export interface Column<Row> {
  /** Must be unique within the table. */
  header: string;
  /** The plain value for sorting and export. Columns without one are neither sortable nor exported. */
  value?: (row: Row) => string | number | null;
  /** Renders the cell. Defaults to the plain value. */
  cell?: (row: Row) => ReactNode;
  /** Searched and exported, but not shown. */
  isHidden?: boolean;
  /** The header in the CSV export, whose released columns must stay. Null leaves the column out. */
  csvHeader?: string | null;
  /** On a phone, the cell is shown first in its row, at full width and without a label. */
  isSentence?: boolean;
  /** The row's menu button. It stays in view while a table scrolls, and is in the corner of a card. */
  isMenu?: boolean;
  align?: "left" | "right";
  className?: string;
}

export interface DataTableProps<Row> {
  /** The table's accessible name, also used for the exported file. */
  label: string;
  columns: readonly Column<Row>[];
  rows: readonly Row[];
  rowKey: (row: Row) => string;
  /** Shown when there are no rows. */
  empty?: ReactNode;
  /** The header of the column to sort by initially, in ascending order. */
  initialSort?: string;
  /** The key of the selected row, which is highlighted and marked with `aria-current`. */
  currentKey?: string | null;
  exportable?: boolean;
  /** Adds a search field with this placeholder. The search matches the rows' plain values. */
  searchPlaceholder?: string;
}

/** On a phone, each row becomes a card of labeled values (`.card-table` in `styles.css`), so that no column is cut off. */
export function DataTable<Row>(props: DataTableProps<Row>) {
  const [text, setText] = useState("");
  const { label, columns, rows, searchPlaceholder } = props;
  if (searchPlaceholder === undefined) return <PlainTable {...props} />;
  const shown = rows.filter((row) => matchesSearch(rowText(columns, row), text));
  const none = rows.length > 0 ? "No rows match this search." : props.empty;
  return (
    <div className="grid min-w-0 gap-2">
      <div className="flex flex-wrap items-center gap-x-3 gap-y-1">
        <SearchField
          label={`Search ${label.toLowerCase()}`}
          placeholder={searchPlaceholder}
          value={text}
          onChange={setText}
        />
        <span role="status" className="text-dense text-muted">
          {shown.length === rows.length ? "" : `${shown.length} of ${rows.length}`}
        </span>
      </div>
      <PlainTable {...props} rows={shown} empty={none} />
    </div>
  );
}

function rowText<Row>(columns: readonly Column<Row>[], row: Row): string {
  return columns.map((column) => column.value?.(row) ?? "").join(" ");
}

function PlainTable<Row>(props: DataTableProps<Row>) {
  const { rows, rowKey } = props;
  const columns = props.columns.filter(({ isHidden }) => !isHidden);
  const [sorting, setSorting] = useState<Sorting | null>(
    props.initialSort === undefined ? null : { by: props.initialSort, direction: "up" },
  );
  const [frozenOrder, setFrozenOrder] = useState<readonly string[] | null>(null);
  const byKey = new Map(rows.map((row) => [rowKey(row), row]));
  const value = columns.find(({ header }) => header === sorting?.by)?.value;
  const order = sortedKeys(rows, { rowKey, sorting, value, keep: frozenOrder });
  const freeze = () => setFrozenOrder(order);
  const unfreeze = () => setFrozenOrder(null);
  const sort = (next: Sorting | null): void => {
    unfreeze();
    setSorting(next);
  };
  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: hovering only freezes the row order; this is not a control.
    <div
      className="min-w-0"
      onPointerEnter={freeze}
      onPointerLeave={unfreeze}
      onFocus={freeze}
      onBlur={unfreeze}
    >
      {rows.length >= sortMenuRowsMin ? (
        <SortMenu
          label={props.label}
          headers={columns.flatMap((each) => (each.value ? each.header : []))}
          sorting={sorting}
          onSort={sort}
        />
      ) : null}
      <div className="relative overflow-x-auto rounded-md border bg-surface">
        <table aria-label={props.label} className="card-table w-full border-collapse text-dense">
          <thead>
            <tr>
              {columns.map((each) => (
                <HeaderCell key={each.header} column={each} sorting={sorting} onSort={sort} />
              ))}
            </tr>
          </thead>
          <tbody>
            {order.map((key) => {
              const row = byKey.get(key);
              return row === undefined ? null : (
                <BodyRow key={key} row={row} columns={columns} isCurrent={props.currentKey === key} />
              );
            })}
          </tbody>
        </table>
        {rows.length === 0 ? (
          <div className="px-4 py-6 text-muted md:border-t">{props.empty ?? "No data."}</div>
        ) : null}
      </div>
      {props.exportable && rows.length > 0 ? <ExportButton {...props} /> : null}
    </div>
  );
}

function HeaderCell<Row>({
  column,
  sorting,
  onSort,
}: {
  column: Column<Row>;
  sorting: Sorting | null;
  onSort: (next: Sorting) => void;
}) {
  const direction = sorting?.by === column.header ? sorting.direction : null;
  const next: Sorting = { by: column.header, direction: direction === "up" ? "down" : "up" };
  return (
    <th
      scope="col"
      aria-sort={direction === "up" ? "ascending" : direction === "down" ? "descending" : undefined}
      className={cn(
        "px-3 py-2 text-left font-medium whitespace-nowrap text-muted",
        column.align === "right" && "text-right",
        column.isMenu && "sticky right-0 bg-inherit",
        column.className,
        // A column of addresses is monospaced, but its header is a word.
        "font-sans",
      )}
    >
      {column.value ? (
        <button
          type="button"
          onClick={() => onSort(next)}
          className="inline-flex items-center gap-1 hover:text-text"
        >
          {column.header}
          {direction === "up" ? (
            <ArrowUp aria-hidden className="size-3" />
          ) : direction === "down" ? (
            <ArrowDown aria-hidden className="size-3" />
          ) : null}
        </button>
      ) : (
        column.header || <span className="sr-only">Actions</span>
      )}
    </th>
  );
}

function BodyRow<Row>({
  row,
  columns,
  isCurrent,
}: {
  row: Row;
  columns: readonly Column<Row>[];
  isCurrent: boolean;
}) {
  return (
    <tr
      aria-current={isCurrent ? "true" : undefined}
      className={cn(
        "border-t bg-surface hover:bg-sunken",
        isCurrent && "bg-active-soft shadow-[inset_3px_0_0_var(--color-active)] hover:bg-active-soft",
      )}
    >
      {columns.map((column, index) => (
        <td
          key={column.header}
          data-label={column.header}
          data-card={cardPart(column, index === 0 && !columns.some(({ isSentence }) => isSentence))}
          className={cn(
            "h-10 px-3 py-1.5 align-middle",
            column.align === "right" && "text-right",
            column.isMenu && "sticky right-0 bg-inherit",
            column.className,
          )}
        >
          {column.cell ? column.cell(row) : plainText(column.value?.(row))}
        </td>
      ))}
    </tr>
  );
}

/** The cell's place in its row's card. */
function cardPart<Row>(column: Column<Row>, isTitle: boolean): "title" | "menu" | "actions" | "value" {
  if (column.isMenu) return "menu";
  if (column.isSentence || isTitle) return "title";
  return column.header === "" ? "actions" : "value";
}

function plainText(value: string | number | null | undefined): string {
  return typeof value === "string" ? value : count(value);
}

function ExportButton<Row>({ label, columns, rows }: DataTableProps<Row>) {
  const exported = columns.filter((column) => column.value && column.csvHeader !== null);
  const save = () => {
    const lines = rows.map((row) => exported.map((column) => column.value?.(row) ?? null));
    const name = `${label.toLowerCase().replaceAll(/[^a-z0-9]+/g, "-")}.csv`;
    download(
      name,
      csvText([exported.map((column) => column.csvHeader ?? column.header), ...lines]),
      "text/csv",
    );
  };
  return (
    <button
      type="button"
      onClick={save}
      className="mt-1.5 inline-flex items-center gap-1.5 text-[12px] text-muted hover:text-text"
    >
      <Download aria-hidden className="size-3.5" /> Export as CSV
    </button>
  );
}
