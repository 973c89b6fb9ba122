/** Starts a drill in two steps: the options, and then the preview. */

import type { DrillPlan } from "@bulkhead/core/drills";
import { actionLabels } from "@bulkhead/core/drills/text";
import { defaultSettings, nodeTarget, scheduleText } from "@bulkhead/core/patching/request";
import { Dialog } from "@bulkhead/ui/dialog.tsx";
import { ChoiceField, TextField } from "@bulkhead/ui/field.tsx";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { useMutation } from "@tanstack/react-query";
import { useState } from "react";
import { FormFooter } from "../actions/form-footer.tsx";
import { RefusalCard } from "../api/refusal-card.tsx";
import { useTRPC } from "../api/trpc.ts";
import { focusOnce } from "../jobs/focus-once.ts";
import { Targets } from "../jobs/targets.tsx";
import { Timeouts } from "../jobs/timeouts.tsx";
import { useFleet } from "../live/live-provider.tsx";
import { goTo } from "../navigation.ts";
import { drillPath } from "../paths.ts";

interface DrillDialogProps {
  /** The cluster, pair, service or machine that is selected at first. Null selects every cluster and pair. */
  target: string | null;
  onClose: () => void;
}

export function DrillDialog(props: DrillDialogProps) {
  return (
    <Dialog
      open
      onClose={props.onClose}
      title="Run a drill"
      lead="One machine at a time is drained and returned, and each node of a pair is really reset. The drill stops at the first surprise."
      width="lg"
    >
      <Options {...props} />
    </Dialog>
  );
}

function Options({ target, onClose }: DrillDialogProps) {
  const { wlbs = [], mscs = [], nodes = [], services = [] } = useFleet() ?? {};
  const clusters = [...wlbs, ...mscs].map(({ name }) => name);
  const machines = nodes.flatMap(({ name, role }) => (role ? { name, id: nodeTarget(name, clusters) } : []));
  const [form, setForm] = useState(() => {
    const machine = machines.find(({ id }) => id === target)?.id ?? "";
    // A service stands for its cluster or pair.
    const place = services.find(({ id }) => id === target)?.cluster ?? target;
    return {
      machine,
      targets: place === null || machine ? clusters : [place],
      isHard: false,
      start: "",
      end: "",
      reason: "",
    };
  });
  const { drainTimeoutS, healthTimeoutS } = defaultSettings;
  const [timeouts, setTimeouts] = useState({ drainTimeoutS, healthTimeoutS });
  const change = (fields: Partial<typeof form>): void => setForm({ ...form, ...fields });
  const plan = useMutation(useTRPC().drills.plan.mutationOptions());
  if (plan.data) return <Preview plan={plan.data} onBack={plan.reset} />;
  const { machine, isHard, start, end, reason } = form;
  const targets = machine ? [machine] : form.targets;
  const zone = Intl.DateTimeFormat().resolvedOptions().timeZone;
  const obstacle = targets.length === 0 ? "Choose a cluster or pair." : null;
  return (
    <form
      className="grid gap-4"
      onSubmit={(event) => {
        event.preventDefault();
        const [startAt, endAt] = [start, end].map((time) => (time === "" ? null : new Date(time).getTime()));
        if (obstacle === null && !plan.isPending)
          plan.mutate({ targets, isHard, startAt, endAt, ...timeouts, reason: reason.trim() || null });
      }}
    >
      <ChoiceField
        label="Scope"
        value={machine}
        onChange={(event) => change({ machine: event.target.value })}
      >
        <option value="">Whole clusters and pairs</option>
        {machines.map(({ name, id }) => (
          <option key={id} value={id}>
            Only {name}
          </option>
        ))}
      </ChoiceField>
      {machine ? null : <Targets choices={clusters} targets={targets} onChange={change} />}
      <label className="flex items-center gap-2 p-0.5">
        <input type="checkbox" checked={isHard} onChange={() => change({ isHard: !isHard })} />
        Hard: also crash a serving host and fence the active node, without warning
      </label>
      <div className="grid items-start gap-4 sm:grid-cols-2">
        <TextField
          label={`Start (${zone})`}
          help="Leave empty to start now."
          type="datetime-local"
          value={start}
          onChange={({ target }) => change({ start: target.value })}
        />
        <TextField
          label={`End (${zone})`}
          help="No machine is taken after this time. The preview shows the default."
          type="datetime-local"
          value={end}
          onChange={({ target }) => change({ end: target.value })}
        />
        <TextField
          label="Reason (optional)"
          help="Shown in the report."
          maxLength={100}
          value={reason}
          onChange={({ target }) => change({ reason: target.value })}
        />
      </div>
      <Timeouts seconds={timeouts} onChange={(more) => setTimeouts({ ...timeouts, ...more })} />
      <FormFooter
        command={plan}
        label={plan.isPending ? "Checking the machines" : "Show steps"}
        blockedBy={obstacle}
        onClose={onClose}
      />
    </form>
  );
}

function Preview({
  plan: { request, steps, risks, refusals },
  onBack,
}: {
  plan: DrillPlan;
  onBack: () => void;
}) {
  const start = useMutation(
    useTRPC().drills.start.mutationOptions({ onSuccess: ({ id }) => goTo(drillPath(id)) }),
  );
  const isRefused = refusals.some(({ severity }) => severity === "error");
  return (
    <div className="grid grid-cols-[minmax(0,1fr)] gap-4">
      <p ref={focusOnce} tabIndex={-1} className="outline-none">
        {scheduleText(request)}
      </p>
      {refusals.map((refusal) => (
        <RefusalCard key={refusal.message + refusal.reason} refusal={refusal} />
      ))}
      <ol aria-label="Steps in order" className="divide-y rounded-md border">
        {steps.map(({ node, action, effect }) => (
          <li key={`${node} ${action}`} className="flex flex-wrap gap-x-4 gap-y-0.5 px-4 py-2">
            <span className="w-48 wrap-anywhere">
              <span className="font-medium">{node}:</span> {actionLabels[action]}
            </span>
            <span className="min-w-0 flex-1 basis-52 text-muted">{effect}</span>
          </li>
        ))}
      </ol>
      {risks.length > 0 ? (
        <Notice role="warn">
          {risks.map((risk) => (
            <span key={risk} className="block not-first:mt-1.5">
              {risk}
            </span>
          ))}
        </Notice>
      ) : null}
      <FormFooter
        command={start}
        label={`${request.startAt === null ? "Start" : "Schedule"} ${request.isHard ? "hard drill" : "drill"}`}
        blockedBy={isRefused ? "Fix what the plan refuses first." : null}
        onClick={() => start.mutate(request)}
        close="Back"
        onClose={onBack}
      />
    </div>
  );
}
