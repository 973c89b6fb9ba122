/** Makes a lab node behave like a machine with one disk, on which Pacemaker hangs together with the database. */
import { outputOf } from "../system.ts";

export const disk = "/var/lib/postgresql";

/** A lab node's root cannot stall, so Pacemaker's log moves. It restarts Pacemaker, and lasts through reboots. */
export async function putPacemakerOnDataDisk(node: string, mountPoint = disk): Promise<void> {
  const script = `[ ! -L /var/log/pacemaker ] || exit 0
    systemctl stop pacemaker; mv /var/log/pacemaker ${mountPoint}/; sync -f ${mountPoint}
    ln -s ${mountPoint}/pacemaker /var/log/pacemaker; systemctl start pacemaker`;
  await outputOf(node, ["sh", "-ec", script]);
}
