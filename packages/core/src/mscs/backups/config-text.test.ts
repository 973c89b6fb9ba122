import { expect, it } from "vitest";
import type { Repository } from "../../fleet/index.ts";
import { pgBackRestClients, pgBackRestConfig } from "./config-text.ts";

const machine = (node: string): Repository["machine"] => ({ node, address: "192.0.2.1" });
const host = { node: "witness-1", paths: { config: "/etc", work: "/var", sockets: "/run" } };
const repository: Repository = {
  cluster: "data",
  group: "sql",
  stanza: "data-sql",
  machine: machine("witness-1"),
  nodes: ["db-1", "db-2"].map(machine),
  port: 5432,
  directory: "/srv/backups",
  encryptionKey: "key",
  s3: null,
  dailyAt: "02:30",
  keepDays: 14,
};

it("admits each machine only to its own stanzas", () => {
  const other = {
    ...repository,
    stanza: "shop-sql",
    machine: machine("db-1"),
    nodes: ["shop-1", "shop-2"].map(machine),
  };
  expect(Object.fromEntries(pgBackRestClients([repository, other], "db-1"))).toEqual({
    "witness-1": ["data-sql"],
    "shop-1": ["shop-sql"],
    "shop-2": ["shop-sql"],
  });
});

it.each(["hidden\nrepo1-path=/etc", "hidden ", ""])(
  "refuses the key %j without showing it",
  (encryptionKey) => {
    const write = (): string =>
      pgBackRestConfig(host, [{ repository: { ...repository, encryptionKey }, database: null }], "2.45");
    expect(write).toThrow("repo1-cipher-pass");
    expect(write).not.toThrow("hidden");
  },
);

it.each([
  ["2.45", "repo1-retention-diff=2", "repo1-block"],
  ["2.55.1", "repo1-block=y", "repo1-retention-diff"],
])("keeps the differential backups of version %s small or few", (version, wanted, unwanted) => {
  const text = pgBackRestConfig(host, [{ repository, database: null }], version);
  expect([text.includes(wanted), text.includes(unwanted)]).toEqual([true, false]);
});
