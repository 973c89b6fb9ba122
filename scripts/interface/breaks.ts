/** Finds what a release offered and the current version doesn't. Additions are never breaks. */
import { isDeepStrictEqual } from "node:util";
import type { Contract } from "./contract.ts";
import { tighterLimits } from "./limits.ts";
import { type Schema, type Variant, variantsOf } from "./schema.ts";

/** Returns one line per break, in the form `PLACE: CHANGE`. */
export function findBreaks(released: Contract, current: Contract): string[] {
  const breaks = (["inputs", "outputs"] as const).flatMap((side) => {
    const comparison = new Comparison(released, current, side === "inputs");
    return Object.entries(released[side]).flatMap(([name, old]) =>
      comparison.schemas(old, current[side][name], name),
    );
  });
  return [...new Set(breaks)];
}

class Comparison {
  readonly #released: Contract;
  readonly #current: Contract;
  readonly #isInput: boolean;
  /** Results for named types, which are used in many places and can contain themselves. */
  readonly #known = new Map<string, string[]>();

  constructor(released: Contract, current: Contract, isInput: boolean) {
    this.#released = released;
    this.#current = current;
    this.#isInput = isInput;
  }

  schemas(old: Schema, now: Schema | undefined, place: string): string[] {
    const olds = variantsOf(old, this.#released.types);
    if (now === undefined) return olds.length === 0 ? [] : [`${place}: removed`];
    const nows = variantsOf(now, this.#current.types);
    const changes = this.#isInput ? changedDefault(old, now) : unexpectedResults(olds, nows);
    // A result may stop being null, and an untyped result may get a type.
    const promised = olds.filter(({ type }) => this.#isInput || (type !== "null" && type !== undefined));
    const objects = olds.filter(({ type }) => type === "object");
    return [
      ...changes.map((change) => place + change),
      ...promised.flatMap((variant) => {
        const tag = objects.length > 1 ? tagOf(variant) : undefined;
        const name = variant.type === "object" ? (variant.name ?? place) : place;
        if (!tag) return this.#closest(variant, nows, name);
        const tagged = nows.filter(({ properties }) =>
          variantsOf(properties?.[tag.key] ?? {}, this.#current.types).some((one) => one.const === tag.value),
        );
        return this.#closest(variant, tagged, `${name}(${String(tag.value)})`);
      }),
    ];
  }

  /** Compares a released variant with the current one that differs least. */
  #closest(old: Variant, nows: Variant[], place: string): string[] {
    const [fewest] = nows
      .filter((now) => includes(now, old) || (!this.#isInput && includes(old, now)))
      .map((now) => this.#variants(old, now, place))
      .sort((a, b) => a.length - b.length);
    return fewest ?? [`${place}: no longer ${this.#isInput ? "accepts" : "returns"} ${nameOf(old)}`];
  }

  #variants(old: Variant, now: Variant, place: string): string[] {
    const key =
      old.name !== undefined && (old.type === "object" || old.type === "array") && JSON.stringify([old, now]);
    const known = key && this.#known.get(key);
    if (known) return known;
    if (key) this.#known.set(key, []);
    const breaks = [
      ...(this.#isInput ? tighterLimits(old, now).map((change) => `${place}: ${change}`) : []),
      ...(old.type === "object" ? this.#objects(old, now, place) : []),
      ...(old.type === "array" ? this.#arrays(old, now, place) : []),
    ];
    if (key) this.#known.set(key, breaks);
    return breaks;
  }

  #objects(old: Variant, now: Variant, place: string): string[] {
    const others = typeof now.additionalProperties === "object" ? now.additionalProperties : undefined;
    const breaks = Object.entries(old.properties ?? {}).flatMap(([key, field]) =>
      this.schemas(field, now.properties?.[key] ?? others, `${place} > ${key}`),
    );
    if (typeof old.additionalProperties === "object")
      breaks.push(...this.schemas(old.additionalProperties, others, `${place} > *`));
    if (!this.#isInput) {
      const optional = without(old.required, now.required).filter((key) => now.properties?.[key] ?? others);
      return [...breaks, ...optional.map((key) => `${place} > ${key}: now optional`)];
    }
    return [
      ...breaks,
      ...without(now.required, old.required).map((key) => `${place} > ${key}: now required`),
      ...this.schemas(old.propertyNames ?? { type: "string" }, now.propertyNames ?? {}, `${place} (keys)`),
    ];
  }

  #arrays(old: Variant, now: Variant, place: string): string[] {
    if (old.maxItems === 0) return [];
    if (now.maxItems === 0) return [`${place}: now always empty`];
    const [olds, nows] = [itemsOf(old), itemsOf(now)];
    return Array.from({ length: Math.max(olds.length, nows.length) }, (_, index) =>
      this.schemas(olds[index] ?? olds[0] ?? {}, nows[index] ?? nows[0], `${place}[]`),
    ).flat();
  }
}

function changedDefault(old: Schema, now: Schema): string[] {
  if (old.default === undefined || isDeepStrictEqual(old.default, now.default)) return [];
  return [
    `: default changed from ${JSON.stringify(old.default)} to ${JSON.stringify(now.default) ?? "none"}`,
  ];
}

/** A result may get new enum values and new kinds of objects, but no new type, and no object without the common fields. */
function unexpectedResults(olds: Variant[], nows: Variant[]): string[] {
  const types = nows.filter((now) => !olds.some((old) => includesType(old, now)));
  const [before, after] = [olds, nows].map((all) => all.filter(({ type }) => type === "object")) as [
    Variant[],
    Variant[],
  ];
  const lost = after.length > before.length ? without(commonFields(before), commonFields(after)) : [];
  return [
    ...types.map(({ type = "any value" }) => `: can now be ${type}`),
    ...lost.map((key) => ` > ${key}: now optional`),
  ];
}

const commonFields = (objects: Variant[]): string[] =>
  (objects[0]?.required ?? []).filter((key) => objects.every(({ required }) => required?.includes(key)));

/** The field that identifies an object in a union, such as the type of a resource. */
function tagOf({ properties = {} }: Variant): { key: string; value: unknown } | undefined {
  return Object.entries(properties)
    .map(([key, field]) => ({ key, value: field.enum?.length === 1 ? field.enum[0] : field.const }))
    .find(({ value }) => typeof value === "string");
}

const includesType = (wide: Variant, narrow: Variant): boolean =>
  wide.type === undefined ||
  wide.type === narrow.type ||
  (wide.type === "number" && narrow.type === "integer");

const includes = (wide: Variant, narrow: Variant): boolean =>
  includesType(wide, narrow) && (wide.const === undefined || wide.const === narrow.const);

function nameOf({ type = "value", const: value }: Variant): string {
  return JSON.stringify(value) ?? (type === "null" ? type : `any ${type}`);
}

const itemsOf = ({ prefixItems, items }: Variant): Schema[] =>
  prefixItems ?? (typeof items === "object" ? [items].flat() : [{}]);

const without = (keys: string[] = [], others: string[] = []): string[] =>
  keys.filter((key) => !others.includes(key));
