/** Reloads a systemd service. It never starts or restarts one. */
import type { RunCommand } from "@bulkhead/runtime";

/** Returns why the reload failed, or null. Never rejects. */
export async function reloadUnit(unit: string, run: RunCommand): Promise<string | null> {
  const systemctl = async (...args: string[]): Promise<string | null> => {
    const { code, stderr } = await run("systemctl", [...args, "--", unit]);
    return code === 0 ? null : stderr.trim().split("\n")[0]?.slice(0, 200) || "systemd does not respond";
  };
  if ((await run("systemctl", ["is-system-running"])).stdout.trim() !== "stopping")
    return systemctl("reload");
  // During a shutdown the unit's stop is already queued, so systemd refuses a reload. It still delivers a signal.
  const { stdout } = await run("systemctl", ["show", "--property=Type,ExecReload,ReloadSignal", "--", unit]);
  const signal = reloadSignalOf(stdout);
  if (signal === null) return "systemd reloads no unit during a shutdown, and its reload signal is unknown";
  return systemctl("kill", "--kill-who=main", `--signal=${signal}`);
}

/** The signal that the unit's own reload sends to its main process. It is never guessed, because the wrong one kills a server. */
function reloadSignalOf(properties: string): string | null {
  if (/^Type=notify-reload$/m.test(properties)) return /^ReloadSignal=(\w+)$/m.exec(properties)?.[1] ?? null;
  const commands = properties.match(/^ExecReload=.*/gm)?.join("\n") ?? "";
  if (/path=\S*\/nginx ;.* -s reload ;/.test(commands)) return "HUP";
  if (/path=\S*\/(apache2?ctl|httpd) ;.* graceful ;/.test(commands)) return "USR1";
  return /argv\[\]=(?:\S*\/)?kill -(?:s )?(\w+) \$\{?MAINPID\}? ;/.exec(commands)?.[1] ?? null;
}
