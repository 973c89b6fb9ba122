/** The timing section of the pair form: a preset, or a token timeout. */

import { type Machine, timersFor } from "@bulkhead/core/draft/machines";
import { timingPresets } from "@bulkhead/core/mscs";
import { useFormContext } from "react-hook-form";
import { FormSection, FormSelect } from "../../forms/fields.tsx";
import { SettingFields } from "../../forms/setting-field.tsx";
import { useSuggestion } from "../../forms/use-suggestion.ts";
import { type PairValues, tokenSettings } from "./pair-values.ts";

const titles: Record<keyof typeof timingPresets, string> = {
  metal: "Physical servers",
  virtual: "Virtual machines",
  liveMigration: "Virtual machines with live migration or snapshots",
};

const options = (Object.keys(titles) as (keyof typeof titles)[]).map((value) => ({
  value,
  text: `${titles[value]} (${timingPresets[value] / 1000} s)`,
}));

export function TimingSection({ nodes, isNew }: { nodes: readonly Machine[]; isNew: boolean }) {
  const timing = useFormContext<PairValues>().watch("timing");
  const { preset } = timersFor(nodes).pair;
  useSuggestion("timing", isNew ? preset : null);
  return (
    <FormSection
      title="Failure detection"
      note="A node that is silent for too long counts as lost. A longer timeout tolerates longer pauses, but delays a failover."
    >
      <FormSelect<PairValues>
        name="timing"
        label="Timing"
        help={nodes.length === 2 ? `Recommended for these nodes: ${titles[preset].toLowerCase()}.` : null}
        options={[...options, { value: "", text: "Custom" }]}
      />
      {timing === "" ? <SettingFields fields={tokenSettings} /> : null}
    </FormSection>
  );
}
