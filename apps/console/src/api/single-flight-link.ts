/** A tRPC link that gives a mutation the result of an identical one that is under way. A form is disabled only after React has rendered. */
import type { AppRouter } from "@bulkhead/api";
import type { OperationResultObservable, TRPCLink } from "@trpc/client";
import { share, tap } from "@trpc/server/observable";

export const singleFlightLink: TRPCLink<AppRouter> = () => {
  const pending = new Map<string, OperationResultObservable<AppRouter, unknown>>();
  return ({ op, next: send }) => {
    if (op.type !== "mutation") return send(op);
    const key = JSON.stringify([op.path, op.input]);
    const forget = (): void => void pending.delete(key);
    const result = pending.get(key) ?? send(op).pipe(tap({ next: forget, error: forget }), share());
    pending.set(key, result);
    return result;
  };
};
