/** Missing prerequisites of a policy, checked against this machine's real files and users. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { MscsResource, Readiness } from "@bulkhead/core/mscs";
import { sampleCommon, sampleGroup, samplePair } from "@bulkhead/core/mscs/testing/sample";
import { afterAll, expect, it } from "vitest";
import { readinessOf } from "./readiness.ts";
import { prerequisitesOf } from "./resource-needs.ts";

const directory = mkdtempSync(join(tmpdir(), "bulkhead ready-"));
const file = join(directory, "file");
writeFileSync(file, "");
afterAll(() => rmSync(directory, { recursive: true }));

const common = sampleCommon("it");
const disk = {
  ...sampleCommon("disk"),
  type: "filesystem",
  device: file,
  mount: "/srv/none",
  fs: "ext4",
  options: "",
} as const;
const app = {
  ...common,
  type: "genericApplication",
  command: "sleep 9",
  directory: "/",
  user: "root",
  stopSignal: "TERM",
} as const;

function check(...resources: MscsResource[]): Promise<Readiness> {
  return readinessOf(samplePair({ fencing: null, groups: [sampleGroup({ resources })] }));
}

const cases: [string, MscsResource][] = [
  ["needs /dev/none", { ...disk, device: "/dev/none" }],
  ["is not a directory", { ...disk, mount: file }],
  ["needs nofs, which the running kernel does not support", { ...disk, fs: "nofs" as "ext4" }],
  [
    "the interface none0",
    { ...common, type: "ipAddress", address: "10.77.0.50", prefixLength: 24, interface: "none0" },
  ],
  ["runs /etc/passwd, which is not an executable", { ...app, command: "/etc/passwd -x" }],
  ["runs no-such-program", { ...app, command: "no-such-program" }],
  ["needs /none", { ...app, directory: "/none" }],
  ["runs as user no-such-user", { ...app, user: "no-such-user" }],
  ["runs /none/postgres", { ...common, type: "postgresql", dataDir: "/d", binDir: "/none", port: 5432 }],
  [
    "needs /none.conf",
    { ...common, type: "postgresql", dataDir: "/d", binDir: "/none", port: 5432, configFile: "/none.conf" },
  ],
];

it.each(cases)("finds: %s", async (text, resource) => {
  expect((await check(resource)).lacks.map((lack) => lack.text).join()).toContain(text);
});

it("ignores files on the group's disk, and reports a service's user", async () => {
  const { lacks, services, mentions } = await check(disk, {
    ...app,
    command: "/srv/none/run --config=/etc/none.conf /srv/none/x /run/x",
    directory: "/srv/none",
    user: "daemon",
  });
  expect(lacks.filter(({ text }) => text.startsWith("Resource it"))).toEqual([]);
  expect(services).toMatchObject([{ resource: "it", user: "daemon", uid: expect.any(Number), data: null }]);
  expect(mentions).toMatchObject([{ path: "/etc/none.conf", isPresent: false }]);
});

it("reads the program, files and user of a unit", async () => {
  const of = (stdout: string) =>
    prerequisitesOf({ ...common, type: "genericService", unit: "app" }, () =>
      Promise.resolve({ code: 0, stdout, stderr: "" }),
    );
  const shown = `ExecStart={ path=/opt/app ; argv[]=/opt/app -c /etc/app.conf ; ignore_errors=no ; pid=0 }
EnvironmentFiles=/etc/default/app (ignore_errors=no)
EnvironmentFiles=/etc/default/optional (ignore_errors=yes)
User=app
LoadState=loaded`;
  expect(await of(shown)).toEqual({
    programs: ["/opt/app"],
    mentions: ["/etc/app.conf"],
    files: ["/etc/default/app"],
    user: "app",
  });
  expect(await of("User=\nDynamicUser=no\nLoadState=loaded")).toEqual({ files: [] });
  expect((await of("LoadState=masked")).unitFault?.fix).toContain("unmask app");
});
