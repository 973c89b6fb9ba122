/** Starts a release in two steps: the version, and then the plan. */

import { differsFromCluster, type WlbsCluster } from "@bulkhead/api/conditions";
import { shellWord } from "@bulkhead/core/fleet";
import { releaseDefaults, releaseScript, versionHint, versionPattern } from "@bulkhead/core/releases/request";
import { Dialog } from "@bulkhead/ui/dialog.tsx";
import { TextField } from "@bulkhead/ui/field.tsx";
import { useMutation } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";
import { EquivalentCommand } from "../actions/equivalent-command.tsx";
import { FormFooter } from "../actions/form-footer.tsx";
import { type Outputs, useTRPC } from "../api/trpc.ts";
import { focusOnce } from "../jobs/focus-once.ts";
import { PlannedMachines } from "../jobs/planned-machines.tsx";
import { Timeouts } from "../jobs/timeouts.tsx";
import { useRefreshJobs } from "../jobs/use-job.ts";
import { goTo } from "../navigation.ts";
import { patchPath } from "../paths.ts";

const errorOf = (version: string | null): string | null =>
  version === null || versionPattern.test(version) ? null : versionHint;

export function ReleaseDialog({
  cluster,
  onClose,
}: {
  cluster: WlbsCluster;
  onClose: () => void;
}): ReactNode {
  const [typed, setTyped] = useState({ version: "", from: "" });
  const [timeouts, setTimeouts] = useState(releaseDefaults);
  const plan = useMutation(useTRPC().releases.plan.mutationOptions());
  const [version, from] = [typed.version.trim() || null, typed.from.trim() || null];
  const canCatchUp = cluster.hosts.some((host) => differsFromCluster(cluster, host));
  const obstacle = version === null && !canCatchUp ? "Enter a version." : (errorOf(version) ?? errorOf(from));
  const label = version === null && canCatchUp ? "Show plan to catch up" : "Show plan";
  const current = cluster.version === undefined ? "" : ` The current version is ${cluster.version}.`;
  return (
    <Dialog
      open
      onClose={onClose}
      title={`Release to ${cluster.name}`}
      lead="One host at a time is drained, gets the version, and is checked. If a host fails, the changed hosts go back."
      width="lg"
    >
      {plan.data ? (
        <Plan plan={plan.data} onBack={plan.reset} />
      ) : (
        <form
          className="grid gap-4 wrap-anywhere"
          onSubmit={(event) => {
            event.preventDefault();
            if (obstacle === null && !plan.isPending)
              plan.mutate({ cluster: cluster.name, version, from, ...timeouts });
          }}
        >
          <TextField
            label="Version"
            help={`It is passed to ${releaseScript}.${current}${canCatchUp ? " Leave this empty to install that version on the hosts that differ." : ""}`}
            error={errorOf(version)}
            mono
            value={typed.version}
            onChange={({ target }) => setTyped({ ...typed, version: target.value })}
          />
          {cluster.version === undefined ? (
            <TextField
              label="Version that the hosts run now"
              help="A failed release goes back to it. Without it, a host that fails stays out of service."
              error={errorOf(from)}
              mono
              value={typed.from}
              onChange={({ target }) => setTyped({ ...typed, from: target.value })}
            />
          ) : null}
          <Timeouts seconds={timeouts} onChange={(change) => setTimeouts({ ...timeouts, ...change })} />
          <FormFooter
            command={plan}
            label={plan.isPending ? "Checking the hosts" : label}
            needs="release"
            blockedBy={obstacle}
            onClose={onClose}
          />
        </form>
      )}
    </Dialog>
  );
}

function Plan({ plan, onBack }: { plan: Outputs["releases"]["plan"]; onBack: () => void }): ReactNode {
  const { request, work, machines, refusals, isCatchUp, queuedBehind } = plan;
  const refreshJobs = useRefreshJobs();
  const start = useMutation(
    useTRPC().releases.start.mutationOptions({
      onSuccess({ id }) {
        refreshJobs();
        goTo(patchPath(id));
      },
    }),
  );
  const { cluster, version, from } = request;
  const timeouts = (["drain", "update", "health"] as const).flatMap((what) => {
    const name = `${what}TimeoutS` as const;
    return request[name] === releaseDefaults[name] ? [] : [`--${what}-timeout`, `${request[name]}s`];
  });
  const words = [
    cluster,
    ...(version === null ? [] : [version]),
    ...(from === null ? [] : ["--from", from]),
    ...timeouts,
  ];
  const isRefused = refusals.some(({ severity }) => severity === "error");
  return (
    <div className="grid grid-cols-[minmax(0,1fr)] gap-4">
      <p ref={focusOnce} tabIndex={-1} className="outline-none wrap-anywhere">
        {work} {queuedBehind === null ? null : `It waits for another job: ${queuedBehind}`}
      </p>
      <PlannedMachines machines={machines} refusals={refusals} />
      <EquivalentCommand line={`bulkhead release ${words.map(shellWord).join(" ")}`} />
      <FormFooter
        command={start}
        label={start.isPending ? "Starting" : isCatchUp ? "Catch up" : "Start release"}
        needs="release"
        blockedBy={isRefused ? "Fix what the plan refuses first." : null}
        onClick={() => start.mutate(request)}
        close="Back"
        onClose={onBack}
      />
    </div>
  );
}
