/**
 * The vocabulary of the fleet file's schema. The parser, writer, wire format, plan differences, agent gating, reference and forms are
 * derived from it. It is plain data instead of zod, so that the console and the command line can use it without loading zod.
 *
 * A setting has up to three forms: as written in the file, its value in the intent, and its value in a policy. The first two differ
 * where there is a `codec`, the last two where a field `isCompiled`.
 *
 * Unless a field `isCompiled`, its `title`, `unit`, `text` and `empty` appear in plan changes, and so in the plan hash.
 */
import type { NameKind } from "../names.ts";
import { type Message, render } from "../text/message.ts";

export type FieldKind =
  | "text"
  | "path"
  | "cidr"
  | "interface"
  | "hostName"
  | "port"
  | "number"
  | "flag"
  | "choice"
  /** The name of a node. */
  | "node"
  /** The name of another resource of the group. */
  | "resource"
  /** A map of strings. */
  | "parameters"
  /** A list of node names, or of group, resource or class names. */
  | "nodes"
  | "names"
  /** A list of `item`, exactly two of them, or a map of them by name. */
  | "list"
  | "pair"
  | "map"
  /** An object with `fields`. */
  | "object"
  /** One of `options`, of which at most one is a list and one an object. */
  | "either"
  /** One of `options`: objects whose first field is their `type`. */
  | "variants"
  /** Always refused, with `error`. */
  | "never";

/** An error in a written value. `path` leads from that value to the invalid part. */
export type FieldError = { message: string; fix?: string } & (
  | { path?: never; about?: never }
  /** An error at a member depends on more than that member's value, so `about` has its code and those other values. */
  | { path: (string | number)[]; about: string[] }
);

/** Converts between the written form and the value in the intent. `parent` is the object that contains the field. */
interface Codec {
  read(written: unknown, parent: object): unknown;
  write(value: unknown, parent: object): unknown;
}

/** The type of a value, at any depth. */
export interface Shape {
  kind: FieldKind;
  choices?: readonly string[];
  range?: readonly [number, number];
  /** The unit of a number: s, ms, min or h. */
  unit?: string;
  /** Without this, numbers must be integers. */
  hasFractions?: true;
  /** The minimum and maximum number of characters in a string, or of items in a list. */
  length?: readonly [number, number];
  /** The pattern that a string must match, and the error message if it does not. */
  pattern?: { source: string; says: string };
  item?: Shape;
  /** The kind of name that a map uses as keys, or that a list of names holds. */
  key?: NameKind;
  fields?: readonly Field[];
  /** The plural noun for this shape, such as "port rules". It is part of the feature names that agents report, so it never changes. */
  plural?: string;
  options?: readonly Shape[];
  /** Null is a valid value, in the file or in `stored`. */
  isNullable?: true;
  /** The error message for a value of the wrong type. */
  error?: string;
  /** The error message for a value below `range` or `length`. */
  belowMin?: string;
  /** Checks the written value, once it has the right type. A check that has only one sentence states it in place. */
  check?(written: unknown): (Message<FieldError> | FieldError)[];
  codec?: Codec;
  /** The shape on the wire, where a codec or wider limits make it differ. */
  stored?: Shape;
  /** A plan that uses this field, option or type needs agents of at least this level (`agent-level.ts`). */
  minAgentLevel?: number;
  /** The allowed values, for the reference, where the kind does not describe them. */
  values?: string;
}

/** A named member of an object. Tables list fields in the order in which `bulkhead export` writes them. */
export interface Field extends Shape {
  name: string;
  /**
   * Omitted from the intent and the policy while it has its default. Every new field needs this, so that stored plans keep their hashes,
   * and older agents can read the policies that don't use it.
   */
  isSparse?: true;
  title: string;
  /** The help text that is shown below the field. */
  help: string;
  /** The default, as written. Null with `isRequired` false: the value is null, or empty for parameters, nodes and names. */
  fallback: string | number | boolean | object | null;
  isRequired: boolean;
  /** A default that depends on earlier fields of the same object. */
  usual?(parent: object): number;
  /** The default, for the reference, where `fallback` does not describe it. */
  defaultText?: string;
  /** `bulkhead export` writes it even if it has its default. */
  isAlwaysWritten?: true;
  /** The codec returns an object with these keys, which replace the field in its parent. */
  storedAs?: readonly string[];
  /** The planner converts or drops it, so the policy's schema and the plan's sentences describe the result themselves. */
  isCompiled?: true;
  /** Formats the value for plans and displays. */
  text?(value: unknown): string;
  /** The text that is shown for null or an empty value. */
  empty?: string;
}

export function fieldErrors({ check }: Shape, written: unknown): FieldError[] {
  return (check?.(written) ?? []).map((error) => ("code" in error ? render(error) : error));
}

/** The strings that these kinds accept. Linux limits interface names to 15 characters (IFNAMSIZ). */
export const textPatterns: { path: RegExp; interface: RegExp } & Partial<Record<FieldKind, RegExp>> = {
  path: /^\/[^\0\n"'`$\\]*$/,
  interface: /^[a-zA-Z0-9_.@-]{1,15}$/,
};

export const required = { fallback: null, isRequired: true } as const;
export const optional = { fallback: null, isRequired: false } as const;

// @__NO_SIDE_EFFECTS__
export function defaultsTo<const Written extends Field["fallback"]>(fallback: Written) {
  return { fallback, isRequired: false } as const;
}

type ShapeValue<S> = S extends { codec: { read(...written: never[]): infer Value } }
  ? Value
  : S extends { fields: infer Fields extends readonly Field[] }
    ? IntentOf<Fields>
    : S extends { kind: infer Kind extends keyof Collections<unknown>; item: infer Item }
      ? Collections<ShapeValue<Item>>[Kind]
      : S extends { choices: readonly (infer Choice)[] }
        ? Choice
        : S extends { kind: infer Kind extends keyof Simple }
          ? Simple[Kind]
          : S extends { options: readonly (infer Option)[] }
            ? ShapeValue<Option>
            : string;

interface Collections<Item> {
  list: Item[];
  pair: [Item, Item];
  map: Record<string, Item>;
}

interface Simple {
  flag: boolean;
  number: number;
  port: number;
  parameters: Record<string, string>;
  nodes: string[];
  names: string[];
}

type NeverNull = { isRequired: true } | { usual: unknown } | { kind: "parameters" | "nodes" | "names" };
type FieldValue<F> =
  ShapeValue<F> | (F extends NeverNull ? never : F extends { fallback: null } ? null : never);

/** Fields that are absent while they have their default. */
type Sparse<F> = F extends { isSparse: true } ? F : undefined extends ShapeValue<F> ? F : never;
type Spread = { storedAs: readonly string[] };

/** The intersection of what the spread fields store. */
type SpreadValues<F> = (F extends Spread ? (value: ShapeValue<F>) => void : never) extends (
  value: infer All,
) => void
  ? All
  : unknown;

type Members<F extends Field> = {
  [Each in Exclude<F, Spread | Sparse<F>> as Each["name"]]: FieldValue<Each>;
} & {
  [Each in Extract<F, Sparse<F>> as Each["name"]]?: Exclude<ShapeValue<Each>, undefined>;
} & SpreadValues<F>;

/** The intent's type for these fields. */
export type IntentOf<Fields extends readonly Field[]> = Members<Fields[number]>;

/** The values that the intent and the policy share. */
export type ValuesOf<Fields extends readonly Field[]> = Members<
  Exclude<Fields[number], { isCompiled: true }>
>;

/** The named fields, in the order of the names. */
export function onlyFields<F extends Field, Name extends F["name"]>(
  fields: readonly F[],
  ...names: Name[]
): Extract<F, { name: Name }>[] {
  const named = names.flatMap((name) => fields.filter((field) => field.name === name));
  return named as Extract<F, { name: Name }>[];
}

/** The fields that are copied unchanged from the intent into a policy, except the named ones. */
export function policyFields<F extends Field, Name extends F["name"] = never>(
  fields: readonly F[],
  ...except: Name[]
): Exclude<F, { name: Name } | { isCompiled: true }>[] {
  const kept = fields.filter(({ name, isCompiled }) => !isCompiled && !except.includes(name as Name));
  return kept as Exclude<F, { name: Name } | { isCompiled: true }>[];
}
