/** Edits the replicated database of a fleet file. */
import { tunedSettings } from "@bulkhead/core/fleet/postgresql";
import { parseDocument } from "yaml";

const resource = ["mscs", "data", "groups", "sql", "resources", "db"];

/** Sets these fields of the resource `db`. The settings that `init` has proposed stay, unless they are undefined here. */
export function declare({
  settings,
  clients,
}: {
  settings?: object;
  clients?: string[];
}): (yaml: string) => string {
  return (yaml) => {
    const document = parseDocument(yaml);
    const proposed = tunedSettings.map(
      (name) => [name, document.getIn([...resource, "settings", name])] as const,
    );
    const all = Object.entries({ ...Object.fromEntries(proposed), ...settings });
    document.setIn(
      [...resource, "settings"],
      Object.fromEntries(all.filter(([, value]) => value !== undefined)),
    );
    if (clients) document.setIn([...resource, "clients"], clients);
    return String(document);
  };
}
