/** Stores the record of each database whose backups Bulkhead takes. */

import { type BackupRecord, newBackupRecord } from "@bulkhead/core/mscs";
import { createSerialQueue } from "@bulkhead/runtime";
import type { Base } from "../../../base/feature.ts";

const setting = "database-backups";

export class BackupRecords {
  readonly #base: Pick<Base, "db" | "feed">;
  readonly #writes = createSerialQueue();
  /** By the service's ID. */
  #records = new Map<string, BackupRecord>();

  constructor(base: Pick<Base, "db" | "feed">) {
    this.#base = base;
  }

  async open(): Promise<void> {
    const stored = await this.#base.db.settings.get(setting);
    this.#records = new Map(JSON.parse(stored ?? "[]") as [string, BackupRecord][]);
  }

  get(id: string, repository: string): BackupRecord {
    const record = this.#records.get(id);
    return record?.repository === repository ? record : newBackupRecord(repository);
  }

  update(id: string, repository: string, change: (record: BackupRecord) => BackupRecord): Promise<void> {
    return this.#store((records) => records.set(id, change(this.get(id, repository))));
  }

  /** Forgets all others, because backups that are set up again later have a gap. */
  async keepOnly(ids: readonly string[]): Promise<void> {
    const others = [...this.#records.keys()].filter((id) => !ids.includes(id));
    if (others.length === 0) return;
    await this.#store((records) => {
      for (const id of others) records.delete(id);
    });
  }

  #store(change: (records: Map<string, BackupRecord>) => unknown): Promise<void> {
    return this.#writes.run(async () => {
      const next = new Map(this.#records);
      change(next);
      await this.#base.db.notes.set(setting, JSON.stringify([...next]));
      this.#records = next;
      this.#base.feed.notify();
    });
  }
}
