/**
 * Builds the VM images, then runs a command in new network and PID namespaces with the bridges that the VMs attach to. The VMs can reach
 * nothing outside, and they exit with the command. Usage: main.ts COMMAND...
 */
import { spawnSync } from "node:child_process";
import { roles } from "../machines/manual.ts";
import { imageFor } from "./images.ts";

const bridges = `
ip link set lo up
for bridge in service control; do ip link add $bridge address 02:00:00:00:00:fe type bridge; ip link set $bridge up; done
ip address add fe80::fe/64 dev control nodad
for address in 10.77.0.200/24 10.77.0.211/24 10.77.0.212/24 10.77.9.1/32; do ip address add $address dev service; done
`;

for (const role of roles) await imageFor(role);
// unshare ignores SIGINT and SIGTERM, so an interrupted run would leave its VMs running.
const unshare = [
  "--pdeathsig",
  "KILL",
  "unshare",
  "--net",
  "--pid",
  "--fork",
  "--kill-child",
  "--mount-proc",
];
// The shell stays as PID 1 to reap the VMs, which are daemons.
const shell = ["sh", "-ec", `${bridges} "$@"; exit`, "-"];
const { status } = spawnSync("setpriv", [...unshare, ...shell, ...process.argv.slice(2)], {
  stdio: "inherit",
});
process.exit(status ?? 1);
