/** Finds a hook that this host could not run, so that the deployment fails instead of a later takeover. */
import { hookKey, type WlbsPolicy } from "@bulkhead/core/wlbs";
import type { HookLauncher } from "@bulkhead/runtime";

const [missing, notExecutable] = [3, 4];
const test = `test -e "$0" || exit ${missing}; test -f "$0" && test -x "$0" || exit ${notExecutable}`;

/** Rejects with the first problem. Hooks that `before` has are not checked, so that they cannot block unrelated changes. */
export async function checkHooks(
  launcher: HookLauncher,
  policy: WlbsPolicy,
  before: WlbsPolicy | null,
): Promise<void> {
  const accepted = new Set(before?.rules.flatMap(({ hooks = [] }) => hooks.map(hookKey)));
  const checked = new Set<string>();
  for (const { name, hooks = [] } of policy.rules)
    for (const { command, user, group } of hooks.filter((hook) => !accepted.has(hookKey(hook)))) {
      const key = JSON.stringify([command, user, group]);
      if (checked.has(key)) continue;
      checked.add(key);
      const failure = await launcher.run(
        { command: "/bin/sh", args: ["-c", test, command], user, group, timeoutMs: 10_000, environment: {} },
        { signal: new AbortController().signal, onOutput: () => undefined },
      );
      if (failure === null) continue;
      const known: Record<number, string> = {
        [missing]: `the file does not exist, or user ${user} cannot reach it`,
        [notExecutable]: `user ${user} cannot execute it`,
      };
      throw new Error(
        `Hook ${command} of rule ${name} cannot run: ${known[failure.exitCode ?? 0] ?? failure.text}.`,
      );
    }
}
