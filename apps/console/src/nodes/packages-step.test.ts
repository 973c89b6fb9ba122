import { readFileSync } from "node:fs";
import { forAllDistributions, installCommand, nodePurposes, supportedSystems } from "@bulkhead/core/fleet";
import { expect, it } from "vitest";

it("the enroll dialog names every package that the README installs on Debian 12", () => {
  const readme = readFileSync(new URL("../../../../README.md", import.meta.url), "utf8");
  const inReadme = readme.match(/apt-get install [\w -]+$/gm) ?? [];
  const [{ distribution, fencing }] = supportedSystems;
  const inDialog = nodePurposes.map(({ need }) =>
    installCommand(distribution, [need, forAllDistributions(fencing)]).split(" "),
  );
  const forNodes = inReadme.filter((line) => /nftables|corosync/.test(line));
  expect(forNodes.length).toBeGreaterThanOrEqual(nodePurposes.length);
  for (const line of forNodes) expect(inDialog).toContainEqual(expect.arrayContaining(line.split(" ")));
});
