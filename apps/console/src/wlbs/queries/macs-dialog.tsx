/** The `wlbs ip2mac` dialog: shows an address's cluster MACs, for configuring a switch or router. */
import { type Ip2Mac, ip2mac } from "@bulkhead/core/wlbs";
import { Button } from "@bulkhead/ui/button.tsx";
import { CopyValue } from "@bulkhead/ui/copy.tsx";
import { Dialog } from "@bulkhead/ui/dialog.tsx";
import { TextField } from "@bulkhead/ui/field.tsx";
import { DefinitionList } from "@bulkhead/ui/page.tsx";
import { useState } from "react";
import { EquivalentCommand } from "../../actions/equivalent-command.tsx";
import { ip2macLine } from "../../states/cli.ts";

/** @param address The initial value of the address field. */
export function MacsDialog({ address, onClose }: { address: string; onClose: () => void }) {
  return (
    <Dialog
      open
      onClose={onClose}
      title="Cluster MACs of an address (ip2mac)"
      lead="The cluster MAC for this primary virtual IP, in each delivery mode."
    >
      <Body address={address} onClose={onClose} />
    </Dialog>
  );
}

/** Computes the MACs as the user types, with the same function that the CLI command uses. */
function Body({ address, onClose }: { address: string; onClose: () => void }) {
  const [text, setText] = useState(address);
  const found = ip2mac(text);
  return (
    <div className="grid gap-4">
      <TextField
        label="Address"
        mono
        autoComplete="off"
        spellCheck={false}
        placeholder="192.0.2.1 or 2001:db8::1"
        value={text}
        error={found || text.trim() === "" ? null : "Enter an IP address, such as 192.0.2.1 or 2001:db8::1."}
        onChange={(event) => setText(event.target.value)}
      />
      {found ? <Macs {...found} /> : null}
      {found ? <EquivalentCommand line={ip2macLine(found.address)} /> : null}
      <div className="flex flex-wrap justify-end gap-2">
        <Button variant="primary" onClick={onClose}>
          Close
        </Button>
      </div>
    </div>
  );
}

function Macs({ address, macs }: Ip2Mac) {
  const rows = [
    { mode: "unicast", mac: macs.unicast, none: "" },
    { mode: "multicast", mac: macs.multicast, none: "" },
    { mode: "igmp", mac: macs.igmp, none: "none: requires an IPv4 address" },
    { mode: "direct", mac: null, none: "none: the default host uses its own MAC" },
  ];
  return (
    <DefinitionList
      label={`Cluster MACs for ${address}`}
      items={rows.map(({ mode, mac, none }) => ({
        term: mode,
        value: mac ? <CopyValue value={mac} /> : <span className="text-muted">{none}</span>,
      }))}
      className="sm:grid-cols-[110px_minmax(0,1fr)]"
    />
  );
}
