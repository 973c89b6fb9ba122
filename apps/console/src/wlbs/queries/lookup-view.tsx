/** A cluster's Client lookup tab: asks every host about a packet and highlights its bucket. */

import type { WlbsCluster, WlbsRule } from "@bulkhead/api/conditions";
import { serviceId } from "@bulkhead/core/fleet";
import { Button } from "@bulkhead/ui/button.tsx";
import { TextField } from "@bulkhead/ui/field.tsx";
import { LoadingSkeleton, Section } from "@bulkhead/ui/page.tsx";
import { useQuery } from "@tanstack/react-query";
import { type FormEvent, useState } from "react";
import { EquivalentCommand } from "../../actions/equivalent-command.tsx";
import { ErrorNotice } from "../../api/error-notice.tsx";
import { useTRPC } from "../../api/trpc.ts";
import { useSearchParams } from "../../navigation.ts";
import { SegmentedControl } from "../../settings/segmented-control.tsx";
import { wlbsFilterLine } from "../../states/cli.ts";
import { BucketGrid } from "../buckets/bucket-grid.tsx";
import { decodeOwners } from "../buckets/bucket-model.ts";
import { ruleTables, type TableHistory } from "../buckets/table-history.ts";
import { useTables } from "../buckets/use-tables.ts";
import { hostNameLookup } from "../cluster-model.ts";
import type { ViewProps } from "../view-props.ts";
import {
  defaultDestination,
  hashInputLabels,
  hasPorts,
  lookUpPacket,
  type PacketLookup,
  type PacketText,
  protocolChoices,
} from "./packet-lookup.ts";
import { Verdicts } from "./verdicts.tsx";

export function LookupView({ cluster }: ViewProps) {
  const [text, setText] = useState<PacketText>({
    protocol: "tcp",
    from: "",
    to: defaultDestination(cluster),
  });
  const [submitted, setSubmitted] = useState<PacketText | null>(null);
  const { memory } = useTables(cluster);
  const lookup = lookUpPacket(cluster, text);
  const wanted = useSearchParams().get("host");
  const host = cluster.hosts.some(({ node }) => node === wanted) ? wanted : null;
  const submit = (event: FormEvent) => {
    event.preventDefault();
    if (lookup && lookup.kind !== "problem")
      setSubmitted({ ...text, from: text.from.trim(), to: text.to.trim() });
  };
  return (
    <div className="grid gap-x-10 gap-y-8 xl:grid-cols-[minmax(0,11fr)_minmax(0,10fr)]">
      <Section title={host ? `Client lookup on ${host}` : "Client lookup"}>
        <form onSubmit={submit} className="grid gap-4">
          <PacketFields text={text} onChange={setText} />
          <div aria-live="polite" className="min-h-10">
            <LookupPreview
              cluster={cluster.name}
              lookup={lookup}
              owner={lookup?.kind === "bucket" ? bucketOwner(cluster, memory, lookup) : null}
            />
          </div>
          <div>
            <Button
              type="submit"
              variant="primary"
              blockedBy={
                lookup === null
                  ? "Enter a client address first."
                  : lookup.kind === "problem"
                    ? lookup.text
                    : null
              }
            >
              Query all hosts
            </Button>
          </div>
        </form>
        {submitted ? <LookupResult cluster={cluster} packet={submitted} host={host} /> : null}
      </Section>
      {lookup?.kind === "bucket" && lookup.rule.mode !== "disabled" ? (
        <Section title={`Bucket in ${serviceId(cluster.name, lookup.rule.name)}`}>
          <BucketGrid
            cluster={cluster}
            rule={lookup.rule}
            memory={memory}
            highlightedBucket={lookup.bucket}
          />
        </Section>
      ) : null}
    </div>
  );
}

function PacketFields({ text, onChange }: { text: PacketText; onChange: (text: PacketText) => void }) {
  const withPorts = hasPorts(text.protocol);
  return (
    <div className="grid gap-4">
      <SegmentedControl
        label="Protocol"
        value={text.protocol}
        onChange={(protocol) => onChange({ ...text, protocol })}
        options={protocolChoices}
      />
      <div className="grid gap-3 sm:grid-cols-2">
        <TextField
          label={withPorts ? "Client address and port" : "Client address"}
          mono
          placeholder={withPorts ? "192.0.2.7:51034" : "192.0.2.7"}
          autoComplete="off"
          spellCheck={false}
          value={text.from}
          onChange={(event) => onChange({ ...text, from: event.target.value })}
        />
        <TextField
          label={withPorts ? "Virtual IP and port" : "Virtual IP"}
          mono
          autoComplete="off"
          spellCheck={false}
          value={text.to}
          onChange={(event) => onChange({ ...text, to: event.target.value })}
        />
      </div>
    </div>
  );
}

/** Returns null until the bucket table has loaded. */
function bucketOwner(
  cluster: WlbsCluster,
  memory: TableHistory,
  { rule, bucket }: { rule: WlbsRule; bucket: number },
): string | null {
  const owners = decodeOwners(ruleTables(memory, rule.name).now);
  return owners ? hostNameLookup(cluster)(owners[bucket] ?? 0) : null;
}

/** Shows the rule and bucket, computed locally without querying the hosts. */
function LookupPreview({
  cluster,
  lookup,
  owner,
}: {
  cluster: string;
  lookup: PacketLookup | null;
  owner: string | null;
}) {
  if (!lookup)
    return (
      <p className="text-dense text-muted">
        The client address is hashed to a bucket, and that bucket's owner serves the client. Enclose IPv6
        addresses in brackets.
      </p>
    );
  if (lookup.kind === "problem") return <p className="text-dense text-warn">{lookup.text}</p>;
  if (lookup.kind === "unruled") return <p className="text-dense">{lookup.text}</p>;
  return (
    <p className="text-dense">
      <span className="font-medium">{serviceId(cluster, lookup.rule.name)}</span> hashes the client's{" "}
      {hashInputLabels[lookup.affinity]}: bucket <span className="font-medium">{lookup.bucket}</span>
      {owner === null ? "." : `, owned by ${owner}.`}
    </p>
  );
}

interface LookupResultProps {
  cluster: WlbsCluster;
  packet: PacketText;
  /** The host to list first, or null for none. */
  host: string | null;
}

/** Queries on submit. The result is a point-in-time view and doesn't update live. */
function LookupResult({ cluster, packet, host }: LookupResultProps) {
  const trpc = useTRPC();
  const answer = useQuery(
    trpc.wlbs.filter.queryOptions({ cluster: cluster.name, ...packet }, { gcTime: 0, staleTime: 0 }),
  );
  return (
    <div className="mt-6 grid gap-3">
      {answer.isPending ? <LoadingSkeleton label="Querying all hosts" /> : null}
      <ErrorNotice error={answer.error} />
      {answer.data ? (
        <Verdicts cluster={cluster} answer={answer.data} at={answer.dataUpdatedAt} host={host} />
      ) : null}
      <EquivalentCommand line={wlbsFilterLine(cluster.name, packet)} />
    </div>
  );
}
