/** Handles `node.inspect`: the facts for the readiness report that cost too much to collect all the time. It changes nothing. */

import type { MachineReport, ReportPart } from "@bulkhead/core/doctor";
import { errorText } from "@bulkhead/core/fleet";
import { type CommandResult, parseMachineQuery } from "@bulkhead/protocol";
import { runWithLongTimeout as run, runOutsideSandbox } from "@bulkhead/runtime";
import { readDisks } from "../machine/disks.ts";
import { localAddresses } from "../machine/system.ts";
import { automaticUpdates } from "./automatic-updates.ts";
import { bootUnitReader } from "./boot-units.ts";
import { conntrackTable } from "./conntrack.ts";
import { mergingNics } from "./offloads.ts";
import { outputOf } from "./output.ts";
import { loggedPauses } from "./pauses.ts";
import { selinuxFacts } from "./selinux.ts";
import { listeningServers } from "./servers.ts";

export async function inspectMachine(text: string): Promise<CommandResult> {
  const query = parseMachineQuery(text);
  if (!query.ok) return { code: "bad-params", message: query.problem };
  const { units, packages, ports, forwardsFrom, directories = [] } = query.value;
  const nic = localAddresses()
    .find(({ address }) => address === forwardsFrom)
    ?.interface.split(":")[0];
  const bootUnit = bootUnitReader(run);
  // One after the other, to leave CPU time for the heartbeats.
  const data: MachineReport = {
    units: await part(() => Promise.all(units.map(bootUnit))),
    servers: await part(() => listeningServers(runOutsideSandbox, ports, bootUnit)),
    disks: await part(readDisks),
    clock: await part(
      async () =>
        (await outputOf(run, "timedatectl", ["show", "-p", "NTPSynchronized", "--value"])).trim() === "yes",
    ),
    conntrack: await part(() => conntrackTable("/proc")),
    updates: await part(() => automaticUpdates(run, "/", packages)),
    pauses: await part(() => loggedPauses(run)),
    merging: await part(() => (nic === undefined ? [] : mergingNics(run, nic))),
    selinux: await part(() => selinuxFacts(run, "/", directories)),
  };
  return { code: "ok", message: "", data };
}

async function part<T>(read: () => T | Promise<T>): Promise<ReportPart<T>> {
  try {
    return { value: await read() };
  } catch (error) {
    return { error: errorText(error).slice(0, 500) };
  }
}
