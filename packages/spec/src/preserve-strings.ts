/**
 * Preserves strings exactly as typed. YAML parses 1.10, 1e3 and true as numbers and booleans. Where a string is expected (a name, or
 * outlet 1.10 of a fence device), the source text is used instead, so authors need not know when to quote.
 */
import { type Document, isPair, isScalar, type Scalar, visit } from "yaml";

/** Keys and agent parameters are always strings, however YAML parses them. */
export function preserveStrings(document: Document): void {
  visit(document, {
    Scalar(key, scalar, path) {
      const isText = key === "key" || (key === "value" && scalar.value !== null && isParameter(path));
      if (isText) preserveString(scalar);
    },
  });
}

/** Replaces a non-string value with its source text. Returns true if it did. */
export function preserveString(scalar: Scalar): boolean {
  if (typeof scalar.value === "string" || scalar.source === undefined) return false;
  scalar.value = scalar.source;
  return true;
}

/** Matches `parameters: {}`, a database's `settings: {}`, an application's `environment: {}`, and per-node fence parameters, as in `fencing: { nodes: { db-1: {} } }`. */
export function isParameter(path: readonly unknown[]): boolean {
  const keys = path.flatMap((step) => (isPair(step) && isScalar(step.key) ? [String(step.key.value)] : []));
  const isFenceDevice = keys.at(-4) === "fencing" || keys.at(-4) === "fallbacks";
  const isSetting = keys.at(-2) === "settings" && keys.at(-4) === "resources";
  const isVariable = keys.at(-2) === "environment" && keys.at(-3) === "application";
  return (
    keys.at(-2) === "parameters" || isSetting || isVariable || (isFenceDevice && keys.at(-3) === "nodes")
  );
}
