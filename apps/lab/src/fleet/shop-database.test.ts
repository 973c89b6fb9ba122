import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { poolerSettings } from "./shop-database.ts";

const template = readFileSync(new URL("../../files/pgbouncer.ini", import.meta.url), "utf8");

it("gives PgBouncer the password and the TLS options of the connection string", () => {
  const url =
    "postgresql://shop:a%24%26b@10.77.0.50:5432/shop?sslmode=verify-full&sslrootcert=%2Fetc%2Fca.crt";
  const [databases, pooler] = poolerSettings(template, url).split("[pgbouncer]");
  expect(databases).toContain("shop = host=10.77.0.50 user=shop password='a$&b'\n");
  expect(pooler).toContain("\nserver_tls_sslmode = verify-full\nserver_tls_ca_file = /etc/ca.crt\n");
});
