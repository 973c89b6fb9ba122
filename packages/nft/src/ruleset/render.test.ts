/** The rendered scripts are golden files (update with `vitest -u`) and are also validated by the real nft. */
import { spawnSync } from "node:child_process";
import { MARK } from "@bulkhead/core/wlbs";
import { describe, expect, test } from "vitest";
import { canLoadRules, networkFlags } from "../testing/can-load-rules.ts";
import { planeRule, planeTable, samplePlane, shareOf } from "../testing/planes.ts";
import { variants } from "../testing/variants.ts";
import { plainFacts, renderDataPlane, renderRemoval } from "./render.ts";
import { readRenewal, renderLease, renewalPacket, renewalSteps, renewedMark } from "./renewals.ts";

const canCheck = canLoadRules();

/** Runs nft in a new network namespace. Returns null if that is not possible. */
function nftCheck(script: string): { status: number | null; stderr: string } | null {
  if (!canCheck) return null;
  // Use a pipe: nft 1.0.9 cannot read from the socket that Node.js gives a child.
  const check = ["sh", "-c", "cat | nft -c -f -"];
  return spawnSync("unshare", [networkFlags, ...check], { input: script, encoding: "utf8" });
}

describe.each(Object.entries(variants))("%s", (name, variant) => {
  test("matches the golden script", async () => {
    await expect(renderDataPlane(variant)).toMatchFileSnapshot(`../../testdata/${name}.nft`);
  });

  test("is accepted by nft", (context) => {
    const checked = nftCheck(renderDataPlane(variant));
    if (checked === null) context.skip("the rules cannot be loaded in a namespace");
    expect(checked).toMatchObject({ status: 0, stderr: "" });
  });
});

test("without the egress hook and dup, omits probes, IPv6 announcements and the firewall bypass", (context) => {
  const plane = variants["other-host-ipv6"];
  if (!plane) throw new Error("the variant is missing");
  const script = renderDataPlane(plane, { ...plainFacts, hasEgress: false, hasFirewallBypass: false });
  expect(script).not.toMatch(/egress|@reached|ff02::1|dup to/);
  const checked = nftCheck(script);
  if (checked === null) context.skip("the rules cannot be loaded in a namespace");
  expect(checked).toMatchObject({ status: 0, stderr: "" });
});

test("allowed sources are checked first, without overlaps, and the fast path does not bypass them", () => {
  const sources = ["10.0.0.0/8", "10.1.0.0/16", "192.0.2.7/32", "10.0.0.0/8"];
  const vips = ["10.9.0.100", "fd09::100"].map((address) => ({ address, prefixLength: 24 }));
  const lines = renderDataPlane(samplePlane({ vips, rules: [planeRule({ sources })] })).split("\n");
  const first = (chain: string) =>
    lines.find((line) => line.startsWith(`add rule netdev bulkhead ${chain} `));
  expect(first("r0_4")).toMatch(/r0_4 ip saddr != \{ 10.0.0.0\/8, 192.0.2.7\/32 \} goto blocked_ports$/);
  expect(first("r0_6")).toMatch(/r0_6 goto blocked_ports$/);
  expect(lines.filter((line) => / bulkhead in .*r0_/.test(line))).toEqual([]);
});

test("nft accepts a removal when nothing is installed", (context) => {
  const checked = nftCheck(renderRemoval());
  if (checked === null) context.skip("the rules cannot be loaded in a namespace");
  expect(checked).toMatchObject({ status: 0, stderr: "" });
});

test("the lease is set by replacing its element on one line, and ended by flushing the set", () => {
  for (const ended of [0, -5, 0.4]) expect(renderLease(ended)).toBe("flush set netdev bulkhead leased");
  expect(renderLease(600.9)).toBe(
    "add element netdev bulkhead leased { 0 timeout 600ms }; " +
      "delete element netdev bulkhead leased { 0 }; " +
      "add element netdev bulkhead leased { 0 timeout 600ms }",
  );
});

test("renewal durations are closely spaced and never exceed the maximum", () => {
  for (const longestLeaseMs of [30, 280, 469, 4_687.5, 60_000]) {
    const durations = renewalSteps({ longestLeaseMs });
    expect(durations.at(-1)).toBe(Math.floor(longestLeaseMs));
    const steps = durations.map((ms, index) => ms - (durations[index - 1] ?? 0));
    expect(Math.max(...steps)).toBeLessThanOrEqual(Math.ceil(longestLeaseMs / 32));
    expect(Math.min(...steps)).toBeGreaterThan(0);
  }
});

test("a returned packet gives its sequence number and whether the lease was renewed", () => {
  const packet = Buffer.from(renewalPacket({ port: 1, secret: "0123456789abcdef" }, 250, 0xfffffffe));
  expect(packet.toString("hex")).toBe("0123456789abcdef000000fafffffffe");
  expect(readRenewal(packet)).toEqual({ number: 0xfffffffe, isRenewed: false });
  packet.writeUInt32BE(renewedMark, 8);
  expect(readRenewal(packet)).toEqual({ number: 0xfffffffe, isRenewed: true });
  expect(readRenewal(packet.subarray(1))).toBeNull();
});

test("omits the renewal chain without a loopback socket", () => {
  const script = renderDataPlane(samplePlane(), { ...plainFacts, renewal: null });
  expect(script).not.toContain("renewals");
  expect(script).toContain("@leased");
});

test("rule names never appear in the script", () => {
  expect(renderDataPlane(samplePlane({ rules: [planeRule({ name: 'x"; drop' })] }))).not.toContain('x"');
});

test("tables that are all owned, all draining or all foreign need no elements", () => {
  for (const mark of Object.values(MARK)) {
    expect(renderDataPlane(samplePlane({ tables: [planeTable(() => mark)] }))).not.toMatch(/kept|draining0/);
  }
  expect(renderDataPlane(samplePlane({ tables: [shareOf(1, 2)] }))).toContain("@kept0");
});
