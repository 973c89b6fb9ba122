/** The schema of a worker: a systemd service or timer that runs on one host of a cluster. */
import {
  defaultsTo,
  type Field,
  type FieldError,
  isWorkerUnit,
  optional,
  required,
  type Shape,
  usesField,
} from "../fleet/index.ts";

/** In a planned handover, a unit that has no time limit of its own may take this long to finish its work. */
export const workerFinishMaxMs = 3_600_000;

export const workerFields = [
  {
    name: "unit",
    title: "Unit",
    help: "The systemd service or timer that runs on one host at a time. Install it on every host.",
    kind: "text",
    check: checkUnit,
    values: "the name of a systemd service or timer, such as `jobs.service`",
    ...required,
  },
  {
    name: "priorities",
    title: "Priorities",
    help: "When the worker needs a host, it goes to the running host with the lowest number.",
    kind: "map",
    key: "node",
    item: { kind: "number", range: [1, 32] },
    ...optional,
    empty: "the host IDs",
    isCompiled: true,
  },
  {
    name: "failback",
    title: "Failback",
    help: "The worker moves back to a higher-priority host when that host returns. If off, it stays until its host fails or drains.",
    kind: "flag",
    ...defaultsTo(false),
  },
  {
    name: "stopTimeoutS",
    title: "Stop timeout",
    help: "How long the unit may take to stop if its host is cut off or stopped. After a host fails, the next host also waits this long. A drain or move allows the unit's own TimeoutStopSec instead.",
    kind: "number",
    range: [1, 3600],
    unit: "s",
    ...defaultsTo(5),
  },
  usesField,
] as const satisfies readonly Field[];

export const workerShape = {
  kind: "object",
  plural: "workers",
  fields: workerFields,
} as const satisfies Shape;

function checkUnit(text: string): FieldError[] {
  if (isWorkerUnit(text)) return [];
  const fix = "Name a service or timer of your application, for example jobs.service or cleanup.timer.";
  return [{ message: `${JSON.stringify(text)} cannot be the systemd unit of a worker`, fix }];
}
