/** A server's databases. A long list starts short, so that the activity below it stays in reach. */
import type { DatabaseView } from "@bulkhead/api";
import { bytes, count } from "@bulkhead/core/format";
import { mayOmitDatabases, omittedDatabasesText } from "@bulkhead/core/mscs/database-text";
import { Button } from "@bulkhead/ui/button.tsx";
import { CopyValue } from "@bulkhead/ui/copy.tsx";
import { type Column, DataTable } from "@bulkhead/ui/data-table.tsx";
import { type ReactNode, useState } from "react";
import { statusOf } from "./database-model.ts";

const shownMax = 10;

type Connection = DatabaseView["connections"][number];

export function DatabaseList({ view }: { view: DatabaseView }): ReactNode {
  const [showsAll, setShowsAll] = useState(false);
  const { connections } = view;
  if (connections.length === 0) return null;
  const listed = statusOf(view)?.databases ?? [];
  const sizes = new Map(listed.map((one) => [one.name, one.bytes]));
  const sizeOf = ({ database }: Connection): number | null => sizes.get(database) ?? null;
  const columns: Column<Connection>[] = [
    { header: "Database", className: "font-medium", value: ({ database }) => database },
    { header: "Owner", value: ({ user }) => user },
    {
      header: "Size",
      align: "right",
      className: "whitespace-nowrap",
      value: sizeOf,
      cell: (one) => bytes(sizeOf(one)),
    },
    { header: "Connection string", value: ({ uri }) => uri, cell: ({ uri }) => <CopyValue value={uri} /> },
  ];
  const isShort = !showsAll && connections.length > shownMax;
  // A part of the list cannot be sorted, because its largest database may not be the largest of all.
  const unsorted = columns.map(({ value, ...column }) => ({ cell: value, ...column }) as Column<Connection>);
  return (
    <>
      <DataTable
        label="Databases"
        columns={isShort ? unsorted : columns}
        rows={isShort ? connections.slice(0, shownMax) : connections}
        rowKey={({ database }) => database}
        {...(showsAll && { searchPlaceholder: "Database or owner" })}
      />
      {isShort ? (
        <Button size="sm" className="justify-self-start" onClick={() => setShowsAll(true)}>
          Show all {count(connections.length)} databases
        </Button>
      ) : null}
      {mayOmitDatabases(listed) ? <p className="text-muted">{omittedDatabasesText}</p> : null}
    </>
  );
}
