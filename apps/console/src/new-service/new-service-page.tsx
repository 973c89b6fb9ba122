/** Asks what a service is, on which machines and at which address. Core proposes the rest, and the draft's plan follows. */

import { machinesNamed } from "@bulkhead/core/draft/machines";
import {
  idleMachines,
  likelyKind,
  needsFencing,
  needsWitness,
  proposeService,
  type ServiceKind,
  type Site,
  type SiteTrial,
  serviceKinds,
  siteTrial,
  subnetHint,
  suggestMachines,
  tierOf,
  typedAddress,
  urlToTry,
  whyUnsuited,
} from "@bulkhead/core/proposal";
import { Button } from "@bulkhead/ui/button.tsx";
import { LoadingSkeleton, Page } from "@bulkhead/ui/page.tsx";
import { useMutation, useQuery } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";
import { FormProvider, useForm, useFormContext, useWatch } from "react-hook-form";
import { ActionButton } from "../actions/action-button.tsx";
import { ErrorNotice } from "../api/error-notice.tsx";
import { useTRPC, useTRPCClient } from "../api/trpc.ts";
import { FieldRow, FormCheckbox, FormSelect, FormText } from "../forms/fields.tsx";
import { FormPage, useOpenedDraft } from "../forms/form-page.tsx";
import { MachineCheckboxes, machineOptions } from "../forms/machine-pickers.tsx";
import { useEdits } from "../forms/use-edits.tsx";
import { useSearchParams } from "../navigation.ts";
import { draftPath } from "../paths.ts";
import { AddHost } from "./add-host.tsx";
import { FencingStep } from "./fencing-step.tsx";
import { SiteFields } from "./site-fields.tsx";
import { fencingOf, type ServiceValues } from "./values.ts";

export function NewServicePage(): ReactNode {
  const query = useSearchParams();
  const name = query.get("add");
  return (
    <FormPage>
      {name === null ? <Surveyed /> : <AddHost name={name} cluster={query.get("cluster") ?? undefined} />}
    </FormPage>
  );
}

function Surveyed(): ReactNode {
  const { file, machines } = useOpenedDraft();
  const [names] = useState(() => idleMachines(machines));
  const { data: surveys, error } = useQuery(
    useTRPC().nodes.survey.queryOptions({ names }, { gcTime: 0, staleTime: Infinity }),
  );
  return (
    <Page title="New service" lead="Bulkhead chooses the other settings. You can change them in the draft.">
      {surveys ? (
        <ServiceForm site={{ file, machines, surveys }} />
      ) : error ? (
        <ErrorNotice error={error} />
      ) : (
        <LoadingSkeleton label="Asking the machines" />
      )}
    </Page>
  );
}

function valuesFor(site: Site, kind: ServiceKind): ServiceValues {
  return {
    kind,
    ...suggestMachines(site, kind),
    address: "",
    url: "",
    sharesSessions: false,
    unit: "",
    isStateless: false,
    fencing: "ipmi",
    device: {},
  };
}

function ServiceForm({ site }: { site: Site }): ReactNode {
  const client = useTRPCClient();
  const form = useForm({ defaultValues: valuesFor(site, likelyKind(site) ?? "website") });
  const [isFencingStep, setFencingStep] = useState(false);
  const [latest, setSurveys] = useState(site.surveys);
  const { add, notices } = useEdits();
  const [kind, machines, address, url] = useWatch({
    control: form.control,
    name: ["kind", "machines", "address", "url"],
  });
  const [tried, setTried] = useState<{ input: string; trial: SiteTrial | null } | null>(null);
  const input = JSON.stringify([kind, machines, address, url]);
  const shown = tried?.input === input ? tried.trial : null;
  // The admin sees each host's result and the warnings before the plan.
  const needsTrial = kind === "website" && url.trim() !== "" && (!shown || "problem" in shown.verdict);
  const hasNextStep = !isFencingStep && needsFencing(site, { kind, machines });
  const submit = useMutation({
    async mutationFn(values: ServiceValues) {
      const names = [...values.machines, values.witness].filter(Boolean);
      const vip = typedAddress(values.address);
      const surveys = await client.nodes.survey.query({
        names,
        address: vip,
        ...(vip && urlToTry(values.url)),
      });
      const answers = { ...values, fencing: fencingOf(values) };
      const result = proposeService({ ...site, surveys }, answers);
      setSurveys(surveys);
      setTried({ input, trial: siteTrial({ ...site, surveys }, answers) });
      if (hasNextStep && (!("answer" in result) || result.answer === "fencing")) return setFencingStep(true);
      if ("answer" in result) {
        setFencingStep(result.answer === "fencing");
        return form.setError(result.answer, { message: result.message }, { shouldFocus: true });
      }
      if (needsTrial) return;
      if (result.secret) await client.secrets.set.mutate(result.secret);
      add(() => result, `${draftPath}&propose`);
    },
  });
  return (
    <FormProvider {...form}>
      <form
        aria-label="New service"
        className="grid max-w-3xl grid-cols-[minmax(0,1fr)] gap-4"
        onSubmit={(event) => void form.handleSubmit((values) => submit.mutate(values))(event)}
      >
        {isFencingStep ? (
          <FencingStep site={{ ...site, surveys: latest }} nodes={machinesNamed(site.machines, machines)} />
        ) : (
          <Questions site={site} trial={shown} />
        )}
        {notices}
        <ErrorNotice error={submit.error} />
        <div className="flex flex-wrap gap-2 border-t pt-4">
          <ActionButton needs="deploy" type="submit" variant="primary" disabled={submit.isPending}>
            {submit.isPending
              ? "Checking"
              : needsTrial
                ? "Try the URL"
                : hasNextStep
                  ? "Next"
                  : "Show the plan"}
          </ActionButton>
          {isFencingStep ? <Button onClick={() => setFencingStep(false)}>Back</Button> : null}
        </div>
      </form>
    </FormProvider>
  );
}

const machineHelp: Record<ServiceKind, string> = {
  website: "These machines share the clients. Your web server or proxy must be running on each machine.",
  postgresql: "Two machines. Each keeps a copy of the data on its own disk.",
  other: "Two machines. One runs the service, and the other takes over.",
};

function Questions({ site, trial }: { site: Site; trial: SiteTrial | null }): ReactNode {
  const { watch, reset, getValues } = useFormContext<ServiceValues>();
  const values = watch();
  const { kind } = values;
  const chosen = machinesNamed(site.machines, values.machines);
  return (
    <>
      <FieldRow>
        <FormSelect<ServiceValues>
          name="kind"
          label="What is it?"
          options={serviceKinds.map(({ kind: value, title }) => ({ value, text: title }))}
          onChoose={() => reset({ ...valuesFor(site, getValues("kind")), address: values.address })}
        />
        {kind === "other" ? (
          <FormText<ServiceValues>
            name="unit"
            label="Which systemd unit?"
            help="Installed and disabled on both machines."
            mono
          />
        ) : null}
      </FieldRow>
      {kind === "other" ? (
        <FormCheckbox<ServiceValues>
          name="isStateless"
          label="The service stores no data on the machine's disk"
          help="Files are not copied to the other machine. A service with data needs a shared disk or DRBD, which you add in the draft."
        />
      ) : null}
      <MachineCheckboxes
        name="machines"
        label="Which machines?"
        help={
          site.machines.length === 0 ? "No machine is enrolled. Begin under Machines." : machineHelp[kind]
        }
        machines={site.machines}
        role={{ kind: tierOf(kind), cluster: "" }}
        whyNot={(machine, role) => whyUnsuited(machine, role.kind)}
        isShort
      />
      <FieldRow>
        <FormText<ServiceValues>
          name="address"
          label="Which address?"
          help={`A free IP address, which clients will connect to. ${chosen.length > 0 ? subnetHint(chosen) : ""}`}
          mono
        />
        {needsWitness(site, values) ? (
          <FormSelect<ServiceValues>
            name="witness"
            label="Which witness?"
            help="A third machine, which decides who continues."
            options={machineOptions(
              site.machines.filter((machine) => !chosen.includes(machine)),
              { kind: "witness", cluster: "" },
            )}
          />
        ) : null}
      </FieldRow>
      {kind === "website" ? <SiteFields trial={trial} /> : null}
    </>
  );
}
