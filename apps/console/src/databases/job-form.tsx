/** The forms that confirm a database's job, and then show its progress. */
import type { DatabaseTarget } from "@bulkhead/api";
import { serviceId, shellWord } from "@bulkhead/core/fleet";
import { describeAction } from "@bulkhead/core/problems";
import { useMutation } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";
import { ActionFooter } from "../actions/action-footer.tsx";
import { ActionForm } from "../actions/action-form.tsx";
import { disruptive, type Effect, harmless } from "../actions/effect.ts";
import { useTRPC, useTRPCClient } from "../api/trpc.ts";
import { JobPanel } from "../jobs/job-panel.tsx";
import { useRefreshJobs } from "../jobs/use-job.ts";
import { SourceCheck } from "./source-check.tsx";
import { SourceDifferences } from "./source-differences.tsx";

export interface DatabaseFormProps {
  target: DatabaseTarget;
  onClose: () => void;
}

export function StartedJob({ id, target, onClose }: DatabaseFormProps & { id: string }): ReactNode {
  return (
    <div className="grid gap-4">
      <JobPanel id={id} />
      <p className="text-dense text-muted">The job continues if you close this dialog.</p>
      <ActionFooter about={target.cluster} onClose={onClose} />
    </div>
  );
}

export function Consequences({ texts }: { texts: readonly string[] }): ReactNode {
  return (
    <ul aria-label="Consequences" className="grid list-disc gap-1 pl-6.5 wrap-anywhere">
      {texts.map((text) => (
        <li key={text}>{text}</li>
      ))}
    </ul>
  );
}

const jobs = {
  backUp: {
    button: "Back up now",
    lines: [harmless("The backup machine backs up the database. Clients stay connected.")],
  },
  testRestore: {
    button: "Test the backup",
    lines: [
      harmless(
        "The backup machine restores the latest backup, replays its WAL up to now, and checks every page.",
      ),
      harmless("The test cannot change the database or its backups. It is refused if there is no room."),
    ],
  },
  restart: {
    button: "Restart",
    lines: [
      disruptive("Clients are disconnected once, when the database moves to the other node."),
      harmless("The replica restarts first, and catches up before the move. No commit is lost."),
    ],
  },
  enableChecksums: {
    button: "Enable checksums",
    lines: [
      disruptive("Clients are disconnected once, when the database moves to the other node."),
      disruptive("The database cannot fail over while each node in turn rewrites its data."),
    ],
  },
  follow: {
    button: "Copy the source",
    lines: [
      disruptive(
        "The database stops, and both nodes copy the source. It takes no writes until you cut over.",
      ),
      harmless("Each node keeps its previous data beside the data directory."),
    ],
  },
} satisfies Record<string, { button: string; lines: Effect[] }>;

export function DatabaseJobForm({
  verb,
  ...props
}: DatabaseFormProps & { verb: keyof typeof jobs }): ReactNode {
  const { target, onClose } = props;
  const { databases } = useTRPCClient();
  const start = useMutation({
    mutationFn: () =>
      verb === "restart" || verb === "enableChecksums" || verb === "follow"
        ? databases[verb].mutate(target)
        : databases.backUp.mutate({ ...target, testOnly: verb === "testRestore" }),
    onSettled: useRefreshJobs(),
  });
  if (start.data) return <StartedJob id={start.data.id} {...props} />;
  return (
    <ActionForm
      {...jobs[verb]}
      typed={verb === "follow" ? serviceId(target.cluster, target.group) : null}
      shell={describeAction({ kind: "database", verb, ...target }).command}
      waiting="Starting"
      command={start}
      onSend={() => start.mutate()}
      onClose={onClose}
    >
      {verb === "follow" ? <SourceCheck target={target} /> : null}
    </ActionForm>
  );
}

export function CutOverForm(props: DatabaseFormProps): ReactNode {
  const { target, onClose } = props;
  const id = serviceId(target.cluster, target.group);
  const [isSourceLost, setSourceLost] = useState(false);
  const start = useMutation(useTRPC().databases.cutOver.mutationOptions({ onSettled: useRefreshJobs() }));
  if (start.data) return <StartedJob id={start.data.id} {...props} />;
  const safety = isSourceLost
    ? [
        disruptive("Commits that have not arrived from the source are lost."),
        disruptive("If the source is still running, both servers take writes. Make sure that it stays off."),
      ]
    : [
        harmless(
          "Stop the source first. The cutover is refused while the source takes writes, or WAL is missing.",
        ),
      ];
  return (
    <ActionForm
      lines={[disruptive(`${id} stops following its source, and takes writes.`), ...safety]}
      typed={isSourceLost ? id : null}
      shell={`bulkhead database cutover ${shellWord(id)}${isSourceLost ? " --source-lost" : ""}`}
      button="Cut over"
      waiting="Checking the source"
      command={start}
      onSend={() => start.mutate({ ...target, isSourceLost })}
      onClose={onClose}
    >
      <SourceDifferences target={target} />
      <label className="flex items-center gap-2 text-dense font-medium">
        <input
          type="checkbox"
          checked={isSourceLost}
          onChange={(event) => setSourceLost(event.target.checked)}
          className="size-4 accent-ink"
        />
        The source is lost
      </label>
    </ActionForm>
  );
}
