/** `bulkhead wlbs`: the equivalent of wlbs.exe, for whole clusters and individual hosts. */

import type { Command } from "commander";
import type { Session } from "../session.ts";
import { addControlCommands } from "./wlbs/control.ts";
import { addQueryCommands } from "./wlbs/queries.ts";
import { addRotateKey } from "./wlbs/rotate-key.ts";
import { addSetUnit } from "./wlbs/set-unit.ts";
import { addStatusCommands } from "./wlbs/status.ts";
import { addSwitchCommands } from "./wlbs/switch.ts";

export function addWlbs(program: Command, session: Session): void {
  const wlbs = program
    .command("wlbs")
    .description("query and control WLBS clusters and their hosts and port rules")
    .addHelpText("after", help);
  for (const add of [
    addStatusCommands,
    addQueryCommands,
    addControlCommands,
    addSetUnit,
    addRotateKey,
    addSwitchCommands,
  ])
    add(wlbs, session);
}

const help = `
Hosts:
  CLUSTER         all hosts in the cluster, in parallel
  CLUSTER:HOST    one host, by node name or host ID: web:web-2, web:2 or just web-2

Targets (port rules; any port in a rule selects the whole rule):
  all             every rule
  http            the rule with this name
  all:80          the rules for port 80 on any virtual IP
  10.0.0.100:80   the rule for this virtual IP and port; IPv6 in brackets: [fd00::100]:80

Examples:
  bulkhead wlbs query web
  bulkhead wlbs drainstop web:web-2 --deadline 5m
  bulkhead wlbs drainstop web:web-2 --wait --timeout 10m && ssh web-2 reboot
  bulkhead wlbs disable web all:8080 --yes
  bulkhead wlbs filter web --from 192.0.2.9:4711 --to 10.0.0.100:443

With --json, every command prints a single JSON value.
Exit codes: 0 success, 1 refused or failed on at least one host, 2 usage error, 3 not drained within --timeout.
To run a command on the node itself, without a controller: bulkhead-agent wlbs COMMAND`;
