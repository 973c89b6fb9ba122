/** Warnings about the audit log itself: a failed integrity check or an unreachable target. */

import { buttonVariants } from "@bulkhead/ui/button-variants.ts";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { useQuery } from "@tanstack/react-query";
import { lazy, Suspense } from "react";
import { useTRPC } from "../api/trpc.ts";
import { useHasPermission } from "../auth/role.ts";
import { Link } from "../link.tsx";
import { useFleet } from "../live/live-provider.tsx";
import { auditIntegrityPath } from "../paths.ts";

const AcceptLog = lazy(() => import("./accept-log.tsx"));
const refetchInterval = 5_000;

function useIntegrity() {
  const trpc = useTRPC();
  const enabled = useHasPermission("readLog");
  return useQuery(trpc.audit.integrity.queryOptions(undefined, { enabled, refetchInterval }));
}

export function IntegrityAlert() {
  const integrity = useIntegrity();
  const fault = integrity.data?.fault;
  const advice = useFleet()?.problems.find(({ code }) => code === "audit-log-altered")?.repair?.advice;
  if (!fault) return null;
  return (
    <Notice
      role="bad"
      title="The audit log failed its integrity check"
      action={
        <Suspense>
          <AcceptLog onDone={() => void integrity.refetch()} />
        </Suspense>
      }
      live
    >
      <p>{fault.why}</p>
      <p>{advice}</p>
    </Notice>
  );
}

export function FailingTargets() {
  const trpc = useTRPC();
  const enabled = useHasPermission("readLog");
  const { data = [] } = useQuery(trpc.audit.targets.queryOptions(undefined, { enabled, refetchInterval }));
  return data.map(({ url, failing }) =>
    failing === null ? null : (
      <Notice
        key={url}
        role="warn"
        title={`Cannot deliver the audit log to ${url}`}
        action={
          <Link href={auditIntegrityPath} className={buttonVariants({ size: "sm" })}>
            View targets
          </Link>
        }
      >
        <p className="break-words">{failing.why}</p>
      </Notice>
    ),
  );
}
