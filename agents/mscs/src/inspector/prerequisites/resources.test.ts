/** A resource's missing prerequisites are detected before Pacemaker starts it. */
import { distributionOf } from "@bulkhead/core/fleet";
import type { MscsResource } from "@bulkhead/core/mscs";
import { expect, it } from "vitest";
import { policy } from "../../testing/harness.ts";
import type { Machine } from "../machine.ts";
import { throwIfMissing } from "./catalog.ts";
import { missingForResources } from "./resources.ts";

const checkResources = (...args: Parameters<typeof missingForResources>) =>
  missingForResources(...args).then(throwIfMissing);

const distribution = distributionOf("ID=debian");
const whole: Machine = {
  distribution,
  missing: () => Promise.resolve([]),
  hasFile: () => Promise.resolve(true),
  hasUser: () => Promise.resolve(true),
  text: () => Promise.resolve("include = /run/bulkhead-samba/shares.conf"),
};
const bare: Machine = {
  distribution,
  missing: (programs) => Promise.resolve([...programs]),
  hasFile: () => Promise.resolve(false),
  hasUser: () => Promise.resolve(false),
  text: () => Promise.resolve(""),
};
const [group] = policy.groups;
const [address] = group!.resources;
const common = {
  name: "it",
  dependsOn: [] as string[],
  possibleOwners: [],
  restart: address!.restart,
  pendingTimeoutS: null,
  looksAliveS: null,
  isAliveS: null,
  retryAfterS: null,
};
const withResource = (...resources: MscsResource[]) => ({ ...policy, groups: [{ ...group!, resources }] });

const script = { ...common, type: "genericScript", script: "/etc/it", user: "root" } as const;
const share = { ...common, type: "smbShare", share: "x", directory: "/x", readOnly: false } as const;
const cases: [MscsResource, Machine, RegExp][] = [
  [
    { ...common, type: "timeService", config: null },
    bare,
    /^Resource it of group sql needs chronyd.*apt-get install .*chrony/,
  ],
  [{ ...common, type: "printSpooler", spoolDirectory: "/x" }, bare, /needs cupsd.*cups-daemon/],
  [
    { ...common, type: "messageQueue", broker: "rabbitmq", dataDir: "/x", port: 5672 },
    bare,
    /rabbitmq-server/,
  ],
  [
    { ...common, type: "messageQueue", broker: "mosquitto", dataDir: "/x", port: 1883 },
    bare,
    /needs mosquitto/,
  ],
  [
    { ...common, type: "nfsShare", directory: "/x", clients: "*", options: "", fsid: 1 },
    bare,
    /nfs-kernel-server/,
  ],
  [share, bare, /needs smbd.*install --no-upgrade --no-install-recommends samba"\.$/],
  [
    share,
    { ...whole, text: () => Promise.resolve("[global]") },
    /"printf '%s\\n' '' 'include = \/run\/bulkhead-samba\/shares\.conf' >>\/etc\/samba\/smb\.conf/,
  ],
  [{ ...common, type: "genericService", unit: "nginx" }, bare, /D-Bus/],
  [
    { ...common, type: "genericService", unit: "nonsense" },
    { ...whole, hasFile: (path) => Promise.resolve(path.startsWith("/run/dbus")) },
    /unit nonsense\.service, which is not installed on this node/,
  ],
  [script, { ...whole, hasUser: () => Promise.resolve(false) }, /runs as user root, which does not exist/],
  [script, { ...whole, hasFile: () => Promise.resolve(false) }, /\/etc\/it.*not an executable file/],
];

it.each(cases)("refuses $type, naming the resource and the fix", async (resource, machine, says) => {
  await expect(checkResources(withResource(resource), machine)).rejects.toThrow(says);
  await expect(checkResources(withResource(resource), whole)).resolves.toBeUndefined();
});

it("lists everything that is missing, with a single command line to fix it", async () => {
  const time = { ...common, name: "time", type: "timeService", config: null } as const;
  const print = { ...common, name: "print", type: "printSpooler", spoolDirectory: "/x" } as const;
  const policyWithAll = withResource(time, print, share, { ...script, user: "app" });
  await expect(checkResources(policyWithAll, bare)).rejects.toThrow(
    'Resource time of group sql needs chronyd, which is not installed on this node. Resource print of group sql needs cupsd, which is not installed on this node. Resource it of group sql needs smbd, which is not installed on this node. Resource it of group sql runs as user app, which does not exist on this node. Create the user on both nodes, or correct the fleet file. Run "apt-get install --no-upgrade --no-install-recommends chrony cups-daemon samba". The packages start their own units. Unless those already served something else, run "systemctl disable --now chrony cups.service cups.socket cups.path".',
  );
});

it("checks the stock agent's include file in an adopted pair", async () => {
  await expect(checkResources({ ...withResource(share), engine: "adopted" }, whole)).rejects.toThrow(
    "/etc/samba/conf.d/pacemaker-includes.conf",
  );
});

it("does not check a script that is on the group's disk", async () => {
  const disk = {
    ...common,
    name: "disk",
    type: "filesystem",
    device: "/d",
    mount: "/x",
    fs: "ext4",
    options: "",
  } as const;
  const on = withResource(disk, { ...script, dependsOn: ["disk"] });
  await expect(
    checkResources(on, { ...whole, hasFile: () => Promise.resolve(false) }),
  ).resolves.toBeUndefined();
});

it("finds an instance of a unit by its template", async () => {
  const unit = withResource({ ...common, type: "genericService", unit: "postgresql@15-main" });
  const hasFile = (path: string) =>
    Promise.resolve(path.startsWith("/run/dbus") || path === "/usr/lib/systemd/system/postgresql@.service");
  await expect(checkResources(unit, { ...whole, hasFile })).resolves.toBeUndefined();
});
