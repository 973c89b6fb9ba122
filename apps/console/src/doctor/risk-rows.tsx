/** The rows of the Readiness page: a check with its risks, and an accepted risk with its reason. */

import type { Risk, RiskAcceptance } from "@bulkhead/core/doctor/risk";
import { getOwn, isSameJson } from "@bulkhead/core/fleet";
import { problemCodes } from "@bulkhead/core/problems";
import { Disclosure } from "@bulkhead/ui/disclosure.tsx";
import { type NoticeProps } from "@bulkhead/ui/notice.tsx";
import { StateIcon, type StateRole } from "@bulkhead/ui/state.tsx";
import { TimeAgo } from "@bulkhead/ui/time-ago.tsx";
import { useMutation, useQueryClient } from "@tanstack/react-query";
import { ActionButton } from "../actions/action-button.tsx";
import { ErrorNotice } from "../api/error-notice.tsx";
import { useTRPC } from "../api/trpc.ts";
import { HowToFix } from "../how-to-fix.tsx";
import { useFleet } from "../live/live-provider.tsx";
import { NodeLink } from "../node-link.tsx";
import { mscsPath, wlbsPath } from "../paths.ts";
import { TextLink } from "../text-link.tsx";

const namesMax = 6;

/** One line with the machines or services that fail the check. It unfolds into their risks. */
export function CheckRow(props: {
  code: string;
  risks: Risk[];
  role: StateRole;
  onAccept: (risk: Risk) => void;
}) {
  const { code, risks, role, onAccept } = props;
  const namesOf = ({ nodes, place, service }: Risk) =>
    nodes.length > 0 ? nodes : `${place.name}${service ? `/${service}` : ""}`;
  const names = [...new Set(risks.flatMap(namesOf))];
  const summary = (
    <>
      <StateIcon role={role} />
      <span className="flex-1">{getOwn(problemCodes, code)?.title ?? risks[0]?.message}</span>
      <span className="max-w-2/5 text-right font-normal text-muted">
        {names.slice(0, namesMax).join(", ")}
        {names.length > namesMax && ` and ${names.length - namesMax} more`}
      </span>
    </>
  );
  return (
    <li className="px-3 py-2 wrap-anywhere [&_summary]:flex">
      <Disclosure summary={summary}>
        <ul className="divide-y border-t">
          {risks.map((risk) => (
            <RiskRow key={risk.id} risk={risk} role={role} onAccept={() => onAccept(risk)} />
          ))}
        </ul>
      </Disclosure>
    </li>
  );
}

function RiskRow({ risk, role, onAccept }: { risk: Risk; role: StateRole; onAccept: () => void }) {
  const { code, source, place, nodes, message, evidence } = risk;
  const pathOf = place.kind === "wlbs" ? wlbsPath : place.kind === "mscs" ? mscsPath : null;
  const blockedBy = source === "problem" ? "A current problem cannot be accepted." : null;
  // The report is not live, and a fix for a problem that is gone can do harm.
  const isResolved =
    useFleet()?.problems.every(
      (problem) => problem.code !== code || !isSameJson(problem.repair?.actions, risk.repair?.actions),
    ) && source === "problem";
  return (
    <Row
      role={role}
      title={message}
      action={
        <ActionButton needs="deploy" size="sm" blockedBy={blockedBy} onClick={onAccept}>
          Accept risk
        </ActionButton>
      }
    >
      <p className="whitespace-pre-line text-dense text-muted">{evidence.join("\n")}</p>
      {isResolved ? <p>This problem has been resolved, or has changed.</p> : <HowToFix of={risk} />}
      <div className="flex flex-wrap items-baseline gap-x-4 text-dense text-muted">
        {pathOf && <TextLink href={pathOf(place.name)}>{place.name}</TextLink>}
        {nodes.map((name) => (
          <NodeLink key={name} name={name} />
        ))}
        <span className="font-mono text-[12px]">{code}</span>
      </div>
    </Row>
  );
}

export function AcceptedRow({ acceptance: { id, message, reason, by, at } }: { acceptance: RiskAcceptance }) {
  const trpc = useTRPC();
  const queries = useQueryClient();
  const unaccept = useMutation(
    trpc.doctor.unaccept.mutationOptions({
      onSuccess: () => queries.invalidateQueries(trpc.doctor.pathFilter()),
    }),
  );
  return (
    <Row
      role="off"
      title={message}
      action={
        <ActionButton
          needs="deploy"
          size="sm"
          disabled={unaccept.isPending}
          onClick={() => unaccept.mutate({ id })}
        >
          Withdraw acceptance
        </ActionButton>
      }
    >
      <p>{reason}</p>
      <p className="text-dense text-muted">
        Accepted by {by} <TimeAgo at={at} />
      </p>
      <ErrorNotice error={unaccept.error} />
    </Row>
  );
}

export function Row({ role, title, action, children }: NoticeProps) {
  return (
    <li className="flex flex-wrap items-start justify-end gap-x-3 gap-y-2 px-3 py-2.5">
      <span className="flex h-5 items-center">
        <StateIcon role={role} />
      </span>
      <div className="grid min-w-0 flex-1 basis-4/5 sm:basis-60 gap-0.5 wrap-anywhere">
        <p className="font-medium">{title}</p>
        {children}
      </div>
      {action}
    </li>
  );
}
