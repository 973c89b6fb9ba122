/** Asks for the time that a restore or a copy goes back to. */
import type { DatabaseTarget } from "@bulkhead/api";
import { utcSecond } from "@bulkhead/core/format";
import { zonedTime } from "@bulkhead/core/patching/request";
import { ChoiceField, TextField } from "@bulkhead/ui/field.tsx";
import { SummaryList } from "@bulkhead/ui/page.tsx";
import { useQuery } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";
import { useTRPC } from "../api/trpc.ts";
import { RestorableTimes } from "./restorable-times.tsx";

interface RestorePoint {
  /** Null for the end of the archive. */
  at: number | null;
  blockedBy: string | null;
  time: string;
  setTime: (time: string) => void;
  setLatest: (isLatest: boolean) => void;
}

export function useRestorePoint(): RestorePoint {
  const [isLatest, setLatest] = useState(false);
  const [time, setTime] = useState("");
  const at = isLatest ? null : new Date(time).getTime();
  return {
    at,
    blockedBy: at === null || at >= 0 ? null : "Enter the date and time.",
    time,
    setTime,
    setLatest,
  };
}

/** The job and the plan's consequences are in UTC, and the user has typed a local time. */
export function localAndUtc(at: number): string {
  const [local, utc] = [zonedTime(at, undefined, "medium"), utcSecond(at)];
  return new Date(at).getTimezoneOffset() === 0 ? utc : `${local} (${utc})`;
}

/** The value of `--to`. */
export const pointArgument = (at: number | null): string =>
  at === null ? "latest" : new Date(at).toISOString().replace(".000", "");

interface RestorePointProps {
  label: string;
  target: DatabaseTarget;
  point: RestorePoint;
}

export function RestorePointFields({ label, target, point }: RestorePointProps): ReactNode {
  const ranges = useQuery(useTRPC().databases.get.queryOptions(target)).data?.backup?.restorable ?? null;
  const zone = Intl.DateTimeFormat().resolvedOptions().timeZone;
  return (
    <>
      <SummaryList items={[{ term: "Restorable", value: <RestorableTimes ranges={ranges} /> }]} />
      <ChoiceField
        label={label}
        value={point.at === null ? "latest" : "time"}
        onChange={(event) => point.setLatest(event.target.value === "latest")}
      >
        <option value="time">a point in time</option>
        <option value="latest">the end of the archive</option>
      </ChoiceField>
      {point.at === null ? null : (
        <TextField
          label="Date and time"
          help={`In your time zone, ${zone}. Choose a moment just before the mistake.`}
          type="datetime-local"
          step={1}
          required
          value={point.time}
          onChange={(event) => point.setTime(event.target.value)}
        />
      )}
    </>
  );
}
