/** The warning about what a plan removes, and the dialog that confirms the removal. */
import { sentence } from "@bulkhead/core/fleet";
import type { Removal } from "@bulkhead/core/plan";
import { Dialog } from "@bulkhead/ui/dialog.tsx";
import { Unplug } from "lucide-react";
import { ActionForm } from "../actions/action-form.tsx";
import { disruptive, formatList } from "../actions/effect.ts";
import { applyLine } from "../states/cli.ts";

export function PlanRemovals({ endings }: { endings: readonly Removal[] }) {
  if (endings.length === 0) return null;
  return (
    <section aria-label="Removals" className="overflow-hidden rounded-md border border-bad-fill">
      <h3 className="flex items-center gap-2 bg-bad-fill px-3 py-2 font-medium text-white">
        <Unplug aria-hidden className="size-4 shrink-0" />
        This plan removes {removalNames(endings)}
      </h3>
      <ul className="divide-y bg-surface">
        {endings.map(({ text }) => (
          <li key={text} className="px-3 py-2">
            {sentence(text)}
          </li>
        ))}
      </ul>
    </section>
  );
}

interface RemovalDialogProps {
  endings: readonly Removal[];
  open: boolean;
  command: { isPending: boolean; error: unknown };
  onApply: () => void;
  onClose: () => void;
}

export function RemovalDialog({ endings, open, command, onApply, onClose }: RemovalDialogProps) {
  return (
    <Dialog
      open={open}
      onClose={onClose}
      title={`Remove ${removalNames(endings)}?`}
      lead="Clients may rely on this now."
    >
      <ActionForm
        lines={endings.map(({ text }) => disruptive(sentence(text)))}
        typed={removedClusterName(endings)}
        shell={applyLine}
        button="Apply and remove"
        waiting="Starting rollout"
        command={command}
        onSend={onApply}
        onClose={onClose}
      />
    </Dialog>
  );
}

/** Returns the name to type for confirmation if the plan removes an entire cluster or pair. */
function removedClusterName(endings: readonly Removal[]): string | null {
  const whole = endings.find(
    ({ object }) => object.kind === "wlbs-cluster" || object.kind === "mscs-cluster",
  );
  return whole?.object.name ?? null;
}

const removalNames = (endings: readonly Removal[]) => formatList(endings.map(({ what }) => what));
