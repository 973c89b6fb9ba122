import { readFileSync } from "node:fs";
import { installCommand, nodePurposes, supportedSystems } from "@bulkhead/core/fleet";
import { expect, it } from "vitest";

it("the enroll dialog names every package that the manual installs on Debian 12", () => {
  const page = readFileSync(new URL("../../../../docs/guides/manual-setup.md", import.meta.url), "utf8");
  const inManual = page.match(/apt-get install [\w -]+$/gm) ?? [];
  const [{ distribution }] = supportedSystems;
  const inDialog = nodePurposes.map(({ need }) => installCommand(distribution, [need, "fencing"]).split(" "));
  const forNodes = inManual.filter((line) => /nftables|corosync/.test(line));
  expect(forNodes.length).toBeGreaterThanOrEqual(nodePurposes.length);
  for (const line of forNodes) expect(inDialog).toContainEqual(expect.arrayContaining(line.split(" ")));
});
