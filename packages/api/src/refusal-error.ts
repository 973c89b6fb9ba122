/** Transports refusals through tRPC errors. */
import { type Refusal, refusalLine } from "@bulkhead/core/fleet";
import { TRPCError } from "@trpc/server";

/** Carries refusals as the cause of a TRPCError, from which `errorFormatter` extracts them. */
export class RefusalError extends Error {
  readonly refusals: readonly Refusal[];

  constructor(refusals: readonly Refusal[]) {
    super(refusals.map(refusalLine).join("\n"));
    this.name = "RefusalError";
    this.refusals = refusals;
  }
}

/** Throws 403 with the refusal as data. */
export function forbid(refusal: Refusal): never {
  throw refusedWith("FORBIDDEN", [refusal]);
}

export function refusedWith(code: TRPCError["code"], refusals: readonly Refusal[]): TRPCError {
  const cause = new RefusalError(refusals);
  return new TRPCError({ code, message: cause.message, cause });
}
