/** The manual's steps from bare machines behind default-deny firewalls to a site with a replicated database. */
import { outputOf } from "../system.ts";
import { command, documentedPorts, type Role } from "./manual.ts";
import { expectSuccess, installPackages, runInTerminal, setUpWebServer } from "./steps.ts";

export const pair = ["db-1", "db-2"];
export const witness = "witness-1";
export const front = ["web-1", "web-2"];
export const all = [...front, ...pair, witness];
const ports: Record<Role, string[]> = {
  front: [...documentedPorts("Front host"), "TCP 80"],
  pair: documentedPorts("Node of a pair"),
  witness: documentedPorts("Witness"),
};
const password = "correct-horse";

export const sh = (node: string, line: string, input = ""): Promise<string> =>
  outputOf(node, ["sh", "-ec", line], input);

/** Drops all other incoming traffic, even ping, now and after a reboot. */
export async function allowOnly(node: string, ports: readonly string[]): Promise<void> {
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

export async function prepareMachine(node: string, suite: string): Promise<void> {
  const role = front.includes(node) ? "front" : node === witness ? "witness" : "pair";
  if (role === "witness") await sh(node, "apt-get install --no-install-recommends nftables");
  await installPackages(node, role, suite);
  await allowOnly(node, ports[role]);
}

export async function prepareServers(): Promise<void> {
  await Promise.all(front.map(setUpWebServer));
  const install = [
    /^mkdir .*createcluster/,
    /initdb_options/,
    /install (--\S+ )+postgresql$/,
    /^rm .*createcluster/,
  ];
  for (const step of [...install, /disable postgresql/, /pg_hba/])
    await Promise.all(pair.map((node) => expectSuccess(runInTerminal(node, command(step)))));
}

export async function asClient(statements: string, address = "10.77.0.51"): Promise<string> {
  const psql = command(/^psql /).replace("192.0.2.51", address);
  const line = `PGPASSWORD=${password} timeout 30 ${psql} -qAt -v ON_ERROR_STOP=1`;
  return (await sh("client", line, statements)).trim();
}

export async function createDatabase(primary: string): Promise<void> {
  await sh(primary, `setsid --wait ${command(/createuser/)}`, `${password}\n${password}\n`);
  await sh(primary, command(/createdb/));
}
