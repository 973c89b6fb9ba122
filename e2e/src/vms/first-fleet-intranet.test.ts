/** The first fleet's group that needs fencing. */
import { expect, it } from "vitest";
import { risksFromDoctor } from "../machines/steps.ts";
import { intranetAddress } from "./first-fleet.ts";
import { deploy, drillWithBmcs, loseWithBmc, usePair } from "./first-fleet-pair.ts";
import { ownerOf } from "./owners.ts";
import { visit } from "./visits.ts";

async function expectServed() {
  const { name } = await ownerOf("intranet");
  expect(await visit(intranetAddress)).toBe(name);
}

usePair();

it("serves clients", async () => {
  await deploy("intranet");
  await expectServed();
});

it("passes a drill, in which the BMCs reset both nodes", async () => {
  await drillWithBmcs();
  await expectServed();
});

it("leaves the doctor no concern about timers or fencing", async () => {
  const risks = (await risksFromDoctor()).join("\n");
  console.log(risks);
  expect(risks).not.toMatch(/timers-short|unproven|fence-fallback/);
});

it("takes over from a node that loses power along with its BMC", () => loseWithBmc("intranet", expectServed));
