/** Finds the shell files that ShellCheck reads: all but those that are older than the check. */
import fs from "node:fs";
import path from "node:path";
import { root } from "../../bootstrap.mjs";
import { run } from "../run.ts";

/** Written before 0.3.0. Remove a file from this list when you rewrite it. */
const unchecked = [
  "agents/mscs/ocf/{application,disk,filesystem,gate,ip-address,message-queue,network-name,nfs-share}",
  "agents/mscs/ocf/{postgresql,print-spooler,script,smb-share,time-service}",
  "agents/node/install.sh.template",
  "apps/lab/files/{boot.sh,control-group.sh,fence_bulkhead_lab,first.sh,systemctl}",
  "e2e/src/patch/apt-repository.sh",
  "e2e/src/vms/files/{build-base,build-image,power}.sh",
  "packages/nft/src/testing/editors/{none,readline}.sh",
  "scripts/lib/package/debian/{preinst,postinst,postrm,prerm}",
];

export interface ShellFile {
  name: string;
  shell: string;
}

export async function shellFiles(): Promise<ShellFile[]> {
  const listing = ["ls-files", "-z", "--cached", "--others", "--exclude-standard"];
  const old = new Set(fs.globSync(unchecked, { cwd: root }));
  return (await run("git", listing, { cwd: root })).split("\0").flatMap((name) => {
    const file = path.join(root, name);
    if (old.has(name) || !fs.statSync(file, { throwIfNoEntry: false })?.isFile()) return [];
    const named = /^#!.*\b(bash|sh)\b/.exec(fs.readFileSync(file, "utf8"))?.[1];
    const shell = named ?? (name.endsWith(".sh") ? "sh" : null);
    return shell === null ? [] : [{ name, shell }];
  });
}
