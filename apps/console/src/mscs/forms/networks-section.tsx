/** The networks section of the pair form, which suggests subnets that both nodes share. */

import { commonSubnets, type Machine, machinesNamed } from "@bulkhead/core/draft/machines";
import { Button } from "@bulkhead/ui/button.tsx";
import { Plus, Trash2 } from "lucide-react";
import { useFieldArray, type useForm } from "react-hook-form";
import { FormSection, FormSelect, FormText } from "../../forms/fields.tsx";
import { validateName, validateSubnet } from "../../forms/validators.ts";
import type { PairValues } from "./pair-values.ts";

interface NetworksSectionProps {
  form: ReturnType<typeof useForm<PairValues>>;
  machines: readonly Machine[];
}

const roles = [
  { value: "both", text: "both: heartbeats and clients" },
  { value: "internal", text: "internal: heartbeats only" },
  { value: "client", text: "client: no heartbeats" },
];

export function NetworksSection({ form, machines }: NetworksSectionProps) {
  const rows = useFieldArray({ control: form.control, name: "networks" });
  const [first, second, networks] = form.watch(["first", "second", "networks"]);
  const nodes = machinesNamed(machines, [first, second]);
  const unused = (nodes.length === 2 ? commonSubnets(nodes) : []).filter(
    ({ subnet }) => !networks.some((network) => network.subnet === subnet),
  );
  const add = (subnet: string) => {
    const name =
      ["service", "private"].find((usual) => !networks.some((network) => network.name === usual)) ?? "";
    rows.append({ name, subnet, role: networks.length === 0 ? "both" : "internal" });
  };
  return (
    <FormSection
      title="Networks"
      note="Add the clients' network first, and a second one for heartbeats. With only one, a single cable failure can cut off a node."
    >
      {rows.fields.map((row, i) => (
        <div
          key={row.id}
          className="grid items-start gap-3 sm:grid-cols-[minmax(0,3fr)_minmax(0,4fr)_minmax(0,5fr)_auto]"
        >
          <FormText<PairValues>
            name={`networks.${i}.name`}
            label="Name"
            mono
            validate={(text) =>
              validateName(
                "cluster",
                text,
                networks.slice(0, i).map(({ name }) => name),
              )
            }
          />
          <FormText<PairValues>
            name={`networks.${i}.subnet`}
            label="Network"
            mono
            validate={validateSubnet}
          />
          <FormSelect<PairValues> name={`networks.${i}.role`} label="Role" options={roles} />
          <Button
            variant="quiet"
            size="icon"
            className="sm:mt-6"
            aria-label={`Remove network ${row.name}`}
            onClick={() => rows.remove(i)}
          >
            <Trash2 aria-hidden />
          </Button>
        </div>
      ))}
      <div className="flex flex-wrap gap-2">
        {unused.map((network) => (
          <Button key={network.subnet} size="sm" onClick={() => add(network.subnet)}>
            <Plus aria-hidden /> Add {network.subnet} ({network.interface})
          </Button>
        ))}
        <Button size="sm" variant="quiet" onClick={() => add("")}>
          <Plus aria-hidden /> Add another network
        </Button>
      </div>
    </FormSection>
  );
}
