/** Backs up to a real S3 server, and restores onto a new node without the backup machine. Needs `minio` in PATH. */
import { once } from "node:events";
import { existsSync, mkdirSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { secretReference } from "@bulkhead/core/secrets";
import { type Dialog, execute, executeOk, startDialog } from "@bulkhead/pacemaker";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { canRunBackups, Site, stanza, target } from "../testing/backup-site.ts";

const minio = (process.env["PATH"] ?? "")
  .split(":")
  .map((directory) => join(directory, "minio"))
  .find(existsSync);

describe.skipIf(!canRunBackups || minio === undefined)("backups in S3", { timeout: 240_000 }, () => {
  let site: Site;
  let server: Dialog;

  beforeAll(async () => {
    site = new Site();
    const { address } = site.keeper;
    const [endpoint, certs, caFile] = [
      `${address}:9443`,
      join(site.root, "certs"),
      join(site.root, "ca.crt"),
    ];
    const { cert, key } = await site.certify("s3", address);
    for (const directory of [certs, join(site.root, "s3/backups")]) mkdirSync(directory, { recursive: true });
    writeFileSync(join(certs, "public.crt"), cert);
    writeFileSync(join(certs, "private.key"), key);
    const environment = ["ROOT_USER=bulkhead", "ROOT_PASSWORD=secret-of-s3", "BROWSER=off", "UPDATE=off"].map(
      (one) => `MINIO_${one}`,
    );
    const options = ["--quiet", `--address=${endpoint}`, `--certs-dir=${certs}`];
    server = startDialog("env", [...environment, minio ?? "", "server", ...options, join(site.root, "s3")]);
    const retries = ["--retry", "60", "--retry-delay", "1", "--retry-all-errors"];
    await executeOk(
      execute,
      ["curl", "-fs", ...retries, "--cacert", caFile, `https://${endpoint}/minio/health/cluster`],
      { timeoutMs: 90_000 },
    );
    const secretKey = secretReference("s3@1");
    site.repository = {
      directory: "/",
      s3: { endpoint, bucket: "backups", region: "us-east-1", accessKey: "bulkhead", secretKey, caFile },
    };
    await site.start();
  });

  afterAll(async () => {
    if (server.kill("SIGKILL")) await once(server, "exit");
    await site.close();
  });

  it("backs up, and passes the restore test", async () => {
    await site.sql("CREATE TABLE orders AS SELECT 'a' AS name");
    expect(await site.keeper.finish({ kind: "back-up", stanza })).toMatchObject({ state: "done" });
    await site.sql("INSERT INTO orders VALUES ('b')");
    expect(await site.keeper.finish({ kind: "test-restore", stanza, mark: await site.mark() })).toMatchObject(
      { state: "done" },
    );
    expect(existsSync(join(site.keeper.context.paths.units, "bulkhead-pgbackrest.service"))).toBe(false);
  });

  it("restores over the empty database of a new pair", async () => {
    await site.control("stop");
    renameSync(site.node.data, join(site.root, "lost"));
    await site.createDatabase();
    expect(await site.node.finish({ kind: "prepare-restore", ...target, at: null })).toMatchObject({
      state: "done",
    });
    await site.control("stop");
    expect(await site.node.finish({ kind: "finish-restore", ...target })).toMatchObject({ state: "done" });
    const replace = { kind: "replace-data", ...target, suffix: "1", hasRestore: true } as const;
    expect(await site.node.finish(replace)).toMatchObject({ state: "done" });
    await site.control("start");
    expect(await site.sql("SELECT string_agg(name, ' ' ORDER BY name) FROM orders")).toBe("a b");
    expect(await site.mark()).toMatchObject({ isArchived: true, timeline: 2 });
  });
});
