/** Calls a procedure with plain JSON. It runs the same middleware and error formatter as a call to `/trpc`. */
import type { Refusal } from "@bulkhead/core/fleet";
import { callTRPCProcedure, getTRPCErrorFromUnknown, getTRPCErrorShape } from "@trpc/server";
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
  let input: unknown;
  try {
    ctx = await request.context();
    // The procedure responds with 401 before it asks for the input.
    const isAdmitted = ctx.actor !== null || access === "public";
    input = isAdmitted ? readInput(operation.inputSchema(), request) : undefined;
    const call = { path, type, ctx, signal: request.signal, getRawInput: async () => input, batchIndex: 0 };
    const result: unknown = await callTRPCProcedure({ router: appRouter, ...call });
    return { status: 200, body: await stringifyInTurns(result ?? null) };
  } catch (thrown) {
    const error = getTRPCErrorFromUnknown(thrown);
    const config = appRouter._def._config;
    const { message, data } = getTRPCErrorShape({ config, error, type, path, input, ctx });
    const { refusals, issues } = data;
    const body: ApiError = { message, ...(refusals.length > 0 && { refusals }), ...(issues && { issues }) };
    const fault = error.code === "INTERNAL_SERVER_ERROR" ? (error.cause ?? error) : undefined;
    return { status: data.httpStatus, body: JSON.stringify(body), fault };
  }
}
