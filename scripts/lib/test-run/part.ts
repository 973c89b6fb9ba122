/** A part of the test suite, which `--only` can select. */
import type { Programs } from "./programs.ts";
import type { TestRun } from "./test-run.ts";

export interface Part {
  name: string;
  title: string;
  /** The lab tier that it requires. Without that tier, the part is skipped. */
  needs?: "front" | "back";
  /** The programs that its tests use, besides those of the lab. */
  programs?: Programs;
  /** It runs at the same time as the next part, because at least one of them mostly waits. */
  isBesideNext?: true;
  /** The files or folders of `e2e` that it runs, including their long tests. */
  covers?: readonly string[];
  run(run: TestRun): Promise<void>;
}
