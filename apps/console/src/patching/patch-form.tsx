/** The options of a patch run, or of maintenance on one machine. */
import {
  defaultSettings,
  type PatchRequest,
  scriptDirectory,
  scriptNameHint,
  scriptNamePattern,
} from "@bulkhead/core/patching/request";
import { ChoiceField, TextField } from "@bulkhead/ui/field.tsx";
import { Targets } from "../jobs/targets.tsx";
import { Timeouts } from "../jobs/timeouts.tsx";

/** The form's fields as typed. Times are local. */
export interface PatchForm
  extends Pick<
    PatchRequest,
    "targets" | "update" | "reboot" | "drainTimeoutS" | "updateTimeoutS" | "healthTimeoutS"
  > {
  script: string;
  reason: string;
  startAt: string;
  endAt: string;
}

export function newForm(targets: string[], update: PatchRequest["update"]): PatchForm {
  const { reboot, drainTimeoutS, updateTimeoutS, healthTimeoutS } = defaultSettings;
  return {
    targets,
    update,
    reboot,
    script: "",
    reason: "",
    startAt: "",
    endAt: "",
    drainTimeoutS,
    updateTimeoutS,
    healthTimeoutS,
  };
}

export function requestOf(form: PatchForm): PatchRequest {
  const { targets, update, reboot, drainTimeoutS, updateTimeoutS, healthTimeoutS } = form;
  const time = (text: string): number | null => (text === "" ? null : new Date(text).getTime());
  return {
    targets,
    update,
    reboot,
    script: update === "script" ? form.script.trim() : null,
    reason: form.reason.trim() || null,
    startAt: time(form.startAt),
    endAt: time(form.endAt),
    drainTimeoutS,
    updateTimeoutS,
    healthTimeoutS,
  };
}

export function scriptError({ update, script }: PatchForm): string | null {
  return update === "script" && script !== "" && !scriptNamePattern.test(script.trim())
    ? scriptNameHint
    : null;
}

const updateLabels = {
  packages: "Upgrade all packages",
  script: "Run a script on each machine",
  none: "Install nothing",
};
const rebootLabels = { "if-needed": "If needed", always: "Always", never: "Never" };

interface FieldsProps {
  form: PatchForm;
  /** The clusters and pairs to choose from. Null if the target is fixed. */
  choices: readonly string[] | null;
  onChange: (change: Partial<PatchForm>) => void;
}

export function PatchFields({ form, choices, onChange }: FieldsProps) {
  const isManual = form.update === "manual";
  const zone = Intl.DateTimeFormat().resolvedOptions().timeZone;
  const text = (name: "script" | "reason" | "startAt" | "endAt") => ({
    value: form[name],
    onChange: ({ target }: { target: { value: string } }) => onChange({ [name]: target.value }),
  });
  const { drainTimeoutS, updateTimeoutS, healthTimeoutS } = form;
  return (
    <>
      {choices ? <Targets choices={choices} targets={form.targets} onChange={onChange} /> : null}
      {isManual ? null : (
        <div className="grid gap-4 sm:grid-cols-2">
          <Choice
            label="Update"
            labels={updateLabels}
            value={form.update}
            onChange={(update) => onChange({ update })}
          />
          <Choice
            label="Reboot"
            labels={rebootLabels}
            value={form.reboot}
            onChange={(reboot) => onChange({ reboot })}
          />
        </div>
      )}
      {form.update === "script" ? (
        <TextField
          label="Script"
          help={`The name of a file in ${scriptDirectory}. It runs as root.`}
          error={scriptError(form)}
          mono
          required
          {...text("script")}
        />
      ) : null}
      <div className="grid items-start gap-4 sm:grid-cols-2">
        {isManual ? null : (
          <TextField
            label={`Start (${zone})`}
            help="Leave empty to start now."
            type="datetime-local"
            {...text("startAt")}
          />
        )}
        <TextField
          label={`End (${zone})`}
          help={
            isManual
              ? "Alerts resume then. The default is in 4 hours."
              : "No machine is taken after this time. The plan shows the default."
          }
          type="datetime-local"
          {...text("endAt")}
        />
      </div>
      <TextField label="Reason (optional)" help="Shown to other users." maxLength={100} {...text("reason")} />
      <Timeouts
        seconds={{ drainTimeoutS, healthTimeoutS, ...(!isManual && { updateTimeoutS }) }}
        onChange={onChange}
      />
    </>
  );
}

function Choice<T extends string>(props: {
  label: string;
  labels: Record<T, string>;
  value: string;
  onChange: (value: T) => void;
}) {
  return (
    <ChoiceField
      label={props.label}
      value={props.value}
      onChange={({ target }) => props.onChange(target.value as T)}
    >
      {Object.entries<string>(props.labels).map(([value, label]) => (
        <option key={value} value={value}>
          {label}
        </option>
      ))}
    </ChoiceField>
  );
}
