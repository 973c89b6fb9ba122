/** Walks the strings of an intent, a policy or a report, and recognizes the fields that can hold a secret. */

export interface StringLocation {
  /** The key of the string: a parameter name, a field name, or an index. */
  key: string;
  /** `command` is run by a shell. `argument` belongs to a probe or a hook. `setting` is mount options, a probe's path or a setting or client of PostgreSQL. */
  kind: "parameter" | "command" | "argument" | "setting" | "other";
  /** The enclosing objects and arrays, innermost last. Valid only during the call. */
  parents: readonly object[];
}

function kindAt(path: readonly string[]): StringLocation["kind"] {
  const [key, parent] = [path.at(-1), path.at(-2)];
  const isFenceDevice = path.at(-4) === "fencing" || path.at(-5) === "fallbacks";
  if (parent === "parameters" || (path.at(-3) === "nodes" && isFenceDevice)) return "parameter";
  if (parent === "environment" && path.at(-3) === "application") return "parameter";
  if (key === "encryptionKey" || ["s3.secretKey", "follow.password"].includes(`${parent}.${key}`))
    return "parameter";
  if (parent === "settings" || (parent === "clients" && path.at(-4) === "resources")) return "setting";
  if (parent === "args" || key === "send") return "argument";
  if (key === "command" && parent !== "check" && path.at(-3) !== "hooks") return "command";
  return key === "options" || key === "path" || key === "command" ? "setting" : "other";
}

/** Unchanged parts keep their identity, and parts that many policies share are visited once. */
export function mapStrings<T>(root: T, map: (text: string, place: StringLocation) => string): T {
  const done = new Map<object, unknown>();
  const path: string[] = [];
  const parents: object[] = [];
  const visit = (value: unknown): unknown => {
    if (typeof value === "string") return map(value, { key: path.at(-1) ?? "", kind: kindAt(path), parents });
    if (typeof value !== "object" || value === null) return value;
    if (!done.has(value)) done.set(value, visitMembers(value));
    return done.get(value);
  };
  const visitMembers = (value: object): unknown => {
    let isChanged = false;
    parents.push(value);
    const entries = Object.entries(value).map(([key, member]): [string, unknown] => {
      path.push(key);
      const mapped = visit(member);
      path.pop();
      if (!Object.is(mapped, member)) isChanged = true;
      return [key, mapped];
    });
    parents.pop();
    if (!isChanged) return value;
    return Array.isArray(value) ? entries.map(([, member]) => member) : Object.fromEntries(entries);
  };
  return visit(root) as T;
}

export function forEachString(root: unknown, visit: (text: string, place: StringLocation) => void): void {
  mapStrings(root, (text, place) => {
    visit(text, place);
    return text;
  });
}
