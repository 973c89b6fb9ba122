/** Presses Tab in real shells, with names from a real controller. */
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { productDir } from "../base/paths.ts";
import { commandLine } from "../testing/command-line.ts";
import { eventually, startStory } from "../testing/story.ts";

const story = startStory();
let home = "";

beforeAll(async () => {
  await story.deployAll();
  home = join(story.rig.dataDir, "home");
  mkdirSync(join(home, "functions"), { recursive: true });
  // Otherwise fish parses every man page in the background.
  mkdirSync(join(home, ".local/share/fish/generated_completions"), { recursive: true });
  writeFileSync(join(home, "fleet.yaml"), "");
  writeFileSync(join(home, "functions/_bulkhead"), (await commandLine(story)(["completion", "zsh"])).out);
  const cli = `'${process.execPath}' '${join(productDir, "apps/cli/bin/bulkhead.mjs")}'`;
  // The completed command is printed instead of being run.
  const script = `#!/bin/sh\ncase $1 in __complete|completion) exec ${cli} "$@";; *) echo "ran<$*>";; esac\n`;
  writeFileSync(join(home, "bulkhead"), script, { mode: 0o755 });
});

const compinit = "autoload -U compinit; compinit -u -D";

describe.each([
  ["bash --norc", "source <(bulkhead completion bash)"],
  ["zsh -f", `${compinit}; source <(bulkhead completion zsh)`],
  // As installed by the Debian package.
  ["zsh -f", `fpath=(~/functions $fpath); ${compinit}`],
  ["fish --no-config", "bulkhead completion fish | source"],
])("%s: %s", (shell, setup) => {
  const isInstalled = spawnSync(shell.split(" ")[0] ?? "", ["--version"]).status === 0;

  it.skipIf(!isInstalled)("completes commands, options, names and files", { timeout: 180_000 }, async () => {
    const path = `${home}:${process.env["PATH"]}`;
    const env = { HOME: home, PATH: path, TERM: "dumb", BULKHEAD_DATA: story.rig.dataDir };
    const child = spawn("script", ["--quiet", "--command", shell, "/dev/null"], { cwd: home, env });
    onTestFinished(async () => {
      child.stdin.end("exit\n");
      await once(child, "close");
    });
    let screen = "";
    child.stdout.on("data", (chunk) => (screen += String(chunk)));
    const type = (keys: string) => {
      screen = "";
      child.stdin.write(`${keys}\n`);
      return eventually(() => /ran<(.*)>/.exec(screen)?.[1] ?? expect.fail(screen));
    };
    await type(`${setup}; bulkhead ready`);
    for (const [keys, expected] of [
      ["wl\tdrainst\tweb:web-2\t--dead\t5m", "wlbs drainstop web:web-2 --deadline 5m"],
      ["mscs offline data:sql/di\t--y\t", "mscs offline data:sql/disk --yes"],
      ["mscs resume data:db-1 --failback=im\t", "mscs resume data:db-1 --failback=immediate"],
      ["mscs move data:\t", "mscs move data:sql"],
      ["nodes revoke wi\t", "nodes revoke witness-1"],
      ["apply -f fle\t", "apply -f fleet.yaml"],
      ["apply --file=fle\t", "apply --file=fleet.yaml"],
      ["server ba\t", "server backup"],
    ])
      expect(await type(`bulkhead ${keys}`)).toBe(expected);
  });
});
