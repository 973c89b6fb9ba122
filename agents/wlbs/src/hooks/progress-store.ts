/** Remembers which hooks have run since boot, so that a restart of the agent does not run them again. */
import { join } from "node:path";
import { errorText, isRecord } from "@bulkhead/core/fleet";
import { type HookProgress, servingStates } from "@bulkhead/core/wlbs";
import { parsed } from "@bulkhead/protocol";
import { createStateFile, type ModuleContext, type StateFile, thisBoot } from "@bulkhead/runtime";

export class ProgressStore {
  readonly #file: StateFile<unknown>;
  readonly #context: ModuleContext;
  readonly #bootId = thisBoot().bootId;
  #saved = "[]";

  constructor(context: ModuleContext) {
    this.#context = context;
    this.#file = createStateFile(join(context.stateDir, "hooks.json"), parsed);
  }

  /** By rule. If the file is unusable, hooks run again as after a boot. */
  read(): Map<string, HookProgress> {
    const entry = this.#file.read();
    const { bootId, rules } =
      entry.kind === "good" && isRecord(entry.value) ? entry.value : { bootId: null, rules: [] };
    if (bootId !== this.#bootId || !Array.isArray(rules)) return new Map();
    this.#saved = JSON.stringify(rules);
    // The file has a checksum, but a newer agent may have written a state that this one does not know.
    return new Map(
      (rules as [string, HookProgress][]).filter(([, { state }]) => state && servingStates.includes(state)),
    );
  }

  /** Never throws: a full disk must not keep hooks from running. */
  save(progress: readonly [rule: string, HookProgress][]): void {
    const rules = progress.map(([rule, each]) => [rule, { ...each, next: null }]);
    const text = JSON.stringify(rules);
    if (text === this.#saved) return;
    this.#saved = text;
    try {
      if (rules.length > 0) this.#file.write({ bootId: this.#bootId, rules });
      else this.#file.remove();
    } catch (error) {
      this.#context.log.warn({ problem: errorText(error) }, "cannot record which hooks have run");
    }
  }
}
