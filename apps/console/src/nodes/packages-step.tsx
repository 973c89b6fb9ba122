/** The packages to install before the agent, by the machine's purpose and distribution. */
import { installCommand, nodePurposes, supportedSystems } from "@bulkhead/core/fleet";
import { CopyBlock } from "@bulkhead/ui/copy.tsx";
import { SelectField } from "@bulkhead/ui/field.tsx";
import { useState } from "react";
import type { FleetNode } from "../states/other-states.ts";

/** @param role The purpose that is selected at first. */
export function PackagesStep({ role }: { role: FleetNode["role"] }) {
  const [service, setService] = useState<string>(role ?? "wlbs");
  const [title, setTitle] = useState(supportedSystems[0].title);
  const { need } = nodePurposes.find((purpose) => purpose.service === service) ?? nodePurposes[0];
  const system = supportedSystems.find((each) => each.title === title) ?? supportedSystems[0];
  const fencing = service === "mscs" ? (["fencing"] as const) : [];
  return (
    <>
      <p>Install the packages, as root:</p>
      <div className="flex flex-wrap gap-x-4 gap-y-1.5">
        <SelectField label="Purpose" value={service} onChange={({ target }) => setService(target.value)}>
          {nodePurposes.map((purpose) => (
            <option key={purpose.service} value={purpose.service}>
              {purpose.title.replace(/^./, (letter) => letter.toUpperCase())}
            </option>
          ))}
        </SelectField>
        <SelectField label="Distribution" value={title} onChange={({ target }) => setTitle(target.value)}>
          {supportedSystems.map((each) => (
            <option key={each.title}>{each.title}</option>
          ))}
        </SelectField>
      </div>
      <CopyBlock label="Package command" text={installCommand(system.distribution, [need, ...fencing])} />
      {fencing.length > 0 ? (
        <p className="text-dense text-muted">
          The packages from sbd on are for fencing, which replicated PostgreSQL doesn't need.
        </p>
      ) : null}
    </>
  );
}
