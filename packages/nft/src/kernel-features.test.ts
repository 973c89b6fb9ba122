/** An optional rule that the kernel rejects is reported. */
import { expect, test, vi } from "vitest";
import { probeFeatures } from "./kernel-features.ts";
import { samplePlane } from "./testing/planes.ts";

test("reports the missing feature along with nft's error", async () => {
  const onUnsupported = vi.fn();
  const features = await probeFeatures(samplePlane(), onUnsupported, async (_, [, script]) => ({
    code: script?.includes("dup to") ? 1 : 0,
    stdout: "",
    stderr: "Error: No such file or directory\n",
  }));
  expect(features).toEqual({
    hasEgress: true,
    hasFirewallBypass: false,
    hasFastPath: true,
    answersRollCall: true,
    hasSocketLookup: true,
  });
  expect(onUnsupported.mock.calls).toEqual([
    [expect.stringContaining("unicast heartbeats"), "Error: No such file or directory"],
  ]);
});

test("rejects an nft that is too old", async () => {
  const old = async () => ({ code: 0, stdout: "nftables v0.9.8 (E.D.S.)\n", stderr: "" });
  await expect(probeFeatures(samplePlane(), undefined, old)).rejects.toThrow("nft 0.9.8 is too old");
});
