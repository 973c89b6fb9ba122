/** The probes of a server in a group. They have the fields of a port rule's, but a failure restarts the server. */
import type { Field } from "../fleet/index.ts";
import { probeField, probesField } from "../probes/fields.ts";
import type { Probe } from "../probes/index.ts";

const differences: Record<string, Partial<Field>> = {
  port: {
    help: "The TCP port to connect to. Required unless the resource has a port.",
    empty: "the resource's port",
  },
  // A restart costs more than a drain, so a short stall must not cause one.
  fall: { help: "The number of consecutive failures after which the server is restarted.", fallback: 10 },
  whenAllFail: {
    help: "What happens after the last restart if the other node cannot take over. serve: the server keeps running. stop: it stops.",
  },
};

function kindsOf(hasPort: boolean): Field[] {
  // A restart of the server would not repair a mount, and a group's disks have their own checks.
  const kinds = probeField.fields.filter(({ name }) => name !== "mount");
  return kinds.map((kind) => ({
    ...kind,
    fields: kind.fields
      .filter(({ name }) => name !== "hookState")
      .map((field) => ({
        ...field,
        ...differences[field.name],
        ...(field.name === "port" && { isRequired: !hasPort }),
      })),
  }));
}

const { read, write } = probeField.codec;
type Kinds = Parameters<typeof read>[0];
const asRule = ({ port = 0 }: { port?: number }) => ({ startPort: port, protocol: "tcp" });

const codec = {
  read: (kinds: Kinds, resource: { port?: number }): Probe => read(kinds, asRule(resource)),
  write: (probe: Probe, resource: { port?: number }): Partial<Kinds> => write(probe, asRule(resource)),
};

function fieldsFor(hasPort: boolean) {
  const own = { fields: kindsOf(hasPort), codec };
  const { isCompiled: _, ...list } = probesField;
  return [
    {
      ...probeField,
      ...own,
      values: "one of `tcp`, `http`, `https`, `script`, `unit` and `process`",
      help: "Checks whether the server works. If it doesn't, it is restarted, and then its group moves.",
      isSparse: true,
    },
    {
      ...list,
      help: "Several probes. The server is healthy only if all of them pass.",
      item: { ...list.item, ...own },
      text: (probes: Probe[]): string => probes.map(probeField.text).join("; "),
      isSparse: true,
    },
  ] as const satisfies readonly Field[];
}

export const serverProbeFields = fieldsFor(true);
/** For the types that have no field `port`. */
export const portlessProbeFields = fieldsFor(false);
