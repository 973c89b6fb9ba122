/** Reads from the source what the running router doesn't have: each procedure's doc comment and the type of its result. */
import { fileURLToPath } from "node:url";
import { API, type Symbol as Declaration, SymbolFlags, type Type } from "typescript/sync";
import type { JsonSchema, Operation } from "../json/operations.ts";
import { TypeSchemas } from "./type-schemas.ts";

interface RouterTypes {
  procedures: { operation: Operation; comment: string; result: JsonSchema }[];
  error: JsonSchema;
  components: Record<string, JsonSchema>;
}

const pathOf = (relative: string): string => fileURLToPath(new URL(relative, import.meta.url));

export function readRouterTypes(operations: readonly Operation[]): RouterTypes {
  const config = pathOf("../../tsconfig.json");
  const compiler = new API({ cwd: pathOf("../..") });
  try {
    const project = found(
      compiler.createSnapshot({ openProjects: [config] }).getConfiguredProject(config),
      config,
    );
    const { checker, program } = project;
    const exportsOf = (file: string): readonly Declaration[] => {
      const module = checker.getSymbolAtLocation(found(program.getSourceFile(pathOf(file)), file));
      return checker.getExportsOfModule(found(module, file));
    };
    const exported = (file: string, name: string): Declaration =>
      found(
        exportsOf(file).find((symbol) => symbol.name === name),
        name,
      );
    const typeOf = (symbol: Declaration): Type => found(checker.getTypeOfSymbol(symbol), symbol.name);
    const member = (symbol: Declaration, name: string): Declaration =>
      found(checker.getPropertyOfType(typeOf(symbol), name), name);
    const router = exported("../router.ts", "appRouter");
    const aliases = ["fleet", "wlbs", "mscs"]
      .flatMap((part) => exportsOf(import.meta.resolve(`@bulkhead/core/${part}`)))
      .filter(({ flags }) => flags & SymbolFlags.TypeAlias);
    const schemas = new TypeSchemas(checker, aliases);
    const procedures = operations.map((operation) => {
      const procedure = operation.name.split(".").reduce(member, router);
      const output = typeOf(["_def", "$types", "output"].reduce(member, procedure));
      try {
        const comment = checker.getDocumentationCommentOfSymbol(procedure);
        return { operation, comment, result: schemas.of(output) };
      } catch (cause) {
        throw new Error(`The result of ${operation.name} must be plain JSON data.`, { cause });
      }
    });
    const error = schemas.of(checker.getDeclaredTypeOfSymbol(exported("../json/call.ts", "ApiError")));
    const sorted = Object.entries(schemas.components).sort(([a], [b]) => (a < b ? -1 : 1));
    return { procedures, error, components: Object.fromEntries(sorted) };
  } finally {
    compiler.close();
  }
}

function found<T>(value: T | undefined, name: string): T {
  if (value === undefined) throw new Error(`The compiler did not find ${name}.`);
  return value;
}
