/** Remembers which outside checks have ever passed. It is stored, so that a restart during an outage does not hide it. */
import type { Base } from "../../base/feature.ts";

type Options = Pick<Base, "log"> & { db: Pick<Base["db"], "settings" | "notes"> };

const settingKey = "outside-checks.paths";

export class KnownPaths {
  readonly #options: Options;
  #keys = new Set<string>();
  #isChanged = false;
  #writing: Promise<void> | null = null;

  constructor(options: Options) {
    this.#options = options;
  }

  async load(): Promise<void> {
    this.#keys = new Set(JSON.parse((await this.#options.db.settings.get(settingKey)) ?? "[]") as string[]);
  }

  has(key: string): boolean {
    return this.#keys.has(key);
  }

  add(key: string): void {
    this.#isChanged ||= !this.#keys.has(key);
    this.#keys.add(key);
  }

  keepOnly(keys: readonly string[]): void {
    const kept = new Set(keys.filter((key) => this.#keys.has(key)));
    this.#isChanged ||= kept.size !== this.#keys.size;
    this.#keys = kept;
  }

  /** Never rejects. After a failure, the next call tries again. */
  async save(): Promise<void> {
    if (this.#isChanged && !this.#writing) {
      this.#isChanged = false;
      this.#writing = this.#options.db.notes
        .set(settingKey, JSON.stringify([...this.#keys]))
        .catch((error: unknown) => {
          this.#isChanged = true;
          this.#options.log.debug({ err: error }, "could not store the paths of outside checks");
        })
        .finally(() => (this.#writing = null));
    }
    await this.#writing;
  }
}
