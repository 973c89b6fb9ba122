/** The form for one of a cluster's virtual IPs. */

import { addressOf, rulesForVip, withoutVip, withVip } from "@bulkhead/core/draft/cluster-edits";
import { fullAddress, machinesNamed } from "@bulkhead/core/draft/machines";
import { listAt, mapAt, setAt } from "@bulkhead/core/draft/plain-data";
import { formatList } from "@bulkhead/core/fleet";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { useForm } from "react-hook-form";
import { FormLayout } from "../../forms/form-layout.tsx";
import { useOpenedDraft } from "../../forms/form-page.tsx";
import { AddressField } from "../../forms/network-fields.tsx";

/** @param vip As written in the fleet file, or null for a new one. */
export function VipForm({ cluster, vip }: { cluster: string; vip: string | null }) {
  const { file, machines } = useOpenedDraft();
  const path = ["wlbs", cluster];
  const written = mapAt(file, ...path);
  const vips = listAt(written, "vips");
  const hosts = machinesNamed(machines, Object.keys(mapAt(written, "hosts")));
  const rules = vip === null ? [] : rulesForVip(written, vip);
  const form = useForm({ defaultValues: { vip: vip ?? "" } });
  return (
    <FormLayout
      title={vip === null ? "New virtual IP" : `Edit virtual IP ${addressOf(vip)}`}
      lead="All hosts of the cluster answer on this address."
      tier="wlbs"
      cluster={cluster}
      form={form}
      toEdit={(values) => {
        const next = values.vip === vip ? vip : fullAddress(values.vip, hosts);
        return {
          summary:
            vip === null
              ? `Add virtual IP ${next} to ${cluster}`
              : `Change virtual IP ${vip} of ${cluster} to ${next}`,
          file: setAt(file, path, withVip(written, next, vip)),
        };
      }}
      removal={
        vip === null
          ? null
          : {
              label: "Remove virtual IP",
              edit: () => ({
                summary: `Remove virtual IP ${vip} from ${cluster}${rules.length > 0 ? `, with its port rules: ${formatList(rules)}` : ""}`,
                file: setAt(file, path, withoutVip(written, vip)),
              }),
              blockedBy:
                vips.length === 1 ? `To remove the only virtual IP, remove cluster ${cluster}.` : null,
              note:
                rules.length > 0 ? `Removing it also removes its port rules: ${formatList(rules)}.` : null,
            }
      }
    >
      <AddressField name="vip" label="Virtual IP" servers={hosts} current={vip ?? ""} />
      {vip === vips[0] ? (
        <Notice role="warn" title="This is the primary virtual IP">
          The cluster MAC is derived from it, so changing or removing it can interrupt the clients of every
          virtual IP in {cluster}.
        </Notice>
      ) : null}
    </FormLayout>
  );
}
