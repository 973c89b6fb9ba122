/** A pair of VMs with watchdogs and no shared disk, set up with the commands and files in docs/guides/drbd.md. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { checkout } from "../machines/manual.ts";
import { createDatabase, db1, db2, witness } from "./pair-setup.ts";
import { createDisk, type Vm } from "./vm.ts";

const page = readFileSync(join(checkout, "docs/guides/drbd.md"), "utf8");

/** The page's first code block that contains `text`. */
function block(text: string): string {
  const blocks = [...page.matchAll(/^( *)```\w+\n(.*?)^ *```$/gms)].map(([, indent = "", code = ""]) =>
    code.replaceAll(new RegExp(`^${indent}`, "gm"), ""),
  );
  const found = blocks.find((code) => code.includes(text));
  if (found === undefined) throw new Error(`docs/guides/drbd.md has no code block with "${text}".`);
  return found;
}

/** The page's fleet file, with timers that allow for emulation. */
export const drbdFleetFile = block("type: drbd")
  .replace(/timing: .*/, "tokenMs: 10000")
  .replaceAll(/type: \w+,/g, "$& looksAliveS: 10,");

export async function createDrbdMachines(fillDisk = createDatabase): Promise<void> {
  await Promise.all([createNode(db1), createNode(db2), witness.create("witness")]);
  await db1.sh(block("mkfs.ext4"));
  await db1.sh(`mount /dev/drbd0 /srv/sql\n${fillDisk}\numount /srv/sql`);
  await db1.sh(block("drbdadm secondary"));
}

async function createNode(vm: Vm): Promise<void> {
  createDisk(vm.name, 2 ** 28);
  await vm.create("pair", { disks: [vm.name], hasWatchdog: true });
  await vm.write("/etc/drbd.d/sql.res", block("resource sql {"));
  await vm.sh(`mkdir /srv/sql\n${block("create-md")}\nsync`);
}
