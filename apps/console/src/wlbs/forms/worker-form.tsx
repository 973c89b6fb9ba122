/** The form for a worker. */

import { rulesOf } from "@bulkhead/core/draft/cluster-edits";
import { keysOfAll, mapAt, type PlainMap, setAt, unlessEmpty } from "@bulkhead/core/draft/plain-data";
import { onlyFields, serviceId } from "@bulkhead/core/fleet";
import { workerFields } from "@bulkhead/core/wlbs";
import type { ReactNode } from "react";
import { useForm } from "react-hook-form";
import { withOutput } from "../../forms/edit.ts";
import { FormLayout } from "../../forms/form-layout.tsx";
import { useOpenedDraft } from "../../forms/form-page.tsx";
import { NameField } from "../../forms/name-field.tsx";
import { SettingFields } from "../../forms/setting-field.tsx";
import { toFileValues, toFormValues } from "../../forms/settings.ts";
import { LoadSection } from "./rule-sections.tsx";
import { prioritiesFile, priorityValues, type RuleValues } from "./rule-values.ts";

type WorkerValues = Pick<RuleValues, "name" | "settings" | "priorities">;

const settingFields = workerFields.filter(({ name }) => name !== "priorities");
const [priorities] = onlyFields(workerFields, "priorities");

/** @param name Null for a new worker. */
export function WorkerForm({ cluster, name }: { cluster: string; name: string | null }): ReactNode {
  const { file } = useOpenedDraft();
  const written = mapAt(file, "wlbs", cluster);
  const workers = mapAt(written, "workers");
  const worker = name === null ? {} : mapAt(workers, name);
  const before: WorkerValues = {
    name: name ?? "",
    // `LoadSection` shows priorities in this mode.
    settings: { ...toFormValues(settingFields, worker), mode: "single" },
    priorities: priorityValues(worker, written),
  };
  const form = useForm<WorkerValues>({ defaultValues: before });
  const parent = ["wlbs", cluster, "workers"];
  const toFile = (values: WorkerValues): PlainMap => ({
    ...toFileValues(settingFields, values.settings),
    priorities: prioritiesFile(values.priorities, written),
  });
  const withWorker = (values: WorkerValues): PlainMap =>
    setAt(
      file,
      parent,
      withOutput(workers, [name ?? values.name], {
        before: name === null ? {} : toFile(before),
        now: toFile(values),
      }),
    );
  const id = serviceId(cluster, name ?? "");
  const removal = {
    label: "Remove worker",
    edit: () => ({
      summary: `Remove worker ${id}`,
      file: setAt(file, parent, unlessEmpty(setAt(workers, [name ?? ""], undefined))),
    }),
    note: "Bulkhead stops the unit. Each host on which it is enabled starts it at its next boot.",
  };
  return (
    <FormLayout
      title={name === null ? "New worker" : `Edit worker ${id}`}
      lead="A worker is a systemd service or timer that runs on one host of the cluster at a time."
      tier="wlbs"
      cluster={cluster}
      form={form}
      renames={name === null ? null : [...parent, name]}
      toEdit={(values) => ({
        summary: name === null ? `Add worker ${values.name} to ${cluster}` : `Change worker ${id}`,
        file: withWorker(values),
      })}
      removal={name === null ? null : removal}
    >
      <NameField parent={parent} name={name} example="jobs" others={keysOfAll(rulesOf(written), workers)} />
      <SettingFields fields={settingFields} />
      <LoadSection hosts={Object.keys(mapAt(written, "hosts"))} note={priorities?.help} />
    </FormLayout>
  );
}
