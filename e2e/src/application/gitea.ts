/** Gitea from conda-forge, installed as docs/guides/application-settings.md says, and its visitors. */
import { chmodSync, copyFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { front } from "../machines/first-site.ts";
import { sharedFile } from "../machines/installed.ts";
import { expectSuccess } from "../machines/steps.ts";
import { Guide } from "../postgresql/guides.ts";
import { labData, runProgram, vip } from "../system.ts";
import { asRoot, write } from "./machines.ts";

export const guide = new Guide("docs/guides/application-settings.md", {
  "https://builds.example.org": "file:///run/lab",
});

export const onFront = (script: string): Promise<string[]> =>
  Promise.all(front.map((host) => asRoot(host, script)));

/** Nodes cannot download anything, but each sees a directory of this machine as /run/lab. */
export async function publishGitea(versions: readonly string[]): Promise<void> {
  const [prefix, build] = [join(labData, "gitea"), join(labData, "gitea-build")];
  const source = ["--override-channels", "--channel", "conda-forge", "gitea"];
  await expectSuccess(runProgram("micromamba", ["create", "--yes", "--prefix", prefix, ...source]));
  mkdirSync(build, { recursive: true });
  copyFileSync(join(prefix, "bin/gitea"), join(build, "gitea"));
  writeFileSync(join(build, "start"), guide.block("INSTALL_LOCK"));
  writeFileSync(join(build, "gitea.service"), guide.block("ExecStart="));
  for (const program of ["gitea", "start"]) chmodSync(join(build, program), 0o755);
  // The machines' package cache has no Git. This one finds its libraries beside itself.
  const git =
    'cd "$0" && tar -cf "$1" bin/git lib/libcrypto.so* lib/libz.so* lib/libiconv.so* lib/libpcre2-8.so*';
  for (const host of front) {
    await expectSuccess(runProgram("sh", ["-c", git, prefix, sharedFile(host, "git.tar")]));
    for (const version of versions) {
      const archive = sharedFile(host, `gitea-${version}.tar`);
      await expectSuccess(
        runProgram("tar", ["-C", build, "-cf", archive, "gitea", "start", "gitea.service"]),
      );
    }
  }
  await onFront(
    "umask 022; mkdir /opt/git; tar -xf /run/lab/git.tar -C /opt/git; ln -s /opt/git/bin/git /usr/bin",
  );
}

/** Returns the files in /etc that have changed, apart from the list of accounts. */
export async function installGitea(host: string): Promise<string[]> {
  await asRoot(host, "touch began");
  await write(host, "/etc/nginx/sites-available/default", guide.block("proxy_pass"));
  await write(host, "/etc/bulkhead/release", guide.block("runuser"));
  await asRoot(host, guide.block("useradd"));
  const changed = (await asRoot(host, "find /etc -type f -newer began")).trim().split("\n");
  return changed
    .filter((file) => !/^\/etc\/(passwd|group|g?shadow|sub[ug]id|\.pwd\.lock)-?$/.test(file))
    .sort();
}

const mainPid = "$(systemctl show --value --property=MainPID gitea)";

export const processIds = (): Promise<string[]> => onFront(`echo ${mainPid}`);

/** What each host's running process has. */
export async function valuesOf(name: string): Promise<(string | undefined)[]> {
  return (await onFront(`base64 -w0 /proc/${mainPid}/environ`)).map((encoded) =>
    Buffer.from(encoded, "base64")
      .toString()
      .split("\0")
      .find((variable) => variable.startsWith(`${name}=`))
      ?.slice(name.length + 1),
  );
}

/** Each request has a connection of its own, reaches the database, and is never repeated. */
export async function startVisitors(): Promise<void> {
  const request = `curl -s -m 10 -o /dev/null -w '%{http_code}\\n' http://${vip}/api/healthz`;
  await write("client", "/root/visitor", `while :; do ${request} >>/run/lab/visits.log; sleep 0.1; done\n`);
  await asRoot(
    "client",
    "touch /run/lab/visits.log; for n in 1 2; do systemd-run -G -u visitor-$n sh /root/visitor; done",
  );
}

const statuses = (): string[] =>
  readFileSync(sharedFile("client", "visits.log"), "utf8").split("\n").slice(0, -1);

export async function withoutFailedRequests<T>(work: () => Promise<T>): Promise<T> {
  const [before, since] = [statuses().length, Date.now()];
  const result = await work();
  const [during, seconds] = [statuses().length, Math.round((Date.now() - since) / 1000)];
  await expect.poll(() => statuses().length, { timeout: 30_000, interval: 200 }).toBeGreaterThan(during + 10);
  expect(
    statuses()
      .slice(before)
      .filter((status) => status !== "200"),
  ).toEqual([]);
  expect(during - before).toBeGreaterThan(20);
  console.log(`It took ${seconds} s, and 0 of ${during - before} requests failed.`);
  return result;
}
