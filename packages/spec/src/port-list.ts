/** Repairs port lists that YAML splits at their commas. */
import { type Document, isPair, isScalar, visit } from "yaml";

/** YAML reads `{ ports: 80,443 }` as `ports: 80` and a key 443 without a value. Moves such keys into the ports of their rule. */
export function joinPortLists(document: Document): void {
  visit(document, {
    Map(_key, { flow, items }, path) {
      const section = path.filter((step) => isPair(step)).at(-2)?.key;
      if (!flow || !isScalar(section) || section.value !== "rules") return;
      const index = items.findIndex(({ key }) => isScalar(key) && key.value === "ports");
      const ports = items[index]?.value;
      if (!isScalar(ports) || ports.value === null) return;
      const rest = items.slice(index + 1);
      const end = rest.findIndex(({ key, value }) => value !== null || !/^\d/.test(String(key)));
      const more = items.splice(index + 1, end < 0 ? rest.length : end).map(({ key }) => String(key));
      if (more.length > 0) ports.value = [ports.source, ...more].join(", ");
    },
  });
}
