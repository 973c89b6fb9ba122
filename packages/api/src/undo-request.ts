/** A request for a plan that may be an undo. Only `deployments.planUndo` can mark it as one. */
import type { PlanRequest } from "./context.ts";

export interface UndoRequest extends PlanRequest {
  /** The ID of the deployment that the file reverts. */
  undoes?: string;
}
