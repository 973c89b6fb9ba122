/** For tests that expect no internal error: it is thrown instead of becoming a problem. */
import type { Failures } from "../base/failures.ts";

export const noFailures: Pick<Failures, "guard"> = { guard: (_task, work) => work() };
