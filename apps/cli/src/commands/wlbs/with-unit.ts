/** Sets `unit` in a fleet file's text. It is loaded on demand, because the YAML parser would slow every command's start. */
import { setAt } from "@bulkhead/core/draft/plain-data";
import { readFleetData, withFleetData } from "@bulkhead/spec/document";

export function withUnit(
  yaml: string,
  { cluster, rules, unit }: { cluster: string; rules: readonly string[]; unit: string },
): string {
  const data = rules.reduce(
    (file, rule) => setAt(file, ["wlbs", cluster, "rules", rule, "unit"], unit),
    readFleetData(yaml),
  );
  return withFleetData(yaml, data);
}
