/** The sentences that an admin reads before applying a change to a pair. */
import { describe, expect, it } from "vitest";
import { render } from "../../fleet/index.ts";
import type { MscsGroup, MscsPolicy } from "../../mscs/index.ts";
import { sampleCommon, sampleGroup, samplePair } from "../../mscs/testing/sample.ts";
import { mscsChanges } from "./mscs-changes.ts";

const changed = (after: Partial<MscsPolicy>, before: Partial<MscsPolicy> = {}) =>
  mscsChanges(samplePair(before), samplePair(after)).map(render);
const ofGroup = (after: Partial<MscsGroup>) => changed({ groups: [sampleGroup(after)] });

describe("mscsChanges", () => {
  it("reports nothing if nothing changes", () => {
    expect(changed({})).toEqual([]);
  });

  it("says that backups begin or end", () => {
    const backup = {
      stanza: null,
      command: null,
      args: null,
      machine: "witness-1",
      encryptionKey: "key",
      user: "postgres",
      maxAgeHours: 30,
    };
    expect(ofGroup({ backup })).toContainEqual(
      expect.stringMatching(/^data.sql: gets backups by witness-1 in /),
    );
    expect(changed({}, { groups: [sampleGroup({ backup })] })).toContain(
      "data/sql: is no longer backed up; the stored backups are kept",
    );
  });

  it("describes changes to the pair", () => {
    const [first, second] = samplePair().nodes;
    expect(
      changed({
        tokenMs: 2000,
        witness: null,
        fencing: null,
        nodes: [{ ...first, secondAddress: "10.78.0.11" }, second],
        networks: [
          { name: "service", subnet: "10.77.0.0/24", role: "both", link: 0 },
          { name: "crossover", subnet: "10.78.0.0/24", role: "internal", link: 1 },
        ],
      }),
    ).toEqual([
      "token timeout changes from 1000 ms to 2000 ms",
      "witness witness-1 is removed: the pair is not protected",
      "second heartbeat address of db-1 changes from none to 10.78.0.11",
      "network crossover is added (10.78.0.0/24, internal, link 1)",
      "fencing is removed: the pair is not protected",
    ]);
  });

  it("lists each changed fence parameter", () => {
    const fencing = { ...(samplePair().fencing ?? expect.fail()), nodes: { "db-1": { ip: "192.0.2.9" } } };
    expect(changed({ fencing })).toEqual([
      "value of fence parameter ip for db-1 changes from 192.0.2.1 to 192.0.2.9",
      "value of fence parameter ip for db-2 changes from 192.0.2.2 to none",
    ]);
  });

  it("ignores a different key order", () => {
    const resources = sampleGroup().resources.map((item) => {
      const entries = Object.entries(item.restart).reverse();
      return { ...item, restart: Object.fromEntries(entries) as unknown as typeof item.restart };
    });
    expect(ofGroup({ resources })).toEqual([]);
  });

  it("describes added and removed groups", () => {
    expect(changed({ groups: [sampleGroup({ name: "mail", resources: [] })] })).toEqual([
      "group data/mail is added with no resources",
      "group data/sql is removed: disk, ip (10.77.0.50), db stop",
    ]);
  });

  it("describes each changed group property", () => {
    expect(
      ofGroup({
        preferredOwners: ["db-2", "db-1"],
        failback: { allow: true, windowHours: [2, 4] },
        failover: { threshold: 3, periodHours: 6 },
        priority: "high",
        antiAffinity: ["heavy"],
        persistentState: false,
      }),
    ).toEqual([
      "data/sql: preferred owners change from db-1 to db-2, db-1",
      "data/sql: priority changes from medium to high",
      "data/sql: anti-affinity classes change from none to heavy",
      "data/sql: persistent state changes from yes to no",
      "data/sql: failback changes from prevented to allowed between 2:00 and 4:00",
      "data/sql: failover limit changes from 10 in 6 h to 3 in 6 h",
    ]);
  });

  it("describes resources with the titles that the console shows", () => {
    const [disk, ip, db] = sampleGroup().resources;
    if (disk === undefined || ip?.type !== "ipAddress" || db === undefined) return expect.fail();
    const share = { share: "docs", directory: "/srv/docs", readOnly: false };
    expect(
      ofGroup({
        resources: [
          disk,
          { ...ip, address: "10.77.0.51", restart: { ...ip.restart, threshold: 0 } },
          { ...sampleCommon("docs", ["disk"]), type: "smbShare", ...share },
        ],
      }),
    ).toEqual([
      "data/sql: address of ip changes from 10.77.0.50 to 10.77.0.51",
      "data/sql: restarts of ip change from 3 in 900 s (each after 500 ms), then failover to 0 in 900 s (each after 500 ms), then failover",
      "data/sql: File Share (SMB) docs is added",
      "data/sql: PostgreSQL db is removed and stops",
    ]);
  });

  it("describes a changed start order", () => {
    const [disk, ip, db] = sampleGroup().resources;
    if (disk === undefined || ip === undefined || db === undefined) return expect.fail();
    expect(ofGroup({ resources: [ip, disk, db] })).toEqual([
      "data/sql: start order changes from disk, ip, db to ip, disk, db",
    ]);
  });
});
