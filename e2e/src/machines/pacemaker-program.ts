/** Runs a Node program in this checkout, on a Debian whose Pacemaker has the other major version. Usage: pacemaker-program.ts PROGRAM ARGUMENT... */
import { spawnSync } from "node:child_process";
import { distributionOf } from "@bulkhead/core/fleet";
import { buildSystem } from "./bare-system.ts";
import { checkout } from "./manual.ts";

const isNewest = String(spawnSync("crm_simulate", ["--version"]).stdout).startsWith("Pacemaker 3");
const { packages } = distributionOf(`ID=debian\nVERSION_ID=${isNewest ? 12 : 13}`);
const root = await buildSystem(isNewest ? "bookworm" : "trixie", [
  `--include=libatomic1 ${packages.pair} ${packages.fencing} ${packages.witness}`,
]);

const enter = `
mount -t tmpfs tmp "$ROOT/tmp"
for path in /proc /dev /var/tmp "$PWD"; do
  mkdir -p "$ROOT$path"
  mount --rbind "$path" "$ROOT$path"
done
touch "$ROOT/tmp/node"
mount --bind "$NODE" "$ROOT/tmp/node"
chroot "$ROOT" crm_simulate --version
exec chroot "$ROOT" env -C "$PWD" /tmp/node "$@"`;
const { status } = spawnSync(
  "unshare",
  ["--mount", "--propagation=private", "sh", "-ec", enter, "-", ...process.argv.slice(2)],
  {
    cwd: checkout,
    env: { ...process.env, ROOT: root, NODE: process.execPath },
    stdio: "inherit",
  },
);
process.exit(status ?? 1);
