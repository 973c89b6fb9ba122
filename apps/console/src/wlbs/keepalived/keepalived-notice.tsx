/** Shows whether keepalived or the cluster has the virtual IPs, with the button that switches sides. */

import { awaitsSwitch, type WlbsCluster } from "@bulkhead/api/conditions";
import { formatList } from "@bulkhead/core/fleet";
import { deployFleetWide } from "@bulkhead/core/problems";
import { keepalivedLabel, type SwitchTarget } from "@bulkhead/core/wlbs";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { useState } from "react";
import { ActionButton } from "../../actions/action-button.tsx";
import { SwitchDialog } from "./switch-dialog.tsx";

export function KeepalivedNotice({ cluster }: { cluster: WlbsCluster }) {
  const [to, setTo] = useState<SwitchTarget | null>(null);
  return (
    <>
      <CurrentSide cluster={cluster} onSwitch={setTo} />
      {to === null ? null : <SwitchDialog cluster={cluster.name} to={to} onClose={() => setTo(null)} />}
    </>
  );
}

function CurrentSide({ cluster, onSwitch }: { cluster: WlbsCluster; onSwitch: (to: SwitchTarget) => void }) {
  const { name, replaces, keepalived = [] } = cluster;
  const button = (to: SwitchTarget, label: string) => (
    <ActionButton needs={deployFleetWide} onClick={() => onSwitch(to)}>
      {label}
    </ActionButton>
  );
  if (keepalived.some(({ isSwitching }) => isSwitching))
    return <Notice role="active" title={`A switch between keepalived and ${name} is in progress.`} />;
  if (awaitsSwitch(cluster))
    return (
      <Notice
        role="off"
        title={`${name} is waiting to take over from keepalived.`}
        action={button("cluster", "Switch from keepalived")}
      >
        {keepalived.length > 0
          ? `keepalived has the virtual IPs, on ${formatList(keepalived.map(keepalivedLabel))}.`
          : "No enrolled machine runs keepalived for its virtual IPs. Enroll the machines that do, so that the switch can stop it."}
      </Notice>
    );
  if (!replaces || !keepalived.some(({ role }) => role === "replaced")) return null;
  return (
    <Notice role="ok" title={`${name} has replaced keepalived.`} action={button("keepalived", "Switch back")}>
      When you no longer need the way back, remove <code>replaces</code> from the cluster&apos;s settings.
    </Notice>
  );
}
