/**
 * XML as a plain element tree. Text nodes are dropped, because the CIB and crm_mon store everything in
 * attributes.
 */
import { XMLParser } from "fast-xml-parser";

export interface XmlElement {
  name: string;
  attributes: Record<string, string>;
  children: XmlElement[];
}

export function element(
  name: string,
  attributes: Record<string, string>,
  children: XmlElement[] = [],
): XmlElement {
  return { name, attributes, children };
}

/**
 * Parses a document whose root element must be `root`. Otherwise throws an error that quotes the start of the
 * text.
 */
export function parseXml(text: string, root: string): XmlElement {
  const parsed = readOrdered(text).find((item) => item.name === root);
  if (parsed === undefined) {
    throw new Error(`Expected XML with <${root}>, got: ${text.trim().slice(0, 200) || "nothing"}`);
  }
  return parsed;
}

/** First child with that name, or undefined. */
export function child(parent: XmlElement | undefined, name: string): XmlElement | undefined {
  return parent?.children.find((item) => item.name === name);
}

export function childrenNamed(parent: XmlElement | undefined, name: string): XmlElement[] {
  return (parent?.children ?? []).filter((item) => item.name === name);
}

/** Serializes with two-space indentation, preserving attribute order. */
export function renderXml(item: XmlElement, depth = 0): string {
  const indent = "  ".repeat(depth);
  const attributes = Object.entries(item.attributes).map(([name, value]) => ` ${name}="${escapeXml(value)}"`);
  const open = `${indent}<${item.name}${attributes.join("")}`;
  if (item.children.length === 0) return `${open}/>\n`;
  const inner = item.children.map((inside) => renderXml(inside, depth + 1)).join("");
  return `${open}>\n${inner}${indent}</${item.name}>\n`;
}

/** Escapes control characters too, so that a value survives attribute normalization. */
function escapeXml(value: string): string {
  return value.replace(/[&<>"\n\r\t]/g, (character) => `&#${character.charCodeAt(0)};`);
}

const attributeKey = ":@";

/** The parser's "preserve order" shape: one key is the element's name, `:@` holds its attributes. */
type OrderedItem = Record<string, unknown>;

function readOrdered(text: string): XmlElement[] {
  const parser = new XMLParser({
    preserveOrder: true,
    ignoreAttributes: false,
    attributeNamePrefix: "",
    parseAttributeValue: false,
    parseTagValue: false,
    // It would trim attributes too, and writing back a changed parameter restarts its resource.
    trimValues: false,
    ignoreDeclaration: true,
    // `escapeXml` writes numeric references. The documents come from the local Pacemaker, but limit expansion
    // anyway.
    htmlEntities: true,
    processEntities: { enabled: true, maxTotalExpansions: 100_000, maxExpandedLength: 4_000_000 },
  });
  const items: unknown = parser.parse(text);
  return Array.isArray(items) ? items.flatMap(toElement) : [];
}

function toElement(item: OrderedItem): XmlElement[] {
  const name = Object.keys(item).find((key) => key !== attributeKey);
  if (name === undefined || name.startsWith("#") || name.startsWith("?")) return [];
  const inner = item[name];
  return [
    element(name, toAttributes(item[attributeKey]), Array.isArray(inner) ? inner.flatMap(toElement) : []),
  ];
}

function toAttributes(value: unknown): Record<string, string> {
  if (typeof value !== "object" || value === null) return {};
  return Object.fromEntries(Object.entries(value).map(([name, text]) => [name, String(text)]));
}
