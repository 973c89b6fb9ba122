/** Edits the replicated database of a fleet file. */
import { parseDocument } from "yaml";

/** Sets these fields of the resource `db`, and removes those that are undefined. */
export function declare(fields: Record<string, unknown>): (yaml: string) => string {
  return (yaml) => {
    const document = parseDocument(yaml);
    for (const [name, value] of Object.entries(fields)) {
      const path = ["mscs", "data", "groups", "sql", "resources", "db", name];
      if (value === undefined) document.deleteIn(path);
      else document.setIn(path, value);
    }
    return String(document);
  };
}
