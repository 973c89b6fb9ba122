/** The command palette: finds pages, everything in the fleet, and commands. */
import { roleBlockedBy } from "@bulkhead/core/people";
import { Palette, type PaletteItem } from "@bulkhead/ui/palette.tsx";
import { BookOpen, Plus } from "lucide-react";
import { useContext, useMemo, useState } from "react";
import { useMe } from "../auth/role.ts";
import { OpenFixContext } from "../how-to-fix.tsx";
import { useFleet } from "../live/live-provider.tsx";
import { goTo } from "../navigation.ts";
import {
  adoptPath,
  clusterFormPath,
  importKeepalivedPath,
  navPages,
  newDeploymentPath,
  newServicePath,
  type PageId,
  pairFormPath,
  settingsPages,
  settingsPath,
  whatIfPath,
} from "../paths.ts";
import type { Entry, PendingCommand } from "../search/entry.ts";
import { fleetEntries } from "../search/fleet-entries.ts";
import { search } from "../search/match.ts";
import { PendingCommandDialog } from "../search/pending-command-dialog.tsx";
import { manualPath, pageIcon } from "./sidebar.tsx";

const actions = {
  "New deployment": newDeploymentPath,
  "New service": newServicePath,
  "New cluster": clusterFormPath(null),
  "Import from keepalived": importKeepalivedPath,
  "New pair": pairFormPath(null),
  "Adopt a pair": adoptPath(),
  "Enroll a machine": "/machines?enrol",
  "Patch machines": "/changes?patch",
  "What-if: simulate a failure": whatIfPath(),
};

const actionWords: Record<string, string> = {
  "New deployment": "plan apply export fleet file yaml",
  "Adopt a pair": "import cib pacemaker",
  "New service": "init add site database",
  "Enroll a machine": "add host node web server",
};

const pageWords: Partial<Record<PageId, string>> = {
  services: "load balancing failover clusters pairs diagnostics availability",
  machines: "nodes hosts",
  incidents: "alerts problems",
  changes: "deployments patch runs maintenance drills jobs revisions undo",
  overview: "status",
  readiness: "doctor risks",
};

const pageEntries: Entry[] = [
  ...navPages.map(({ id, label, path }) => ({
    label,
    hint: "Go to",
    names: label.split(" "),
    keywords: pageWords[id]?.split(" ") ?? [],
    icon: pageIcon(id),
    target: path,
  })),
  ...settingsPages.map(({ id, label, words }) => ({
    label,
    hint: "Settings",
    names: words.split(" "),
    icon: pageIcon("settings"),
    target: settingsPath(id),
  })),
  { label: "Manual", hint: "Go to", names: ["manual", "help", "docs"], icon: BookOpen, target: manualPath },
  ...Object.entries(actions).map(([label, target]) => ({
    label,
    hint: "Action",
    names: [],
    keywords: actionWords[label]?.split(" ") ?? [],
    icon: Plus,
    target,
  })),
];

export default function PaletteDialog({ onClose }: { onClose: () => void }) {
  const [command, setCommand] = useState<PendingCommand | null>(null);
  if (command) return <PendingCommandDialog command={command} onClose={onClose} />;
  return <SearchDialog onCommand={setCommand} onClose={onClose} />;
}

function SearchDialog(props: { onCommand: (command: PendingCommand) => void; onClose: () => void }) {
  const { onCommand, onClose } = props;
  const fleet = useFleet();
  const me = useMe();
  const openFix = useContext(OpenFixContext);
  const [query, setQuery] = useState("");
  const entries = useMemo(() => [...pageEntries, ...(fleet ? fleetEntries(fleet) : [])], [fleet]);
  const choose = ({ target }: Entry) => {
    if (typeof target === "function") return onCommand(target());
    onClose();
    if (typeof target !== "string") openFix(target);
    else if (target === manualPath) window.open(target);
    else goTo(target);
  };
  const items = search(entries, query).map(
    (entry): PaletteItem => ({
      value: `${entry.label} ${entry.hint}`,
      label: entry.label,
      hint: entry.hint,
      icon: <entry.icon aria-hidden />,
      blockedBy: (me && entry.needs && roleBlockedBy(me, entry.needs)) ?? entry.blockedBy?.() ?? null,
      onSelect: () => choose(entry),
    }),
  );
  return (
    <Palette
      query={query}
      onQueryChange={setQuery}
      items={items}
      onClose={onClose}
      placeholder="Find a page, name, address, port or command"
    />
  );
}
