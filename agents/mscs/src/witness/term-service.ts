/** Installs the unit that serves the witness's terms (term-program.ts), while a pair needs them. */

import { mkdir, rm } from "node:fs/promises";
import { dirname } from "node:path";
import type { Units } from "@bulkhead/pacemaker";
import type { BundleSecrets } from "@bulkhead/protocol";
import { readOrNull, writeIfChanged } from "@bulkhead/runtime";
import { type ClusterPaths } from "../files.ts";
import { removeTermKeys, writeTermKeys } from "./term-keys.ts";

const unit = "bulkhead-terms";

interface Machine {
  units: Units;
  paths: ClusterPaths;
}

function unitText({ termKeys, terms }: ClusterPaths, pairs: readonly string[]): string {
  return `# Written by bulkhead-agent while this machine is a witness. Changes are overwritten.
[Unit]
Description=Bulkhead: decide which node of a replicated database continues
Before=corosync-qnetd.service
StartLimitIntervalSec=0

[Service]
Type=exec
ExecStart=/opt/bulkhead/node /opt/bulkhead/agent/mscs-terms.mjs ${termKeys} ${terms} ${pairs.join(" ")}
SyslogIdentifier=%N
Restart=always
RestartSec=1
Nice=-15
OOMScoreAdjust=-800
CapabilityBoundingSet=
NoNewPrivileges=yes
ProtectSystem=strict
ReadWritePaths=${dirname(terms)}
ProtectHome=yes
PrivateDevices=yes
PrivateTmp=yes
RestrictAddressFamilies=AF_UNIX AF_INET AF_INET6

[Install]
WantedBy=multi-user.target
`;
}

export async function serveTerms(
  machine: Machine,
  pairs: readonly string[],
  secrets: BundleSecrets,
): Promise<void> {
  const { units, paths } = machine;
  if (pairs.length === 0) return removeTerms(machine);
  await mkdir(dirname(paths.terms), { recursive: true, mode: 0o700 });
  const isKeyNew = await writeTermKeys(paths, secrets);
  const isUnitNew = await writeIfChanged(paths.termsUnit, unitText(paths, pairs), 0o644);
  if (isUnitNew) await units.reload();
  if ((isKeyNew || isUnitNew) && (await units.isActive(unit))) await units.restart(unit);
  await units.start(unit);
}

export async function removeTerms({ units, paths }: Machine): Promise<void> {
  if ((await readOrNull(paths.termsUnit)) === null) return;
  await units.stop(unit);
  await removeTermKeys(paths);
  await rm(dirname(paths.terms), { recursive: true, force: true });
  await rm(paths.termsUnit);
  await units.reload();
}
