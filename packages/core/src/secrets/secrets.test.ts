import { describe, expect, it } from "vitest";
import {
  isSecretFact,
  literalRedactions,
  literalsIn,
  maskLiterals,
  mayHoldSecret,
  namedRedactions,
  pinSecrets,
  redact,
  secretReference as ref,
  resolveSecrets,
  secretMasker,
  secretsUsedBy,
  withoutLiteralsOf,
} from "./index.ts";

const parameter = (name: string, value: string) => ({ parameters: { [name]: value } });
const command = (line: string) => ({ command: line });
const probe = (program: string, ...args: string[]) => ({ check: { command: program, args } });

describe("a literal", () => {
  it.each<object>([
    ...[
      "passwd",
      "PASSWORD",
      "pwd",
      "test_pass",
      "monpassword",
      "erlang_cookie",
      "key",
      "auth",
      "credentials",
      "hexadecimal_kg",
      "secretKey",
      "api-token",
    ].map((name) => parameter(name, "Invented, to Invented")),
    { fencing: { nodes: { "db-1": { pwd: "Invented" } } } },
    parameter("options", "--user app --password=Invented"),
    parameter("dsn", "host=db password='Invented Invented' port=5432"),
    parameter("url", "amqp://app:Invented@Invented@mq/"),
    command("/bin/app --password Invented --port 80"),
    command('/bin/app -token "Invented Invented"'),
    command("env PGPASSWORD=Invented /bin/app"),
    command("java -Ddb.password=Invented -jar app.jar"),
    command(`/bin/app --config '{"apiKey": "Invented"}'`),
    command("/usr/bin/mysql -u app -pInvented"),
    command("curl -u app:Invented -H 'Authorization: Bearer Invented' https://example.org/"),
    command(`/bin/app --key ${ref("a")} --password Invented`),
    { options: "username=app,password=Invented" },
    { check: { path: "/healthz?token=Invented" } },
    probe("/bin/check", "--password", "Invented Invented"),
    probe("/usr/bin/redis-cli", "-a", "Invented", "ping"),
    ...[
      "AUTH Invented\r\nPING",
      "auth app Invented",
      "USER app\r\nPASS Invented",
      "a1 LOGIN app Invented",
    ].map((send) => ({ check: { send } })),
  ])("is masked in %j", (part) => {
    expect(JSON.stringify(maskLiterals(part))).not.toContain("Invented");
    expect(literalsIn(part).join()).toContain("Invented");
    expect(mayHoldSecret(JSON.stringify(part))).toBe(true);
  });

  it.each<object>([
    ...[
      "passwd_script",
      "key_file",
      "keyfile",
      "smb_passdb_backend",
      "check_passwd_use_empty",
      "bypass",
      "passive",
      "user",
    ].map((name) => parameter(name, "value")),
    parameter("auth", "md5"),
    parameter("replication_master_ssl_key", "/etc/mysql/client.key"),
    parameter("password", ref("db")),
    command(`/bin/app --password ${ref("db-password")} --url mysql://app:${ref("db")}@db/`),
    command('/bin/app --password "$(cat /etc/app/password)" --token $TOKEN --password-file /etc/app/pw'),
    command("/bin/app --no-password run -p 80"),
    { options: "credentials=/etc/cifs/share" },
    { name: "password", tokenMs: 1000 },
    ...["AUTH TLS\r\n", `AUTH ${ref("db")}\r\nPING`].map((send) => ({ check: { send } })),
  ])("is not detected in %j", (part) => expect(maskLiterals(part)).toBe(part));

  it("is masked without changing the rest of a command line", () => {
    expect(maskLiterals(command("/bin/app --password a --port 80"))).toEqual(
      command("/bin/app --password ******** --port 80"),
    );
  });

  it("is recognized in the CIB", () => {
    expect(isSecretFact("primitive sql.db: passwd (id)", [ref("db"), "changed by hand"])).toBe(true);
    expect(isSecretFact("primitive sql.db: user (id)", ["a", null])).toBe(false);
  });
});

describe("a reference", () => {
  it("is pinned, then resolved in one pass", () => {
    const pinned = pinSecrets(parameter("passwd", `a${ref("db")}`), new Map([["db", "data/db@2"]]));
    expect(secretsUsedBy(pinned)).toEqual(["data/db@2"]);
    const value = `$& ${ref("data/db@2")}`;
    expect(resolveSecrets(pinned, { "data/db@2": value })).toEqual(parameter("passwd", `a${value}`));
  });

  it("is not confused with shell parameter expansion", () => {
    expect(secretsUsedBy(command(`/bin/app ${ref("-none")} ${ref("0:4")}`))).toEqual([]);
  });
});

describe("a report", () => {
  const named = namedRedactions({ "db@1": "Invented value-1", "data/short@1": "sql" });

  it("has references instead of values, including escaped and truncated ones", () => {
    const report = {
      why: "denied: Invented value-1.",
      command: String.raw`app Invented\ value\-1`,
      text: "got Invented valu",
    };
    expect(redact(report, named)).toEqual({
      why: `denied: ${ref("db")}.`,
      command: `app ${ref("db")}`,
      text: `got ${ref("db")}`,
    });
  });

  it("keeps names and longer words that contain a short value", () => {
    const report = { name: "sql", why: "mysql has stopped" };
    expect(redact(report, named)).toBe(report);
    expect(redact({ found: "sql" }, named)).toEqual({ found: ref("short") });
    expect(redact({ failureLog: ["sql"], names: ["sql"] }, named)).toEqual({
      failureLog: [ref("short")],
      names: ["sql"],
    });
    expect(redact({ why: "exit code 1" }, literalRedactions(["1"]))).toEqual({ why: "exit code 1" });
  });
});

describe("a program that repeats only the password", () => {
  const report = (password: string) => ({ text: `login with ${password} as backup failed` });
  const masked = { text: "login with ******** as backup failed" };

  it.each([
    [probe("/bin/check", "--catalog", "user=backup password=Invented-7 dbname=catalog"), "Invented-7"],
    [probe("/bin/check", "user=backup password='Invented 7' dbname=catalog"), "Invented 7"],
    [probe("/bin/check", String.raw`password='Invented\'7' dbname=catalog`), "Invented'7"],
    [probe("/bin/check", "Server=db;Password=Invented-7;User Id=backup"), "Invented-7"],
    [probe("/bin/check", "postgres://backup:Invented%407@db/catalog"), "Invented@7"],
    [probe("/bin/check", "https://db/?password=Invented-7&user=backup"), "Invented-7"],
    [probe("/bin/sh", "-c", "mysql -pInvented-7 catalog"), "Invented-7"],
    [parameter("options", "password=Invented-7,vers=3"), "Invented-7"],
    [parameter("authorization", "Bearer Invented-7"), "Invented-7"],
    [command(String.raw`/bin/app --password Invented\ 7`), "Invented 7"],
  ])("of %j gets it masked", (source, password) => {
    expect(withoutLiteralsOf(source, report(password))).toEqual(masked);
  });

  it.each(["postgres://backup:Invented%2D7@db/catalog", "host=db password=Invented-7 user=backup"])(
    "of the named secret %s gets it masked",
    (value) => {
      expect(redact(report("Invented-7"), namedRedactions({ "url@1": value }))).toEqual(masked);
    },
  );
});

describe("a secret that is one of Bulkhead's words", () => {
  const masked = <T>(secret: string, report: T): T => redact(report, literalRedactions([secret]));

  it.each([
    ["database", "Run bulkhead database backup data/sql. The databases have no replica."],
    ["Replica", "Replica db-2 is behind."],
    ["password", "Change the password in the device."],
    ["postgres", "postgresql.service cannot read /var/lib/postgresql as the user postgres."],
    ["certificate rotation 7", "The certificate expires soon."],
  ])("%s stays in a sentence", (secret, text) => {
    const report = { message: text, fix: text, found: text, steps: [{ at: 1, text }] };
    expect(masked(secret, report)).toBe(report);
    expect(secretMasker([secret])(text, "bulkhead")).toBe(text);
  });

  it("is masked in what programs and users have written", () => {
    const report = (text: string): object[] => [
      { healthText: text, lastFailure: text, failureLog: [text], output: text, error: text, args: [text] },
      { rule: "http", text },
      { node: "db-1", kind: "failing", text },
      { wanted: text, found: text },
    ];
    expect(masked("database", report("login with database failed"))).toEqual(
      report("login with ******** failed"),
    );
    expect(secretMasker(["database"])("login with database failed")).toBe("login with ******** failed");
  });

  it.each(["password=%", "--token %", "invalid password '%'", "postgres://app:%@db", "mysql -p%"])(
    "is masked where a sentence quotes %s",
    (quote) => {
      const report = (value: string): object => ({
        message: `The database failed: ${quote.replace("%", value)}`,
      });
      expect(masked("database", report("database"))).toEqual(report("********"));
    },
  );

  it.each(["sunshine", "DATABASE", "database7", "primary database node"])("is not %s", (secret) => {
    expect(masked(secret, { message: `login with ${secret} failed` })).toEqual({
      message: "login with ******** failed",
    });
  });
});
