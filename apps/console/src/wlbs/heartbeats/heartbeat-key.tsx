/** Heartbeat key rotation: the last rotation, the progress of a running one, and the button to start one. */
import type { WlbsCluster } from "@bulkhead/api/conditions";
import { Dialog } from "@bulkhead/ui/dialog.tsx";
import { Section } from "@bulkhead/ui/page.tsx";
import { TimeAgo } from "@bulkhead/ui/time-ago.tsx";
import { useMutation } from "@tanstack/react-query";
import { useState } from "react";
import { ActionButton } from "../../actions/action-button.tsx";
import { ActionForm } from "../../actions/action-form.tsx";
import { harmless } from "../../actions/effect.ts";
import { useTRPC } from "../../api/trpc.ts";
import { JobProgress } from "../../jobs/job-progress.tsx";
import { useNewestJob, useRefreshJobs } from "../../jobs/use-job.ts";
import { rotateKeyLine } from "../../states/cli.ts";

export function HeartbeatKey({ cluster }: { cluster: WlbsCluster }) {
  const [isOpen, setOpen] = useState(false);
  const { keyRotation: rotation } = cluster;
  const isRunning = rotation !== null && rotation.step !== "done";
  return (
    <Section
      title="Heartbeat key"
      note="Signs heartbeats so that no other machine on the network can join or disrupt the cluster."
      actions={
        <ActionButton
          needs="deploy"
          onClick={() => setOpen(true)}
          blockedBy={
            isRunning && rotation.why === null
              ? "A key rotation is in progress. Wait for it to finish."
              : null
          }
        >
          {isRunning && rotation.why !== null ? "Resume rotation" : "Rotate heartbeat key"}
        </ActionButton>
      }
    >
      <LastRotation cluster={cluster} />
      <RotateDialog cluster={cluster} open={isOpen} onClose={() => setOpen(false)} />
    </Section>
  );
}

function LastRotation({ cluster: { name, keyRotation: rotation } }: { cluster: WlbsCluster }) {
  const job = useNewestJob({ kind: "key-rotation", subject: name });
  if (rotation?.step === "done")
    return (
      <p>
        All hosts use key {rotation.keyId}. Rotated by {rotation.by} <TimeAgo at={rotation.stepSince} />.
      </p>
    );
  if (job === null && rotation === null) return <p className="text-muted">The key has never been rotated.</p>;
  return job && job.state !== "done" ? <JobProgress job={job} /> : null;
}

const rotationEffects = [
  harmless(
    "All hosts first accept the new key, then sign with it, then delete the old one. No heartbeats are lost and no host leaves the cluster.",
  ),
  harmless("Each step starts after every host has confirmed the previous one."),
  harmless("If a host is not connected, the rotation waits for it before any host signs with the new key."),
];

function RotateDialog({
  cluster,
  open,
  onClose,
}: {
  cluster: WlbsCluster;
  open: boolean;
  onClose: () => void;
}) {
  const trpc = useTRPC();
  const rotate = useMutation(
    trpc.clusters.rotateKey.mutationOptions({ onSuccess: onClose, onSettled: useRefreshJobs() }),
  );
  return (
    <Dialog open={open} onClose={onClose} title={`Rotate the heartbeat key for ${cluster.name}`}>
      <ActionForm
        lines={rotationEffects}
        shell={rotateKeyLine(cluster.name)}
        button="Rotate key"
        waiting="Starting"
        command={rotate}
        onSend={() => rotate.mutate({ cluster: cluster.name })}
        onClose={onClose}
      />
    </Dialog>
  );
}
