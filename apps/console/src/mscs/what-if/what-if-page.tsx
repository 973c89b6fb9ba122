/** The What-if page, for any pair or plan. */

import type { MscsCluster } from "@bulkhead/api/conditions";
import { SelectField } from "@bulkhead/ui/field.tsx";
import { EmptyState, LoadingSkeleton, Page, Section } from "@bulkhead/ui/page.tsx";
import { ActionLink } from "../../actions/action-link.tsx";
import { useFleet } from "../../live/live-provider.tsx";
import { replaceUrl, useSearchParams } from "../../navigation.ts";
import { pairFormPath, whatIfPath } from "../../paths.ts";
import { SegmentedControl } from "../../settings/segmented-control.tsx";
import { TextLink } from "../../text-link.tsx";
import { PlanPanel } from "./plan-panel.tsx";
import { WhatIfPanel } from "./what-if-panel.tsx";

const lead =
  "Simulate an event or a plan to see which groups would move or stop, and in what order. Nothing is changed.";

export function WhatIfPage() {
  const fleet = useFleet();
  return (
    <Page title="What-if" lead={lead} breadcrumb={<TextLink href="/readiness">Readiness</TextLink>}>
      {fleet ? <Body pairs={fleet.mscs} /> : <LoadingSkeleton />}
    </Page>
  );
}

function Body({ pairs }: { pairs: readonly MscsCluster[] }) {
  const query = useSearchParams();
  const plan = query.get("plan");
  return (
    <>
      <SegmentedControl
        label="Simulate"
        value={plan === null ? "event" : "plan"}
        onChange={(next) => replaceUrl(next === "plan" ? whatIfPath({ plan: "" }) : whatIfPath())}
        options={[
          { value: "event", label: "An event on a pair" },
          { value: "plan", label: "A plan" },
        ]}
      />
      {plan === null ? (
        <PairSimulation pairs={pairs} name={query.get("cluster")} />
      ) : (
        <PlanPanel
          live={pairs.map(({ name }) => name)}
          plan={plan}
          onPlan={(id) => replaceUrl(whatIfPath({ plan: id }))}
        />
      )}
    </>
  );
}

function PairSimulation({ pairs, name }: { pairs: readonly MscsCluster[]; name: string | null }) {
  const cluster = pairs.find((pair) => pair.name === name) ?? pairs[0];
  if (!cluster) return <NoPair />;
  return (
    <Section
      title={cluster.name}
      actions={pairs.length > 1 ? <PairField pairs={pairs} here={cluster.name} /> : null}
    >
      <WhatIfPanel key={cluster.name} cluster={cluster} />
    </Section>
  );
}

function PairField({ pairs, here }: { pairs: readonly MscsCluster[]; here: string }) {
  return (
    <SelectField
      label="Pair"
      value={here}
      onChange={(event) => replaceUrl(whatIfPath({ cluster: event.target.value }))}
    >
      {pairs.map(({ name }) => (
        <option key={name}>{name}</option>
      ))}
    </SelectField>
  );
}

function NoPair() {
  return (
    <EmptyState
      title="No MSCS pairs yet"
      action={
        <ActionLink needs="deploy" href={pairFormPath(null)} variant="primary">
          New pair
        </ActionLink>
      }
    >
      What-if shows what would happen to a pair if a node, resource or network failed.
    </EmptyState>
  );
}
