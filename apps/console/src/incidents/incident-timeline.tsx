/** An incident's timeline: its problems, the actions of users and nodes, and the notifications sent. */
import { deliveredText, undeliveredText } from "@bulkhead/core/contacts";
import { instant } from "@bulkhead/core/format";
import { eventText, partsOf, resolvedText, type TimelineStep, timelineOf } from "@bulkhead/core/incidents";
import { type Place, problemId } from "@bulkhead/core/problems";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { StateIcon } from "@bulkhead/ui/state.tsx";
import { Cog, MessageSquare, Send, UserRound } from "lucide-react";
import type { Outputs } from "../api/trpc.ts";
import { HowToFix } from "../how-to-fix.tsx";
import { useFleet } from "../live/live-provider.tsx";
import { clockText, problemRole } from "./incident-text.ts";

export function IncidentTimeline({ view: { incident, deeds, notices, untold } }: { view: View }) {
  return (
    <div className="grid gap-3">
      {partsOf(timelineOf(incident, deeds, notices)).map(({ title, steps }) => (
        <div key={title} className="grid gap-2">
          {title === null ? null : <h3 className="mt-2 font-medium">{title}</h3>}
          <ol aria-label="Timeline" className="grid gap-2">
            {steps.map((step) => (
              <StepItem key={stepKey(step)} step={step} place={incident.place} />
            ))}
          </ol>
        </div>
      ))}
      {untold.map((one) => (
        <Notice key={one.contact} role="warn" title={undeliveredText(one)} />
      ))}
    </div>
  );
}

type View = Outputs["incidents"]["get"];
type Step = TimelineStep<View["deeds"][number], View["notices"][number]>;

function stepKey(step: Step): string {
  if (step.what === "done") return `done ${step.deed.seq}`;
  if (step.what === "response") return `response ${step.at} ${step.text}`;
  return step.what === "told"
    ? `told ${step.notice.contact} ${step.notice.what} ${step.at}`
    : `${step.what} ${step.trouble.key} ${step.at}`;
}

interface StepProps {
  step: Step;
  place: Place;
}

function StepItem({ step, place }: StepProps) {
  const { at } = step;
  return (
    <li className="grid grid-cols-[72px_16px_minmax(0,1fr)] gap-x-2">
      <time dateTime={new Date(at).toISOString()} title={instant(at)} className="text-dense text-muted">
        {clockText(at)}
      </time>
      <span className="flex h-5 items-center">
        <StepIcon step={step} />
      </span>
      <div className="min-w-0 break-words">
        <StepText step={step} place={place} />
      </div>
    </li>
  );
}

/** Uses distinct icons for user actions, automatic actions and notifications. */
function StepIcon({ step }: { step: Step }) {
  const classes = "size-3.5 text-muted";
  if (step.what === "told") return <Send aria-hidden className={classes} />;
  if (step.what === "response") return <MessageSquare aria-hidden className={classes} />;
  if (step.what === "ended") return <StateIcon role="ok" />;
  if (step.what === "began")
    return <StateIcon role={problemRole({ severity: step.trouble.severity, endedAt: null })} />;
  const { kind } = step.deed.actor;
  const Mark = kind === "user" || kind === "token" ? UserRound : Cog;
  return <Mark aria-hidden className={classes} />;
}

function StepText({ step, place }: StepProps) {
  const problems = useFleet()?.problems ?? [];
  if (step.what === "told") return <p className="text-dense">{deliveredText(step.notice)}.</p>;
  if (step.what === "done") return <p className="text-dense">{eventText(step.deed)}</p>;
  if (step.what === "response") return <p>{step.text}</p>;
  const { key, text, cure, evidence, endedAt } = step.trouble;
  if (step.what === "ended")
    return (
      <p className="text-dense text-muted">
        {resolvedText(step.trouble)}: {text}
      </p>
    );
  // An incident stores only the text of the fix.
  const current = problems.find((problem) => problemId(problem) === problemId({ place, key }));
  return (
    <>
      <p>{text}</p>
      {evidence.map((line) => (
        <p key={line} className="text-dense text-muted">
          {line}
        </p>
      ))}
      {endedAt === null ? <HowToFix of={current ?? { fix: cure }} /> : null}
    </>
  );
}
