/** Keeps encrypted backups of the controller on the other machines, so that it can be rebuilt from them. */
import { createPassphrase } from "../../base/backup/passphrase.ts";
import type { Base, Feature } from "../../base/feature.ts";
import type { NodesFeature } from "../nodes/feature.ts";
import { Copier } from "./copier.ts";

export interface BackupCopiesFeature extends Feature {
  copier: Copier;
}

export async function startBackupCopies(
  base: Base,
  { nodes, databaseUrl }: { nodes: NodesFeature; databaseUrl: string },
): Promise<BackupCopiesFeature> {
  await base.failures.load("the backups' passphrase", createPassphrase(base.dataDir));
  const copier = new Copier({ ...base, hub: nodes.hub, databaseUrl });
  return { copier, tick: () => copier.check(), problems: () => copier.problems, stop: () => copier.stop() };
}
