/** The fence device of a new pair, with a test that switches nothing. */
import type { Machine } from "@bulkhead/core/draft/machines";
import { isSameJson } from "@bulkhead/core/fleet";
import {
  canFenceWith,
  fenceForms,
  fenceKinds,
  fenceQuestions,
  fenceTestText,
  haveWatchdogs,
  type Site,
} from "@bulkhead/core/proposal";
import { State } from "@bulkhead/ui/state.tsx";
import { useMutation } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { useFormContext } from "react-hook-form";
import { ActionButton } from "../actions/action-button.tsx";
import { ErrorNotice } from "../api/error-notice.tsx";
import { useTRPC } from "../api/trpc.ts";
import { FieldRow, FormCheckbox, FormSelect, FormText } from "../forms/fields.tsx";
import { fencingOf, type ServiceValues } from "./values.ts";

export function FencingStep({ site, nodes }: { site: Site; nodes: readonly Machine[] }): ReactNode {
  const fencing = fencingOf(useFormContext<ServiceValues>().watch());
  const test = useMutation(useTRPC().nodes.testFencing.mutationOptions());
  const [first = "", second = ""] = nodes.map(({ name }) => name);
  const hasWatchdogs = haveWatchdogs(nodes);
  const results = isSameJson(test.variables?.fencing, fencing) ? test.data : [];
  return (
    <>
      <FormSelect<ServiceValues>
        name="fencing"
        label="What can reset these machines?"
        help={`Before a takeover, a failed node must be reset. If the device fails too, ${hasWatchdogs ? "the node's watchdog does that" : "the takeover waits for you, because the nodes have no watchdog"}.`}
        options={[
          ...fenceKinds
            .filter((kind) => canFenceWith(site, [first, second], kind))
            .map((value) => ({ value, text: fenceForms[value].title })),
          { value: "watchdog", text: "Only their watchdogs", isDisabled: !hasWatchdogs },
        ]}
      />
      {fencing ? (
        <>
          <FieldRow>
            {fenceQuestions(fencing.kind, [first, second]).map(({ key, title, kind }) =>
              kind === "flag" ? (
                <div key={key} className="self-end pb-2">
                  <FormCheckbox name={`device.${key}`} label={title} />
                </div>
              ) : (
                <FormText
                  key={key}
                  name={`device.${key}`}
                  label={title}
                  mono
                  {...(kind === "password" && { type: "password", autoComplete: "new-password" })}
                />
              ),
            )}
          </FieldRow>
          <div className="flex items-start gap-4">
            <ActionButton
              needs="deploy"
              disabled={test.isPending}
              onClick={() => test.mutate({ nodes: [first, second], fencing })}
            >
              {test.isPending ? "Testing" : "Test"}
            </ActionButton>
            <div role="status" className="grid min-w-0 gap-1 self-center text-dense wrap-anywhere">
              {results?.length ? (
                results.map((result) => (
                  <State
                    key={result.node}
                    role={result.works ? "ok" : "bad"}
                    word={fenceTestText(result)}
                    className="whitespace-normal!"
                  />
                ))
              ) : (
                <span className="text-muted">Each node asks the device whether the other one is on.</span>
              )}
            </div>
          </div>
          <ErrorNotice error={test.error} />
        </>
      ) : null}
    </>
  );
}
