/** The watchdog in the pair form. A new pair gets it as the second level if its fence devices share their node's power. */

import type { Machine } from "@bulkhead/core/draft/machines";
import { formatList } from "@bulkhead/core/fleet";
import {
  allShareNodePower,
  defaultWatchdogDevice,
  fencingFields,
  sharedPowerReason,
} from "@bulkhead/core/mscs";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { useFormContext } from "react-hook-form";
import { FormCheckbox, FormText } from "../../forms/fields.tsx";
import { useSuggestion } from "../../forms/use-suggestion.ts";
import { validateField } from "../../forms/validators.ts";
import type { PairValues } from "./pair-values.ts";

const [, , , , watchdogField, watchdogDeviceField] = fencingFields;

export function WatchdogFields({ nodes, isNew }: { nodes: readonly Machine[]; isNew: boolean }) {
  const { watch } = useFormContext<PairValues>();
  const [devices, hasWatchdog, witness] = watch(["fenceDevices", "hasWatchdog", "witness"]);
  const isNeeded = allShareNodePower(devices.map(({ agent }) => agent.trim()).filter(Boolean));
  const missing = missingForWatchdog(nodes, witness);
  useSuggestion("hasWatchdog", isNew ? isNeeded && missing.length === 0 : null);
  const needs = missing.length > 0 ? `Watchdog fencing needs ${missing.join(", and ")}.` : null;
  return (
    <>
      <FormCheckbox<PairValues> name="hasWatchdog" label={watchdogField.title} help={watchdogField.help} />
      {hasWatchdog ? (
        <FormText<PairValues>
          name="watchdogDevice"
          label={watchdogDeviceField.title}
          mono
          help={`${watchdogDeviceField.help} Leave empty for ${defaultWatchdogDevice}.`}
          validate={(text) => validateField(watchdogDeviceField, text)}
        />
      ) : null}
      {hasWatchdog && needs ? (
        <Notice role="warn" title="This cannot be deployed yet">
          {needs}
        </Notice>
      ) : null}
      {isNeeded && !hasWatchdog ? (
        <Notice role="warn" title="The pair will not fail over if a server loses power">
          {sharedPowerReason} Turn on watchdog fencing, or add a fallback device such as a switched PDU.{" "}
          {needs}
        </Notice>
      ) : null}
    </>
  );
}

function missingForWatchdog(nodes: readonly Machine[], witness: string): string[] {
  const onNodes = (what: string, fact: "hasWatchdog" | "hasSbd"): string[] => {
    const names = nodes.filter(({ platform }) => platform?.[fact] === false).map(({ name }) => name);
    return names.length > 0 ? [`${what} on ${formatList(names)}`] : [];
  };
  return [
    ...(witness === "" ? ["a witness"] : []),
    ...onNodes("a watchdog device", "hasWatchdog"),
    ...onNodes("the package sbd", "hasSbd"),
  ];
}
