/** The enrollment dialog: name the node or give a number of machines, copy the install command and wait. The token is shown only once. */

import { type MachineRole, machineRoleNames, machineRoles } from "@bulkhead/core/fleet";
import { Button } from "@bulkhead/ui/button.tsx";
import { Dialog } from "@bulkhead/ui/dialog.tsx";
import { SelectField, TextField } from "@bulkhead/ui/field.tsx";
import { useMutation } from "@tanstack/react-query";
import { type FormEvent, useState } from "react";
import { FormFooter } from "../actions/form-footer.tsx";
import { useTRPC } from "../api/trpc.ts";
import { SegmentedControl } from "../settings/segmented-control.tsx";
import type { FleetNode } from "../states/other-states.ts";
import { InstallSteps } from "./install-steps.tsx";
import { nodeNameError } from "./node-name.ts";

const lifetimes = [
  { minutes: 15, label: "15 minutes" },
  { minutes: 60, label: "1 hour" },
  { minutes: 24 * 60, label: "1 day" },
];

const modes = [
  { value: "one", label: "One machine" },
  { value: "several", label: "Several machines" },
] as const;

export function EnrollDialog({
  open,
  onClose,
  nodes,
}: {
  open: boolean;
  onClose: () => void;
  nodes: readonly FleetNode[];
}) {
  return (
    <Dialog
      open={open}
      onClose={onClose}
      title="Enroll a machine"
      lead="Enrollment gives a machine its name and identity. The node stays idle until you add it to a cluster or pair."
      width="lg"
    >
      {open ? <EnrollForm nodes={nodes} onClose={onClose} /> : null}
    </Dialog>
  );
}

function EnrollForm({ nodes, onClose }: { nodes: readonly FleetNode[]; onClose: () => void }) {
  const trpc = useTRPC();
  const [name, setName] = useState("");
  const [mode, setMode] = useState<"one" | "several">("one");
  const [machines, setMachines] = useState("2");
  const [ttlMinutes, setTtlMinutes] = useState(60);
  const [role, setRole] = useState<MachineRole>();
  const [shown, setShown] = useState(false);
  const create = useMutation(trpc.nodes.createToken.mutationOptions());
  const taken = nodes.map((node) => node.name);
  const problem = mode === "one" ? nodeNameError(name, taken) : machinesError(machines);
  const submit = (event: FormEvent) => {
    event.preventDefault();
    setShown(true);
    if (problem === null)
      create.mutate({ ...(mode === "one" ? { name } : { machines: Number(machines) }), ttlMinutes, role });
  };
  const startOver = () => {
    create.reset();
    setName("");
    setShown(false);
  };
  if (create.data)
    return (
      <InstallSteps
        target={create.variables.name ?? Number(create.variables.machines)}
        created={create.data}
        role={create.variables.role}
        nodes={nodes}
        onClose={onClose}
        action={<Button onClick={startOver}>Enroll another</Button>}
      />
    );
  return (
    <form onSubmit={submit} className="grid gap-4">
      <SegmentedControl label="Enroll" value={mode} onChange={setMode} options={modes} />
      {mode === "one" ? (
        <TextField
          label="Name"
          value={name}
          onChange={(event) => setName(event.target.value)}
          error={shown ? problem : null}
          help="The node's name in the fleet file, such as web-1. It cannot be changed later."
          mono
          autoFocus
          autoComplete="off"
          spellCheck={false}
        />
      ) : (
        <TextField
          label="Number of machines"
          value={machines}
          onChange={(event) => setMachines(event.target.value)}
          error={shown ? problem : null}
          help="One token enrolls this many machines. Each node is named after its machine's short host name."
          inputMode="numeric"
          autoComplete="off"
        />
      )}
      <SelectField
        label="Role"
        value={role ?? ""}
        onChange={({ target }) => setRole(machineRoleNames.find((each) => each === target.value))}
      >
        <option value="">none: I prepare the machine myself</option>
        {machineRoleNames.map((each) => (
          <option key={each} value={each}>
            {machineRoles[each].title}
          </option>
        ))}
      </SelectField>
      <p className="-mt-2 text-dense text-muted">
        With a role, the install command also installs the packages and opens the ports. It asks first.
      </p>
      <SelectField
        label="Token expires after"
        value={ttlMinutes}
        onChange={(event) => setTtlMinutes(Number(event.target.value))}
      >
        {lifetimes.map((lifetime) => (
          <option key={lifetime.minutes} value={lifetime.minutes}>
            {lifetime.label}
          </option>
        ))}
      </SelectField>
      <FormFooter command={create} label="Create token" needs="enrol" close="Close" onClose={onClose} />
    </form>
  );
}

function machinesError(text: string): string | null {
  return /^([1-9]\d{0,2}|1000)$/.test(text.trim()) ? null : "Enter a number from 1 to 1000.";
}
