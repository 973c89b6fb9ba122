/** The admin's next step after a machine has enrolled. */
import { type MachineRole, shellWord } from "@bulkhead/core/fleet";
import type { EnrollResponse } from "@bulkhead/protocol";

const newService = 'run "bulkhead init" on the controller, or choose New service in the console.';

export function nextStep({ node, hasService }: EnrollResponse, role: MachineRole | undefined): string {
  if (hasService)
    return `Next: ${node} is in the fleet file, and gets its service now. To follow that, run "bulkhead status" on the controller.`;
  if (role !== undefined && role !== "front")
    return `Next: once all machines of the service are enrolled, ${newService}`;
  return [
    `Next: to add ${node} to a cluster that is already serving, run "bulkhead nodes add ${shellWord(node)}" on the controller, or use the button on its page.`,
    `For a new service, ${newService}`,
  ].join("\n");
}
