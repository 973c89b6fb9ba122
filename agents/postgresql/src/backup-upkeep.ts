/** Keeps a machine's part of the backups set up while its pgBackRest is updated, and while a repository's disk fills up or is freed. */

import { stat } from "node:fs/promises";
import { errorText } from "@bulkhead/core/fleet";
import { type BackupStatus, fullRepositories, isSetupOutdated, type SetupBasis } from "@bulkhead/core/mscs";
import { directoriesStoredOn } from "@bulkhead/core/mscs/database-agent";
import type { BundleSecrets } from "@bulkhead/protocol";
import { createSerialQueue, readOrNull } from "@bulkhead/runtime";
import { backupPlaceOf } from "./backups/back-up.ts";
import type { BackupContext } from "./backups/context.ts";
import { ArchiveCache } from "./backups/repository.ts";
import { repositoryDisk } from "./backups/room.ts";
import { setUp } from "./backups/setup.ts";
import { programStamp } from "./backups/software.ts";
import type { ServerNeeds } from "./backups/units.ts";
import { sweepCopies } from "./tasks/copy-unit.ts";

const [watchMs, retryMs] = [1_000, 15_000];
/** On the nodes, nothing fills up. */
const nodeWatchMs = 10_000;

export class Upkeep {
  /** Files and units change one request at a time. */
  readonly changes: ReturnType<typeof createSerialQueue> = createSerialQueue();
  readonly cache: ArchiveCache = new ArchiveCache();
  /** Null until the machine is set up. */
  server: ServerNeeds | null = null;
  #basis: SetupBasis | null = null;
  #timer: NodeJS.Timeout | undefined;

  apply(host: BackupContext, secrets: BundleSecrets): Promise<void> {
    return this.changes.run(async () => {
      clearTimeout(this.#timer);
      this.#timer = undefined;
      await this.#setUp(host, secrets).finally(() => this.#watch(host, secrets, watchMs));
    });
  }

  async status(host: BackupContext, stanza: string): Promise<BackupStatus> {
    const own = host.policy.repositories?.find(
      (one) => one.stanza === stanza && one.machine.node === host.node,
    );
    const { repository, resultFile } = own ? backupPlaceOf(host, own) : {};
    const written = resultFile ? await stat(resultFile).catch(() => null) : null;
    const text = resultFile && written?.size ? (await readOrNull(resultFile))?.toString().trim() : "";
    return {
      version: this.server?.version ?? null,
      fullAtBytes:
        repository && this.server?.full.includes(repository)
          ? (await repositoryDisk(host.run, repository)).freeBytes
          : null,
      endedAt: written && Math.floor(written.mtimeMs),
      failure: text || null,
    };
  }

  async #setUp(host: BackupContext, secrets: BundleSecrets): Promise<void> {
    const basis = await this.#readBasis(host);
    this.server = await setUp(host, secrets, basis.full);
    await sweepCopies(host, basis.full);
    // The setup may have installed the program.
    this.#basis = this.server && { ...basis, programStamp: basis.programStamp ?? (await programStamp()) };
  }

  async #readBasis(host: BackupContext): Promise<SetupBasis> {
    const disks = new Map<string, Awaited<ReturnType<typeof repositoryDisk>>>();
    for (const directory of storedOn(host)) disks.set(directory, await repositoryDisk(host.run, directory));
    return { programStamp: await programStamp(), full: fullRepositories(disks, this.#basis?.full ?? []) };
  }

  #watch(host: BackupContext, secrets: BundleSecrets, afterMs: number): void {
    if (!host.policy.repositories?.length) return;
    const check = async (): Promise<void> => {
      if (this.#timer !== timer) return;
      let nextMs = storedOn(host).length > 0 ? watchMs : nodeWatchMs;
      try {
        if (this.#basis && isSetupOutdated(this.#basis, await this.#readBasis(host)))
          await this.#setUp(host, secrets);
      } catch (error) {
        host.log.warn({ problem: errorText(error) }, "cannot renew the setup of the backups");
        nextMs = retryMs;
      }
      this.#watch(host, secrets, nextMs);
    };
    const timer = setTimeout(() => void this.changes.run(check), afterMs).unref();
    this.#timer = timer;
  }
}

const storedOn = ({ policy, node }: BackupContext): string[] =>
  directoriesStoredOn(policy.repositories ?? [], node);
