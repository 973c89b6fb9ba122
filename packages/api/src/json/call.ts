/** Calls a procedure with plain JSON. It runs the same middleware and error formatter as a call to `/trpc`. */
import type { Refusal } from "@bulkhead/core/fleet";
import { callTRPCProcedure, getTRPCErrorFromUnknown, getTRPCErrorShape } from "@trpc/server";
import * as z from "zod";
import type { ApiContext } from "../context.ts";
import { appRouter } from "../router.ts";
import { type RawInput, readInput } from "./input.ts";
import type { Operation } from "./operations.ts";
import { stringifyInTurns } from "./stringify.ts";

/**
 * The body of every response with status 400 or higher.
 * @public Read by the generator of the OpenAPI description.
 */
export interface ApiError {
  message: string;
  /** Present if Bulkhead's rules refused the request. */
  refusals?: Refusal[];
  /** Present if values are invalid. `path` names the field, such as `order.verb`. */
  issues?: { path: string; message: string }[];
}

interface JsonRequest extends RawInput {
  context(): Promise<ApiContext>;
  signal: AbortSignal;
}

interface JsonResponse {
  status: number;
  body: string;
  /** The cause of an internal error, for the log. */
  fault?: unknown;
}

export async function callOperation(operation: Operation, request: JsonRequest): Promise<JsonResponse> {
  const { name: path, type, access } = operation;
  let ctx: ApiContext | undefined;
  try {
    ctx = await request.context();
    // The procedure responds with 401 before it asks for the input.
    const isAdmitted = ctx.actor !== null || access === "public";
    const input = isAdmitted ? readInput(operation.inputSchema(), request) : undefined;
    const call = { path, type, ctx, signal: request.signal, getRawInput: async () => input, batchIndex: 0 };
    const result: unknown = await callTRPCProcedure({ router: appRouter, ...call });
    return { status: 200, body: await stringifyInTurns(result ?? null) };
  } catch (thrown) {
    const error = getTRPCErrorFromUnknown(thrown);
    const config = appRouter._def._config;
    const { message, data } = getTRPCErrorShape({ config, error, type, path, input: undefined, ctx });
    const body: ApiError =
      error.code === "BAD_REQUEST" && error.cause instanceof z.core.$ZodError
        ? invalidInput(error.cause)
        : { message, ...(data.refusals.length > 0 && { refusals: data.refusals }) };
    const fault = error.code === "INTERNAL_SERVER_ERROR" ? (error.cause ?? error) : undefined;
    return { status: data.httpStatus, body: JSON.stringify(body), fault };
  }
}

function invalidInput(error: z.core.$ZodError): ApiError {
  const issues = error.issues.map(({ path, message }) => ({ path: path.join("."), message }));
  const lines = issues.map(({ path, message }) => (path === "" ? message : `${path}: ${message}`));
  return { message: lines.join("\n"), issues };
}
