/** The values of the form for a new service. */
import { type Answers, type FenceKind, type FencingAnswers, fenceQuestions } from "@bulkhead/core/proposal";

export interface ServiceValues extends Omit<Answers, "fencing"> {
  fencing: FenceKind | "watchdog";
  device: Record<string, string | boolean | undefined>;
}

export function fencingOf({ fencing: kind, device, machines }: ServiceValues): FencingAnswers | null {
  if (kind === "watchdog") return null;
  const values = fenceQuestions(kind, machines).map(({ key }): [string, string] => [
    key,
    String(device[key] || ""),
  ]);
  return { kind, values: Object.fromEntries(values) };
}
