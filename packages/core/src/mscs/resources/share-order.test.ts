import { expect, it } from "vitest";
import { compileCib } from "../pacemaker/compile-cib.ts";
import { sampleCommon, sampleGroup, samplePair } from "../testing/sample.ts";
import type { MscsResource } from "../types.ts";
import { resourceType } from "./types.ts";

const types = { disk: "filesystem", ip: "ipAddress", name: "networkName", nfs: "nfsShare", smb: "smbShare" };

/** `dependencies` is keyed by resource, in file order. Each name starts with the key of its type. */
function started(dependencies: Record<string, string[]>) {
  const resources = Object.entries(dependencies).map(([name, dependsOn]) => {
    const type = types[name.replace(/\d$/, "") as keyof typeof types];
    return {
      ...sampleCommon(name, dependsOn),
      ...resourceType(type).example,
      type,
      ip: "ip",
    } as MscsResource;
  });
  const { groups, orders } = compileCib(samplePair({ groups: [sampleGroup({ name: "g", resources })] }));
  const line = groups[0]?.members.map(({ id }) => id.slice(2)).join(" ");
  return { line, orders: orders.map(({ first, next }) => `${first.slice(2)}<${next.slice(2)}`) };
}

it("starts an address after its NFS share", () => {
  const usual = { disk: [], ip: [], nfs: ["disk", "ip"] };
  expect(started(usual)).toEqual({ line: "disk nfs ip", orders: [] });
  expect(started({ disk: [], nfs: ["disk"], ip: ["nfs"] })).toEqual(started(usual));
});

it("finds the address and the disk through other resources", () => {
  const { line } = started({ disk: [], ip: ["disk"], name: ["ip"], nfs1: ["name"], nfs2: ["nfs1"] });
  expect(line).toBe("disk nfs1 nfs2 ip name");
});

it("makes an address wait for all its shares in a group that starts in parallel", () => {
  const { orders } = started({ disk: [], ip: [], nfs1: ["disk", "ip"], nfs2: ["disk", "ip"], smb: ["disk"] });
  expect(orders).toEqual(expect.arrayContaining(["nfs1<ip", "nfs2<ip"]));
  expect(orders).not.toContain("ip<nfs1");
});

it("keeps the order if the disk needs the address", () => {
  expect(started({ ip: [], disk: ["ip"], nfs: ["disk"] }).line).toBe("ip disk nfs");
});
