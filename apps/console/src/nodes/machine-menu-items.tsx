/** The menu items for any node's machine, in the table of nodes and on the node's page. */
import { Ban, Replace } from "lucide-react";
import { ActionItem } from "../actions/action-item.tsx";

interface MachineMenuProps {
  onReplace: () => void;
  onRevoke: () => void;
}

export function MachineMenuItems({ onReplace, onRevoke }: MachineMenuProps) {
  return (
    <>
      <ActionItem needs="enrol" icon={<Replace aria-hidden />} label="Replace machine" onSelect={onReplace} />
      <ActionItem needs="enrol" icon={<Ban aria-hidden />} label="Revoke node" onSelect={onRevoke} />
    </>
  );
}
