/** The Debian package: the files of the npm package with their Node, a service, and what an installation sets up. */
import { execFileSync } from "node:child_process";
import fs from "node:fs";
import path from "node:path";
import { run } from "../run.mjs";
import { root, youngSpace } from "../setup.mjs";
import { addRuntime, runtime } from "./content.mjs";

const scripts = path.join(root, "scripts/lib/package/debian");

/** Debian's words for the processors that there is a Node for. */
const architectures = { x64: "amd64", arm64: "arm64" };

/** The first PostgreSQL is installed unless a client is there, as on a machine whose database is elsewhere. */
const depends = [
  "adduser",
  "init-system-helpers",
  "libc6 (>= 2.28)",
  "libstdc++6 (>= 10)",
  "postgresql (>= 15) | postgresql-client (>= 15)",
];

const command = `#!/bin/sh
exec /usr/lib/bulkhead/${runtime}/bin/node --use-system-ca ${youngSpace} /usr/lib/bulkhead/dist/bulkhead.mjs "$@"
`;

/**
 * @param {string} content  the files of the npm package
 * @param {string} target  directory for the result
 * @returns {Promise<string>} the file
 */
export async function packForDebian(content, target) {
  const { name, version, description } = JSON.parse(
    fs.readFileSync(path.join(content, "package.json"), "utf8"),
  );
  const tree = path.join(target, "debian");
  fs.rmSync(tree, { recursive: true, force: true });
  const place = (file) => {
    const full = path.join(tree, file);
    fs.mkdirSync(path.dirname(full), { recursive: true });
    return full;
  };
  fs.cpSync(content, place("usr/lib/bulkhead"), { recursive: true });
  addRuntime(place("usr/lib/bulkhead"));
  fs.renameSync(path.join(tree, "usr/lib/bulkhead/docs"), place("usr/share/doc/bulkhead"));
  fs.writeFileSync(place("usr/share/doc/bulkhead/copyright"), copyright(content));
  fs.writeFileSync(place("usr/bin/bulkhead"), command, { mode: 0o755 });
  fs.copyFileSync(path.join(scripts, "bulkhead.service"), place("usr/lib/systemd/system/bulkhead.service"));
  for (const script of ["postinst", "prerm", "postrm"]) {
    fs.copyFileSync(path.join(scripts, script), place(`DEBIAN/${script}`));
    fs.chmodSync(place(`DEBIAN/${script}`), 0o755);
  }
  const architecture = architectures[process.arch];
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
    Description: `fleet controller for high availability in two tiers\n ${description}`,
  };
  const control = Object.entries(fields).map(([field, value]) => `${field}: ${value}\n`);
  fs.writeFileSync(place("DEBIAN/control"), control.join(""));
  // Others must be able to read it, whatever this user's umask keeps to itself.
  await run("chmod", ["-R", "u=rwX,go=rX", tree]);
  const file = path.join(target, `${name}_${version}_${architecture}.deb`);
  await run("dpkg-deb", ["--root-owner-group", "-Zxz", "-z3", "--build", tree, file]);
  fs.rmSync(tree, { recursive: true, force: true });
  return file;
}

function copyright(content) {
  const own = "Bulkhead is licensed under the Apache License 2.0: /usr/share/common-licenses/Apache-2.0";
  return `${own}\n\nIt contains code of others:\n\n${fs.readFileSync(path.join(content, "third-party-licences.txt"), "utf8")}`;
}
