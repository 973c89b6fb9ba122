/** Reads the public interface from the checkout's source. */
import path from "node:path";
import { run } from "../lib/run.ts";
import type { CommandSyntax } from "./commands.ts";
import type { Schema } from "./schema.ts";

interface Body {
  required?: boolean;
  content?: { "application/json": { schema: Schema } };
}

export interface ApiOperation {
  operationId: string;
  parameters?: { name: string; required: boolean; schema: Schema }[];
  requestBody?: Body;
  responses: Record<string, Body>;
}

/** Each member is a file in `current`. */
export interface PublicInterface {
  openapi: {
    servers: { url: string }[];
    paths: Record<string, Record<string, ApiOperation>>;
    components: { schemas: Record<string, Schema>; responses: Record<string, Body> };
  };
  fleet: Schema;
  commands: Record<string, CommandSyntax>;
  problems: string[];
  metrics: Record<string, { type: string; labels: string[] }>;
}

export async function describeInterface(): Promise<PublicInterface> {
  const program = path.join(import.meta.dirname, "describe-program.ts");
  return JSON.parse(await run(process.execPath, [program])) as PublicInterface;
}
