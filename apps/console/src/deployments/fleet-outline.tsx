/** The draft without YAML: every cluster and pair, with links to the forms. It includes objects that are not deployed yet. */

import { rulesOf } from "@bulkhead/core/draft/cluster-edits";
import {
  entriesAt,
  listAt,
  mapAt,
  type Plain,
  type PlainMap,
  plainAt,
  textAt,
} from "@bulkhead/core/draft/plain-data";
import { formatList, isSameJson } from "@bulkhead/core/fleet";
import { resourceTitle } from "@bulkhead/core/mscs";
import { tryReadFleetData } from "@bulkhead/spec/document";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { ChevronRight, Plus } from "lucide-react";
import { type ReactNode, useMemo } from "react";
import { ActionLink } from "../actions/action-link.tsx";
import { typeOf } from "../mscs/forms/resource-values.ts";
import {
  clusterFormPath,
  groupFormPath,
  newDeploymentPath,
  newServicePath,
  pairFormPath,
  resourceFormPath,
  wlbsFormPath,
} from "../paths.ts";
import { TextLink } from "../text-link.tsx";
import { probesAt } from "../wlbs/forms/rule-values.ts";

/** In a larger fleet, only the clusters and pairs that the draft changes are expanded. */
const expandedMax = 4;

/** @param base The fleet file that the draft is compared with. */
export function FleetOutline({ yaml, base }: { yaml: string; base: string }) {
  const file = useMemo(() => tryReadFleetData(yaml), [yaml]);
  const before = useMemo(() => tryReadFleetData(base) ?? {}, [base]);
  if (file === null)
    return (
      <Notice role="bad" title="Your draft is not valid YAML">
        The forms need a valid file. <TextLink href={newDeploymentPath}>Fix it in the editor</TextLink>, or
        discard your changes.
      </Notice>
    );
  const [clusters, pairs] = [entriesAt(file, "wlbs"), entriesAt(file, "mscs")];
  const isSmall = clusters.length + pairs.length <= expandedMax;
  return (
    <div className="grid grid-cols-[minmax(0,1fr)] gap-3">
      {clusters.length + pairs.length === 0 ? (
        <p className="text-muted">
          The fleet file is empty. Add a cluster to balance load, or a pair for failover.
        </p>
      ) : null}
      {clusters.map(([name, now]) => (
        <Card
          key={name}
          title={`Cluster ${name}`}
          isExpanded={isSmall}
          now={now}
          old={plainAt(before, "wlbs", name)}
        >
          <ClusterParts name={name} now={now} old={plainAt(before, "wlbs", name)} />
        </Card>
      ))}
      {pairs.map(([name, now]) => (
        <Card
          key={name}
          title={`Pair ${name}`}
          isExpanded={isSmall}
          now={now}
          old={plainAt(before, "mscs", name)}
        >
          <PairParts name={name} now={now} old={plainAt(before, "mscs", name)} />
        </Card>
      ))}
      <div className="flex flex-wrap gap-2">
        <ActionLink needs="deploy" href={newServicePath}>
          <Plus aria-hidden /> New service
        </ActionLink>
        <ActionLink needs="deploy" href={clusterFormPath(null)}>
          <Plus aria-hidden /> New cluster
        </ActionLink>
        <ActionLink needs="deploy" href={pairFormPath(null)}>
          <Plus aria-hidden /> New pair
        </ActionLink>
      </div>
    </div>
  );
}

/** An object in the draft, and in the file that the draft is based on. */
interface Versions<Value extends Plain = Plain> {
  now: Value;
  old: Plain | undefined;
}

type PartsProps = Versions<PlainMap> & { name: string };

function ClusterParts({ name, now, old }: PartsProps) {
  return (
    <>
      <Part title="Virtual IPs" add={{ label: "Add virtual IP", href: wlbsFormPath(name, "vip") }}>
        {listAt(now, "vips").map((vip) => (
          <Row
            key={vip}
            name={vip}
            href={wlbsFormPath(name, "vip", vip)}
            now={vip}
            old={listAt(old, "vips").find((each) => each === vip)}
          />
        ))}
      </Part>
      <Part title="Hosts" add={{ label: "Add host", href: wlbsFormPath(name, "host") }}>
        {entriesAt(now, "hosts").map(([host, values]) => (
          <Row
            key={host}
            name={host}
            href={wlbsFormPath(name, "host", host)}
            now={values}
            old={plainAt(old, "hosts", host)}
          >
            ID {textAt(values, "id")}, {textAt(values, "dedicatedIp")}
          </Row>
        ))}
      </Part>
      <Part title="Port rules" add={{ label: "Add port rule", href: wlbsFormPath(name, "rule") }}>
        {entriesAt(rulesOf(now)).map(([rule, values]) => (
          <Row
            key={rule}
            name={rule}
            href={wlbsFormPath(name, "rule", rule)}
            now={values}
            old={old && plainAt(rulesOf(mapAt(old)), rule)}
          >
            {ruleSummary(values)}
          </Row>
        ))}
      </Part>
      <Part title="Workers" add={{ label: "Add worker", href: wlbsFormPath(name, "worker") }}>
        {entriesAt(now, "workers").map(([worker, values]) => (
          <Row
            key={worker}
            name={worker}
            href={wlbsFormPath(name, "worker", worker)}
            now={values}
            old={plainAt(old, "workers", worker)}
          >
            {textAt(values, "unit")}
          </Row>
        ))}
      </Part>
      <p className="px-3 py-2 text-dense">
        <TextLink href={clusterFormPath(name)}>Edit cluster {name}</TextLink>
      </p>
    </>
  );
}

function ruleSummary(rule: PlainMap): string {
  const protocol = textAt(rule, "protocol") || "both";
  const probes = probesAt(rule)
    .flatMap((probe) => Object.keys(probe))
    .map((kind) => (/^(tcp|https?)$/.test(kind) ? kind.toUpperCase() : kind));
  const weights = Object.keys(mapAt(rule, "weights")).map(
    (host) => `${host} has weight ${textAt(rule, "weights", host)}`,
  );
  return [
    `${protocol === "both" ? "TCP and UDP" : protocol.toUpperCase()} ${listAt(rule, "ports").join(", ")}`,
    probes.length > 1 ? `${formatList(probes)} probes` : `${probes[0] ?? "no"} probe`,
    ...(Object.hasOwn(rule, "hooks") ? ["hooks"] : []),
    ...(weights.length > 0 ? [formatList(weights)] : []),
  ].join(" · ");
}

function PairParts({ name, now, old }: PartsProps) {
  const witness = textAt(now, "witness");
  return (
    <>
      <p className="px-3 py-2 text-dense text-muted">
        {formatList(listAt(now, "nodes"))}, {witness ? `witness ${witness}` : "no witness"}
      </p>
      {entriesAt(now, "groups").map(([group, values]) => (
        <Part
          key={group}
          title={<TextLink href={groupFormPath(name, group)}>Group {group}</TextLink>}
          add={{ label: "Add resource", href: resourceFormPath(name, group, null) }}
        >
          {entriesAt(values, "resources").map(([resource, settings]) => (
            <Row
              key={resource}
              name={resource}
              href={resourceFormPath(name, group, resource)}
              now={settings}
              old={plainAt(old, "groups", group, "resources", resource)}
            >
              {resourceTitle(typeOf(settings))} {textAt(settings, "address") || textAt(settings, "mount")}
            </Row>
          ))}
        </Part>
      ))}
      <p className="flex flex-wrap gap-x-5 px-3 py-2 text-dense">
        <TextLink href={pairFormPath(name)}>Edit pair {name}</TextLink>
        <TextLink href={groupFormPath(name, null)}>New group</TextLink>
      </p>
    </>
  );
}

function Card({
  title,
  isExpanded,
  now,
  old,
  children,
}: Versions & { title: string; isExpanded: boolean; children: ReactNode }) {
  return (
    <details
      aria-label={title}
      open={isExpanded || !isSameJson(now, old)}
      className="group/card rounded-md border bg-surface"
    >
      <summary className="flex list-none items-center gap-2 px-3 py-2 font-medium [&::-webkit-details-marker]:hidden">
        <ChevronRight aria-hidden className="size-3.5 shrink-0 text-muted group-open/card:rotate-90" />
        <span className="min-w-0 wrap-anywhere">{title}</span> <ChangeMark now={now} old={old} />
      </summary>
      <div className="divide-y border-t">{children}</div>
    </details>
  );
}

function Part({
  title,
  add,
  children,
}: {
  title: ReactNode;
  add: { label: string; href: string };
  children: ReactNode;
}) {
  return (
    <div className="px-3 pt-1 pb-2 text-dense">
      <div className="flex items-center justify-between gap-3">
        <h3 className="min-w-0 font-medium wrap-anywhere">{title}</h3>
        <ActionLink needs="deploy" href={add.href} variant="quiet" size="sm">
          <Plus aria-hidden /> {add.label}
        </ActionLink>
      </div>
      <ul className="grid gap-0.5">{children}</ul>
    </div>
  );
}

function Row({
  name,
  href,
  now,
  old,
  children,
}: Versions & { name: string; href: string; children?: ReactNode }) {
  return (
    <li className="flex flex-wrap items-baseline gap-x-3 wrap-anywhere">
      <TextLink href={href} className="min-w-16">
        {name}
      </TextLink>
      {children ? <span className="text-muted">{children}</span> : null}
      <ChangeMark now={now} old={old} />
    </li>
  );
}

function ChangeMark({ now, old }: Versions) {
  if (isSameJson(now, old)) return null;
  return (
    <span className="rounded-sm bg-active-soft px-1.5 text-[12px] font-medium">
      {old === undefined ? "new" : "changed"}
    </span>
  );
}
