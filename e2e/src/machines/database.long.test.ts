/** Follows the manual from bare machines behind default-deny firewalls to a replicated database that survives a reboot. */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { owner, snapshot, waitForHealthyPair } from "../fleet.ts";
import { bulkhead, inNode, outputOf, until } from "../system.ts";
import type { Background } from "./background.ts";
import { bareSystem } from "./bare-system.ts";
import { command, databaseCommands, documentedPorts, unusedCommands } from "./manual.ts";
import {
  applyFirstFleet,
  bootOnly,
  enroll,
  expectSuccess,
  installPackages,
  reboot,
  runInTerminal,
  runLocally,
  startController,
  startMachines,
  tokenFromCli,
  waitUntilOnline,
} from "./steps.ts";

const suite = process.env["BULKHEAD_SUITE"] ?? "";
const pair = ["db-1", "db-2"];
const witness = "witness-1";
const all = [...pair, witness];
const password = "correct-horse";

const sh = (node: string, line: string, input = ""): Promise<string> =>
  outputOf(node, ["sh", "-ec", line], input);

/** Drops all other incoming traffic, even ping, now and after a reboot. */
async function allowOnly(node: string, ports: readonly string[]): Promise<void> {
  const rules = `table inet filter
flush table inet filter
table inet filter {
  chain input {
    type filter hook input priority filter; policy drop
    iif lo accept
    ct state established,related accept
    ${ports.map((port) => `${port.toLowerCase().replace(" ", " dport ")} accept`).join("\n")}
  }
}
`;
  await sh(
    node,
    "cat > /etc/nftables.conf; systemctl enable nftables; systemctl reload-or-restart nftables",
    rules,
  );
}

async function asClient(statements: string): Promise<string> {
  const psql = command(/^psql /).replace("192.0.2.", "10.77.0.");
  const line = `PGPASSWORD=${password} timeout 30 ${psql} -qAt -v ON_ERROR_STOP=1`;
  return (await sh("client", line, statements)).trim();
}

/** Resolves with the number of rows. */
const addRow = (): Promise<string> =>
  asClient("INSERT INTO orders DEFAULT VALUES; SELECT count(*) FROM orders");

/** Resolves with the primary. */
async function expectProtected(): Promise<string> {
  await waitForHealthyPair().catch(async (error: Error) =>
    expect.fail(`${error.message}\n${(await bulkhead("mscs", "show", "data")).stdout}`),
  );
  await runLocally(command(/ mscs show /));
  const primary = await until("a primary", owner);
  const query = "SELECT sync_state FROM pg_stat_replication";
  expect(await sh(primary, "runuser -u postgres -- psql -At", query)).toBe("sync\n");
  return primary;
}

describe(`a replicated database on fresh machines ${suite}`, () => {
  let machines: Background | undefined;
  let controller: Background | undefined;

  beforeAll(async () => {
    machines = startMachines("--system", await bareSystem(suite));
    controller = await startController();
    await bootOnly(machines, all);
    await sh("client", "apt-get install --no-install-recommends postgresql-client");
    await sh(witness, "apt-get install --no-install-recommends nftables");
  });
  afterAll(async () => {
    await controller?.stop();
    await machines?.stop();
  });

  it("installs the packages, and enrolls the machines behind their firewalls", async () => {
    await Promise.all(
      all.map(async (node) => {
        await installPackages(node, node === witness ? "witness" : "pair", suite);
        await allowOnly(node, documentedPorts(node === witness ? "Witness" : "Node of a pair"));
        await enroll(node, await tokenFromCli(node));
      }),
    );
    await waitUntilOnline(all);
  });

  it("installs PostgreSQL on both nodes", async () => {
    for (const step of [/install \S+ postgresql$/, /disable postgresql/, /pg_hba/])
      await Promise.all(pair.map((node) => expectSuccess(runInTerminal(node, command(step)))));
  });

  it("deploys the example, and serves a client", async () => {
    await applyFirstFleet({ without: ["wlbs", "intranet"] });
    const primary = await expectProtected();
    await sh(primary, `setsid --wait ${command(/createuser/)}`, `${password}\n${password}\n`);
    await sh(primary, command(/createdb/));
    await asClient("CREATE TABLE orders (id serial)");
    expect(await addRow()).toBe("1");
    for (const node of all) await sh(node, command(/^bulkhead-agent firewall/));
    expect(unusedCommands().filter((line) => databaseCommands.test(line))).toEqual([]);
  });

  it("serves again after both nodes reboot at once", async () => {
    await Promise.all(pair.map(reboot));
    await expectProtected();
    expect(await addRow()).toBe("2");
    for (const node of all)
      expect(await sh(node, "nft list chain inet filter input")).toContain("policy drop");
  });

  it("serves from the other node after a move", async () => {
    const before = await owner();
    await expectSuccess(bulkhead("mscs", "move", "data:sql"));
    expect(await expectProtected()).not.toBe(before);
    expect(await addRow()).toBe("3");
    const problems = async () => (await snapshot()).problems.filter(({ place }) => place.kind === "mscs");
    await expect.poll(problems, { timeout: 30_000, interval: 1000 }).toEqual([]);
  });

  it("names the database's port if the firewall blocks it", async () => {
    await allowOnly("db-1", ["UDP 5405-5406"]);
    const { code, stdout } = await inNode("db-1", command(/^bulkhead-agent firewall/).split(" "));
    expect(stdout).toContain("nft insert rule inet filter input tcp dport 5432 accept");
    expect(code).toBe(1);
  });
});
