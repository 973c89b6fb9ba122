/** Converts TypeScript types to JSON Schema, with their doc comments. Existing converters need the API of TypeScript 6 or older. */
import {
  type Checker,
  type Symbol as Declaration,
  SignatureKind,
  SymbolFlags,
  type Type,
  TypeFlags,
} from "typescript/sync";
import type { JsonSchema } from "../json/operations.ts";

/** superjson preserves these on `/trpc`, but JSON does not. */
const notJson = /^(Date|RegExp|Error|(Readonly)?(Map|Set)|Buffer|Uint8Array)$/;

export class TypeSchemas {
  /** The schemas of named types, which all others refer to. */
  readonly components: Record<string, JsonSchema> = {};
  readonly #names = new Map<number, string>();
  readonly #aliases: ReadonlyMap<number, string>;
  readonly #checker: Checker;

  /** `aliases` are names for inferred types, which the compiler doesn't connect with their alias. */
  constructor(checker: Checker, aliases: readonly Declaration[]) {
    this.#aliases = new Map(aliases.map((alias) => [checker.getDeclaredTypeOfSymbol(alias).id, alias.name]));
    this.#checker = checker;
  }

  /** Throws for a type that JSON cannot represent. */
  of(type: Type): JsonSchema {
    let name = this.#names.get(type.id);
    if (name === undefined) {
      const declared = this.#declaredName(type);
      if (declared === undefined) return this.#inline(type);
      name = declared;
      for (let count = 2; name in this.components; count++) name = `${declared}${count}`;
      // Registered first, because a type can contain itself.
      this.#names.set(type.id, name);
      this.components[name] = {};
      this.components[name] = this.#inline(type);
    }
    return { $ref: `#/components/schemas/${name}` };
  }

  #declaredName(type: Type): string | undefined {
    if (type.isClassOrInterface()) return type.getSymbol()?.name;
    if (type.isObjectType() && this.#aliases.has(type.id)) return this.#aliases.get(type.id);
    return type.getAliasTypeArguments().length === 0 ? type.getAliasSymbol()?.name : undefined;
  }

  #inline(type: Type): JsonSchema {
    const checker = this.#checker;
    if (type.flags & (TypeFlags.Any | TypeFlags.Unknown)) return {};
    if (type.flags & TypeFlags.Never) return { not: {} };
    if (type.flags & (TypeFlags.Null | TypeFlags.VoidLike)) return { type: "null" };
    if (type.flags & TypeFlags.Boolean) return { type: "boolean" };
    if (type.isBooleanLiteralType())
      return { type: "boolean", enum: [checker.typeToString(type) === "true"] };
    if (type.isStringLiteralType()) return { type: "string", enum: [type.value] };
    if (type.isNumberLiteralType()) return { type: "number", enum: [type.value] };
    // The symbol is that of `ProgramOutput`, which is always a string.
    if (type.flags & (TypeFlags.StringLike | TypeFlags.UniqueESSymbol)) return { type: "string" };
    if (type.flags & TypeFlags.NumberLike) return { type: "number" };
    if (type.isUnionType()) return this.#union(type.getTypes());
    if (type.isTypeReference() && checker.isArrayLikeType(type)) {
      const items = checker.getTypeArguments(type);
      return items.length === 0
        ? { type: "array", maxItems: 0 }
        : { type: "array", items: this.#union(items) };
    }
    // A branded string or number.
    const primitive = type.isIntersectionType() && type.getTypes().find((part) => !part.isObjectType());
    if (primitive) return this.#inline(primitive);
    const isData = type.isObjectType() || type.isIntersectionType() || type.flags & TypeFlags.NonPrimitive;
    if (!isData || notJson.test(type.getSymbol()?.name ?? ""))
      throw new Error(`JSON cannot represent ${checker.typeToString(type)}`);
    return this.#object(type);
  }

  /** Literals of the same type become one enum. */
  #union(types: readonly Type[]): JsonSchema {
    const options: JsonSchema[] = [];
    for (const schema of types.map((type) => this.of(type))) {
      const sibling = schema.enum && options.find((other) => other.enum && other.type === schema.type);
      if (!sibling) options.push(schema);
      else if (sibling.type === "boolean") delete sibling.enum;
      else sibling.enum?.push(...(schema.enum ?? []));
    }
    // Sorted, because the compiler's order of object types differs from run to run.
    const distinct = [...new Map(options.map((schema) => [JSON.stringify(schema), schema]))]
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([, schema]) => schema);
    return distinct.length > 1 ? { anyOf: distinct } : (distinct[0] ?? { not: {} });
  }

  /** JSON omits undefined values and functions. */
  #isOmitted(type: Type): boolean {
    if (type.flags & (TypeFlags.VoidLike | TypeFlags.Never)) return true;
    return type.isObjectType() && this.#checker.getSignaturesOfType(type, SignatureKind.Call).length > 0;
  }

  #object(type: Type): JsonSchema {
    const checker = this.#checker;
    const properties: Record<string, JsonSchema> = {};
    const required: string[] = [];
    for (const symbol of checker.getPropertiesOfType(type)) {
      const declared = checker.getTypeOfSymbol(symbol) ?? checker.getUnknownType();
      const all = declared.isUnionType() ? declared.getTypes() : [declared];
      const present = all.filter((part) => !this.#isOmitted(part));
      if (present.length === 0) continue;
      const schema = present.length === all.length ? this.of(declared) : this.#union(present);
      const description = checker.getDocumentationCommentOfSymbol(symbol);
      properties[symbol.name] = { ...schema, ...(description && { description }) };
      if (present.length === all.length && !(symbol.flags & SymbolFlags.Optional)) required.push(symbol.name);
    }
    const [index] = checker.getIndexInfosOfType(type);
    return {
      type: "object",
      ...(Object.keys(properties).length > 0 && { properties }),
      ...(required.length > 0 && { required }),
      ...(index && { additionalProperties: this.of(index.valueType) }),
    };
  }
}
