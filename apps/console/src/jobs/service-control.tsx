/** The one control that takes a machine out of service and returns it, as `bulkhead maintain` does. */
import { errorText } from "@bulkhead/core/fleet";
import type { Permission } from "@bulkhead/core/people";
import type { ButtonProps } from "@bulkhead/ui/button.tsx";
import { useToast } from "@bulkhead/ui/toast.tsx";
import { useMutation } from "@tanstack/react-query";
import { Wrench } from "lucide-react";
import { ActionButton } from "../actions/action-button.tsx";
import { ActionItem } from "../actions/action-item.tsx";
import { MaintenanceMenuItem } from "../actions/maintenance-menu-item.tsx";
import { useTRPC } from "../api/trpc.ts";
import { useFleet } from "../live/live-provider.tsx";
import { goTo } from "../navigation.ts";
import { patchPath, takeOutPath } from "../paths.ts";
import { controlLabels, controlOf } from "./job-controls.ts";
import { useNewestJob, useRefreshJobs } from "./use-job.ts";

export interface Control {
  label: string;
  needs: Permission;
  /** Why it is unavailable. */
  reason: string | null;
  onSelect: () => void;
  /** Clients are waiting for it, so it comes before any job. */
  isUrgent?: boolean;
}

/** `isTaken`: a job has the machine. */
function useServiceControl(name: string): Control & { isTaken: boolean } {
  const toast = useToast();
  const refreshJobs = useRefreshJobs();
  const work = useFleet()?.nodes.find((node) => node.name === name)?.plannedWork;
  // Maintenance can outlast its window.
  const newest = useNewestJob({ kind: "maintenance", subject: name });
  const maintenance = newest?.state === "running" ? newest : null;
  const finish = useMutation(
    useTRPC().patch.finish.mutationOptions({
      onSuccess: (_, { id }) => goTo(patchPath(id)),
      onError: (error) => toast("bad", `${name} was not returned to service`, errorText(error)),
      onSettled: refreshJobs,
    }),
  );
  const job = maintenance?.id ?? work?.job;
  const base = { needs: "operate", reason: null, isTaken: job !== undefined } as const;
  if (job === undefined)
    return { ...base, label: controlLabels.takeOut, onSelect: () => goTo(takeOutPath(name)) };
  if (maintenance && controlOf(maintenance) === "finish")
    return {
      ...base,
      label: controlLabels.finish,
      onSelect: () => finish.isPending || finish.mutate({ id: job }),
    };
  return { ...base, needs: "see", label: "Show job", onSelect: () => goTo(patchPath(job)) };
}

/** `recovery` returns a machine that an advanced command or a failure took out. */
export function ServiceButton({
  name,
  recovery,
  variant,
}: Pick<ButtonProps, "variant"> & { name: string; recovery: Control | null }) {
  const control = useServiceControl(name);
  const { label, needs, reason, onSelect } =
    recovery && (recovery.isUrgent || !control.isTaken) ? recovery : control;
  return (
    <ActionButton needs={needs} variant={variant} blockedBy={reason} onClick={onSelect}>
      {label}
    </ActionButton>
  );
}

/** The first items of every menu for one machine. */
export function ServiceMenuItems({ name }: { name: string }) {
  return (
    <>
      <ActionItem {...useServiceControl(name)} icon={<Wrench aria-hidden />} />
      <MaintenanceMenuItem on={name} />
    </>
  );
}
