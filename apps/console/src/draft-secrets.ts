/** Finds passwords in a stored draft. It is loaded on demand, because it needs the parser. */
import { literalsIn, mayHoldSecret } from "@bulkhead/core/secrets";
import { tryReadFleetData } from "@bulkhead/spec/document";

export function hasSecret(stored: string): boolean {
  try {
    const { yaml, previous, base } = JSON.parse(stored) as {
      yaml: string;
      previous?: string;
      base: { yaml: string };
    };
    return [yaml, previous ?? "", base.yaml].some(isInFile);
  } catch {
    return mayHoldSecret(stored);
  }
}

function isInFile(yaml: string): boolean {
  const data = tryReadFleetData(yaml);
  return data === null ? mayHoldSecret(yaml) : literalsIn(data).length > 0;
}
