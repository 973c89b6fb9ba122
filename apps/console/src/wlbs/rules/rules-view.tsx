/** A cluster's Port rules tab: all rules, then the selected rule's hosts and buckets. */
import type { WlbsRule } from "@bulkhead/api/conditions";
import { probesOf, programText } from "@bulkhead/core/probes";
import { Section } from "@bulkhead/ui/page.tsx";
import { Plus } from "lucide-react";
import { ActionLink } from "../../actions/action-link.tsx";
import { ErrorNotice } from "../../api/error-notice.tsx";
import { useSearchParams } from "../../navigation.ts";
import { wlbsFormPath } from "../../paths.ts";
import { BucketGrid } from "../buckets/bucket-grid.tsx";
import { useTables } from "../buckets/use-tables.ts";
import type { ViewProps } from "../view-props.ts";
import { RuleHosts } from "./rule-hosts.tsx";
import { ruleText } from "./rule-ports.ts";
import { affinityText, allFailText, hookDetail, probeDetail, probeLine } from "./rule-text.ts";
import { RulesTable } from "./rules-table.tsx";

export function RulesView(props: ViewProps) {
  const { cluster } = props;
  const wanted = useSearchParams().get("rule");
  const rule = cluster.rules.find(({ name }) => name === wanted) ?? cluster.rules[0] ?? null;
  return (
    <>
      <Section
        title="Port rules"
        note="Traffic that no rule covers goes to the default host."
        actions={
          <ActionLink needs="deploy" href={wlbsFormPath(cluster.name, "rule")} size="sm">
            <Plus aria-hidden /> Add port rule
          </ActionLink>
        }
      >
        <RulesTable {...props} current={rule?.name ?? null} />
      </Section>
      {rule ? <RuleDetail key={rule.name} {...props} rule={rule} /> : null}
    </>
  );
}

function RuleDetail({ rule, ...props }: ViewProps & { rule: WlbsRule }) {
  const { cluster } = props;
  const { memory, error } = useTables(cluster);
  return (
    <div className="grid gap-x-10 gap-y-8 xl:grid-cols-[minmax(0,11fr)_minmax(0,10fr)]">
      <Section
        title={`${cluster.name}/${rule.name} by host`}
        note={`${ruleText(rule)} to ${rule.vip ?? "all virtual IPs"}`}
        actions={
          <div className="flex gap-2">
            {rule.mode === "disabled" ? null : (
              <ActionLink needs="deploy" href={wlbsFormPath(cluster.name, "weights", rule.name)} size="sm">
                {rule.mode === "single" ? "Change priorities" : "Change weights"}
              </ActionLink>
            )}
            <ActionLink needs="deploy" href={wlbsFormPath(cluster.name, "rule", rule.name)} size="sm">
              Edit rule
            </ActionLink>
          </div>
        }
      >
        <div className="grid gap-3">
          <RuleHosts {...props} rule={rule} />
          <RuleSettings rule={rule} />
        </div>
      </Section>
      {rule.mode === "disabled" ? null : (
        <Section
          title={`Buckets for ${cluster.name}/${rule.name}`}
          note={`Epoch: ${cluster.epoch ?? "none yet"}`}
        >
          <ErrorNotice error={error} />
          <BucketGrid cluster={cluster} rule={rule} memory={memory} highlightedBucket={null} />
        </Section>
      )}
    </div>
  );
}

function RuleSettings({ rule }: { rule: WlbsRule }) {
  const probes = probesOf(rule).map((probe) => ({ line: probeLine(probe), detail: probeDetail(probe) }));
  const hooks = (rule.hooks ?? []).map((hook) => ({ line: programText(hook), detail: hookDetail(hook) }));
  return (
    <dl className="grid gap-x-4 gap-y-1 text-dense sm:grid-cols-[90px_minmax(0,1fr)]">
      {rule.mode === "multiple" ? (
        <>
          <dt className="text-muted">Affinity</dt>
          <dd>{affinityText(rule)}</dd>
        </>
      ) : null}
      {rule.sources ? (
        <>
          <dt className="text-muted">Sources</dt>
          <dd className="font-mono text-[0.93em]">{rule.sources.join(", ")}</dd>
        </>
      ) : null}
      <dt className="text-muted">{probes.length > 1 ? "Probes" : "Probe"}</dt>
      <dd className="grid gap-1">
        <Entries entries={probes} />
        <span className="text-muted">{allFailText(rule) ?? "none"}</span>
      </dd>
      {hooks.length > 0 ? (
        <>
          <dt className="text-muted">Hooks</dt>
          <dd className="grid gap-1">
            <Entries entries={hooks} />
          </dd>
        </>
      ) : null}
    </dl>
  );
}

function Entries({ entries }: { entries: readonly { line: string; detail: string }[] }) {
  return entries.map(({ line, detail }, index) => (
    // biome-ignore lint/suspicious/noArrayIndexKey: entries have no identity, and can be equal
    <div key={index}>
      <span className="font-mono text-[0.93em] break-all">{line}</span>
      <span className="block text-muted">{detail}</span>
    </div>
  ));
}
