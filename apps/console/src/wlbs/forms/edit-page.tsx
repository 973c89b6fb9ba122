/** Routes to the forms for clusters, hosts, virtual IPs, port rules and workers. */

import { addressOf, rulesOf } from "@bulkhead/core/draft/cluster-edits";
import { listAt, mapAt, plainAt } from "@bulkhead/core/draft/plain-data";
import { findName } from "@bulkhead/core/fleet";
import { FormPage, NotInFile, useOpenedDraft } from "../../forms/form-page.tsx";
import { useSearchParams } from "../../navigation.ts";
import { ClusterForm, NewClusterForm } from "./cluster-form.tsx";
import { HostForm } from "./host-form.tsx";
import { RemoveHostForm } from "./remove-host-form.tsx";
import { RuleForm, WeightsForm } from "./rule-form.tsx";
import { VipForm } from "./vip-form.tsx";
import { WorkerForm } from "./worker-form.tsx";

export function EditPage() {
  return (
    <FormPage>
      <Form />
    </FormPage>
  );
}

function Form() {
  const query = useSearchParams();
  const { file } = useOpenedDraft();
  const [what, cluster, wanted] = ["what", "cluster", "name"].map((key) => query.get(key));
  if (!cluster) return <NewClusterForm />;
  if (plainAt(file, "wlbs", cluster) === undefined) return <NotInFile what={`cluster ${cluster}`} />;
  const written = mapAt(file, "wlbs", cluster);
  const missing = (kind: string) => <NotInFile what={`${kind} ${wanted} in ${cluster}`} />;
  switch (what) {
    case "vip": {
      const vip = listAt(written, "vips").find((each) => addressOf(each) === addressOf(wanted ?? "")) ?? null;
      return wanted && !vip ? missing("virtual IP") : <VipForm cluster={cluster} vip={vip} />;
    }
    case "host":
    case "remove-host": {
      const name = findName(Object.keys(mapAt(written, "hosts")), wanted ?? "");
      if (wanted && !name) return missing("host");
      return name && what === "remove-host" ? (
        <RemoveHostForm cluster={cluster} name={name} />
      ) : (
        <HostForm cluster={cluster} name={name} />
      );
    }
    case "rule":
    case "weights": {
      const name = findName(Object.keys(rulesOf(written)), wanted ?? "");
      if (wanted && !name) return missing("port rule");
      return name && what === "weights" ? (
        <WeightsForm cluster={cluster} name={name} />
      ) : (
        <RuleForm cluster={cluster} name={name} />
      );
    }
    case "worker": {
      const name = findName(Object.keys(mapAt(written, "workers")), wanted ?? "");
      return wanted && !name ? missing("worker") : <WorkerForm cluster={cluster} name={name} />;
    }
    default:
      return <ClusterForm name={cluster} />;
  }
}
