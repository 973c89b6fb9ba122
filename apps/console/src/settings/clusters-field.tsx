/** Selects a role's scope: the whole fleet, or specific clusters and pairs. */
import { clustersText, type Grant } from "@bulkhead/core/people";
import { Button } from "@bulkhead/ui/button.tsx";
import { Dialog } from "@bulkhead/ui/dialog.tsx";
import { ChevronDown } from "lucide-react";
import { useState } from "react";
import { useFleet } from "../live/live-provider.tsx";
import { SegmentedControl } from "./segmented-control.tsx";

interface ClustersFieldProps {
  value: Grant["clusters"];
  onChange: (clusters: string[] | null) => void;
  /** The user, group or token that has the role. */
  of: string;
}

const scopes = [
  { value: "fleet", label: "Whole fleet" },
  { value: "some", label: "Selected clusters" },
] as const;

export function ClustersField({ value, onChange, of }: ClustersFieldProps) {
  const fleet = useFleet();
  const names = [...(fleet?.wlbs ?? []), ...(fleet?.mscs ?? [])].map(({ name }) => name);
  const [isOpen, setOpen] = useState(false);
  const [chosen, setChosen] = useState<string[] | null>(null);
  const text = clustersText({ clusters: value });
  const open = () => {
    setChosen(value?.filter((name) => names.includes(name)) ?? null);
    setOpen(true);
  };
  const commit = () => {
    onChange(chosen);
    setOpen(false);
  };
  return (
    <span className="inline-flex h-9 items-center">
      <Button aria-label={`Clusters for ${of}: ${text}`} className="font-normal" onClick={open}>
        <span className="max-w-48 truncate">{text}</span>
        <ChevronDown aria-hidden />
      </Button>
      <Dialog
        open={isOpen}
        onClose={() => setOpen(false)}
        title={`Clusters for ${of}`}
        lead="A restricted role cannot see other clusters and pairs, enroll nodes or manage users."
        actions={
          <Button
            variant="primary"
            onClick={commit}
            blockedBy={chosen?.length === 0 ? "Select at least one." : null}
          >
            Done
          </Button>
        }
      >
        <SegmentedControl
          label="Scope"
          options={scopes}
          value={chosen ? "some" : "fleet"}
          onChange={(scope) => setChosen(scope === "some" ? [] : null)}
        />
        {chosen ? (
          <div className="mt-4 grid grid-cols-2 gap-2">
            {names.length === 0 ? <p className="text-muted">Nothing is deployed yet.</p> : null}
            {names.map((name) => (
              <label key={name} className="flex items-center gap-2">
                <input
                  type="checkbox"
                  checked={chosen.includes(name)}
                  onChange={({ target }) =>
                    setChosen(target.checked ? [...chosen, name] : chosen.filter((each) => each !== name))
                  }
                />
                {name}
              </label>
            ))}
          </div>
        ) : null}
      </Dialog>
    </span>
  );
}
