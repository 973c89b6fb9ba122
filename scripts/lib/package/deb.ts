/** Builds the Debian package: the npm package's files, the pinned Node, systemd units and maintainer scripts. */
import { execFileSync } from "node:child_process";
import fs from "node:fs";
import path from "node:path";
import { nodePackage, root } from "../../bootstrap.mjs";
import { run } from "../run.ts";
import { semiSpaceFlag } from "../setup.ts";
import { addRuntime, manifest } from "./content.ts";

const scripts = path.join(root, "scripts/lib/package/debian");

/** PostgreSQL is installed unless its client already is, as on a machine whose database is elsewhere. */
const depends = [
  "adduser",
  "init-system-helpers",
  "libatomic1",
  "libc6 (>= 2.28)",
  "libstdc++6 (>= 10)",
  "postgresql (>= 15) | postgresql-client (>= 15)",
];

const units = ["bulkhead.service", "bulkhead-server-backup.service", "bulkhead-server-backup.timer"];

const command = `#!/bin/sh
exec /usr/lib/bulkhead/${nodePackage}/bin/node --use-system-ca ${semiSpaceFlag} /usr/lib/bulkhead/dist/bulkhead.mjs "$@"
`;

/** Where each shell looks for the completions of packages. */
const completionFiles = {
  bash: "usr/share/bash-completion/completions/bulkhead",
  zsh: "usr/share/zsh/vendor-completions/_bulkhead",
  fish: "usr/share/fish/vendor_completions.d/bulkhead.fish",
};

/** Packs the laid-out files in `content` into `target` and returns the path of the .deb file. */
export async function packForDebian(content: string, target: string): Promise<string> {
  const { name, version, description } = manifest;
  const tree = path.join(target, "debian");
  fs.rmSync(tree, { recursive: true, force: true });
  const place = (file: string) => {
    const full = path.join(tree, file);
    fs.mkdirSync(path.dirname(full), { recursive: true });
    return full;
  };
  fs.cpSync(content, place("usr/lib/bulkhead"), { recursive: true });
  addRuntime(place("usr/lib/bulkhead"));
  fs.renameSync(path.join(tree, "usr/lib/bulkhead/docs"), place("usr/share/doc/bulkhead"));
  fs.writeFileSync(place("usr/share/doc/bulkhead/copyright"), copyright(content));
  fs.writeFileSync(place("usr/bin/bulkhead"), command, { mode: 0o755 });
  const program = path.join(content, "dist/bulkhead.mjs");
  for (const unit of units)
    fs.copyFileSync(path.join(scripts, unit), place(`usr/lib/systemd/system/${unit}`));
  fs.copyFileSync(path.join(scripts, "nightly-backup"), place("usr/lib/bulkhead/nightly-backup"));
  fs.chmodSync(place("usr/lib/bulkhead/nightly-backup"), 0o755);
  for (const [shell, file] of Object.entries(completionFiles))
    fs.writeFileSync(place(file), await run(process.execPath, [program, "completion", shell]));
  for (const script of ["preinst", "postinst", "prerm", "postrm"]) {
    fs.copyFileSync(path.join(scripts, script), place(`DEBIAN/${script}`));
    fs.chmodSync(place(`DEBIAN/${script}`), 0o755);
  }
  const architecture = process.arch === "x64" ? "amd64" : process.arch;
  const kilobytes = execFileSync("du", ["-sk", "--exclude=DEBIAN", tree], { encoding: "utf8" });
  const fields = {
    Package: name,
    Version: version,
    Architecture: architecture,
    Maintainer: "The Bulkhead project",
    "Installed-Size": Number.parseInt(kilobytes, 10),
    Depends: depends.join(", "),
    Section: "admin",
    Priority: "optional",
    Description: `fleet controller for two-tier high availability\n ${description}`,
  };
  const control = Object.entries(fields).map(([field, value]) => `${field}: ${value}\n`);
  fs.writeFileSync(place("DEBIAN/control"), control.join(""));
  // The files must be world-readable, whatever this user's umask is.
  await run("chmod", ["-R", "u=rwX,go=rX", tree]);
  const file = path.join(target, `${name}_${version}_${architecture}.deb`);
  await run("dpkg-deb", ["--root-owner-group", "-Zxz", "-z3", "--build", tree, file]);
  fs.rmSync(tree, { recursive: true, force: true });
  return file;
}

function copyright(content: string): string {
  const own = "Bulkhead is licensed under the Apache License 2.0: /usr/share/common-licenses/Apache-2.0";
  return `${own}\n\nIt contains third-party code:\n\n${fs.readFileSync(path.join(content, "third-party-licences.txt"), "utf8")}`;
}
