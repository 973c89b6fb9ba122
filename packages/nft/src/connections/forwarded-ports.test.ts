import { expect, test } from "vitest";
import { readForwardedPorts } from "./forwarded-ports.ts";

const chains = `table ip filter {
\tchain PREROUTING {
\t\ttype filter hook prerouting priority 0; policy accept;
\t}
}
table ip nat {
\tchain PREROUTING {
\t\ttype nat hook prerouting priority dstnat; policy accept;
\t}
}
`;

async function portsWith(rule: string): Promise<string | null> {
  const outputs: Record<string, string> = { chains, "table ip nat": `\t\t${rule}\n` };
  const ports = await readForwardedPorts(async (_, args) => {
    const stdout = outputs[args.slice(2).join(" ")];
    return { code: stdout === undefined ? 1 : 0, stdout: stdout ?? "", stderr: "" };
  }, "/nonexistent");
  return ports && ports.map(({ startPort, endPort }) => `${startPort}-${endPort}`).join();
}

test.each([
  ['iifname != "docker0" tcp dport 8080 counter packets 3 bytes 180 dnat to 172.17.0.2:80', "8080-8080"],
  ['udp dport { 53, 5000-5010 } xt target "DNAT"', "53-53,5000-5010"],
  ["tcp dport 80 redirect to :8080", "80-80"],
  ["fib daddr type local jump CNI-HOSTPORT-DNAT", ""],
  ['ct status { snat, dnat } accept comment "after dnat"', ""],
  ["ip daddr 10.9.0.100 dnat to 172.17.0.2", null],
  ["tcp dport != 22 dnat to 172.17.0.2", null],
  ["tcp dport @published dnat to 172.17.0.2", null],
  ["dnat to tcp dport map @containers", null],
])("%s forwards %j", async (rule, expected) => {
  expect(await portsWith(rule)).toBe(expected);
});

test("any port may be forwarded if nft fails", async () => {
  expect(await readForwardedPorts(() => Promise.reject(new Error("ENOENT")), "/nonexistent")).toBeNull();
});
